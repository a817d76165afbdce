package clock

import (
	"sync/atomic"
	"time"
)

const (
	// OffsetMax is how far apart the system clocks of a cluster may be.
	OffsetMax = 500 * time.Millisecond
	// LeadMax is the largest lead over its system clock that a node of a cluster works off without
	// a restart. Nodes' times can differ by this much, so it is below the skew that tokens allow.
	LeadMax = 15 * time.Second
	// settleAfter is longer than any lease.
	settleAfter = 2 * time.Second
)

// Agree reports whether two system clocks may be within OffsetMax, given their measured offset and
// its margin of error. The handshake, the nodes' fitness and the status all use this rule.
func Agree(offset, margin time.Duration) bool { return offset.Abs()-margin <= OffsetMax }

// Keeper computes a time that never decreases and keeps counting while the system is suspended. The
// monotonic clock may stop during a suspend, so Keeper follows a wall clock that gets ahead of it.
// It follows a backward jump only gradually; see Slew.
//
// The zero value is ready and safe for concurrent use, but only one goroutine may call Slew,
// StopSlew and Settle.
type Keeper struct {
	// Jumped, if set, is called for each forward jump. It must not block, because callers of Micros
	// may hold locks.
	Jumped func(by time.Duration)
	missed atomic.Int64 // the sum of the forward jumps that the time has followed, in µs
	holds  atomic.Bool

	slew    atomic.Pointer[slew] // nil until the first slew
	slewing atomic.Bool
	highest atomic.Int64 // the highest result of Micros during a slew

	settled atomic.Int64 // the part of Keeper.ignored that Latest leaves out
	seen    int64        // the result of Keeper.ignored after the last jump that Settle noticed
	seenAt  int64        // the monotonic time at which it did
}

// missedMin is the largest forward jump that Keeper ignores, in microseconds. Small wall clock
// adjustments are routine, and leases tolerate more than this.
const missedMin = 50_000

// Micros returns the current time, given readings of the monotonic and wall clocks. All values are
// in microseconds.
func (k *Keeper) Micros(counted, wall int64) int64 {
	slewing := k.slewing.Load() // before the rate, which may be about to change
	counted -= k.slew.Load().dropped(counted)
	now := k.addJumps(counted, wall)
	if slewing {
		k.raiseHighest(now)
	}
	return max(now, k.highest.Load())
}

// addJumps adds the forward jumps of the wall clock to a monotonic time.
func (k *Keeper) addJumps(counted, wall int64) int64 {
	missed := k.missed.Load()
	for wall-counted > missed+missedMin {
		if wall-counted > missed+OffsetMax.Microseconds() && k.holds.Load() {
			break
		}
		if k.missed.CompareAndSwap(missed, wall-counted) {
			if k.Jumped != nil {
				k.Jumped(time.Duration(wall-counted-missed) * time.Microsecond)
			}
			return wall
		}
		missed = k.missed.Load()
	}
	return counted + missed
}

// Hold makes k ignore forward jumps of more than OffsetMax, until they are passed to Adopt. Only
// other machines can tell whether this one has slept or its clock is wrong.
func (k *Keeper) Hold() { k.holds.Store(true) }

// Adopt moves the time forward.
func (k *Keeper) Adopt(jump time.Duration) {
	k.missed.Add(jump.Microseconds())
	if k.Jumped != nil {
		k.Jumped(jump)
	}
}

// Kept is a Clock whose time can differ from the system clock.
type Kept interface {
	Clock
	// Sources returns the arguments for Keeper.Micros: the monotonic and the system clock.
	Sources() (counted, system int64)
	Keeper() *Keeper
}

func read(c Clock) (now, system int64) {
	if k, is := c.(Kept); is {
		counted, system := k.Sources()
		return k.Keeper().Micros(counted, system), system
	}
	now = c.Micros()
	return now, now
}

// System returns the time of c's system clock in µs, which may jump in either direction.
func System(c Clock) int64 {
	_, system := read(c)
	return system
}

// ignored returns the sum of the wall clock's jumps, in both directions, with which the time has
// not jumped.
func (k *Keeper) ignored(counted, wall int64) int64 { return wall - counted - k.missed.Load() }

// leftOut returns the part of Keeper.ignored that does not count as a sleep.
func (k *Keeper) leftOut(counted, wall int64) int64 {
	ignored := k.ignored(counted, wall)
	settled := k.settled.Load()
	hasJumped := ignored > settled+missedMin || ignored < settled-missedMin
	if !hasJumped {
		return min(settled, ignored)
	}
	// A wrong clock may have been corrected during a sleep, so the sleep can be longer than the
	// jump: as long as the wall clock's whole lead over the time.
	lead := ignored + k.slew.Load().dropped(counted)
	return min(settled, ignored-max(lead, 0))
}

// Latest is like c.Micros, but includes a forward jump of the system clock that the time has not
// followed, because it is being held or the time was ahead. Use it to check a lease, since the
// machine may have slept. After a jump in either direction, it is at least the system clock.
func Latest(c Clock) int64 {
	kept, is := c.(Kept)
	if !is {
		return c.Micros()
	}
	k := kept.Keeper()
	counted, system := kept.Sources()
	withAllJumps := system - k.leftOut(counted, system) - k.slew.Load().dropped(counted)
	return max(k.Micros(counted, system), withAllJumps)
}

// Settle makes Latest leave out the system clock's past jumps. Call it regularly. A possible sleep
// counts until every lease from before it has expired anyway.
func Settle(c Kept) {
	k := c.Keeper()
	counted, system := c.Sources()
	ignored := k.ignored(counted, system)
	if ignored > k.seen+missedMin || ignored < k.seen-missedMin {
		k.seen = ignored
		k.seenAt = counted
	}
	if counted-k.seenAt >= settleAfter.Microseconds() {
		k.settled.Store(ignored)
	} else {
		k.settled.Store(k.leftOut(counted, system))
	}
}

// Step returns how far the system clock is ahead of c. It is negative if it was set back.
func Step(c Clock) time.Duration {
	now, system := read(c)
	return time.Duration(system-now) * time.Microsecond
}

// SetBack reports whether the system clock was set back so far that a slew would take too long.
func SetBack(c Clock) bool { return Step(c) < -LeadMax }
