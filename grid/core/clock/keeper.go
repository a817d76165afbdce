package clock

import (
	"sync/atomic"
	"time"
)

const (
	// OffsetMax is how far apart the system clocks of a cluster may be.
	OffsetMax = 500 * time.Millisecond
	// LeadMax is how far a node's time may be ahead of its system clock, as after a leap second.
	LeadMax = 5 * time.Second
)

// Keeper computes a time that never decreases and keeps counting while the system is suspended. The
// monotonic clock may stop during a suspend, so Keeper adds any forward jump of the wall clock to
// it. Backward jumps are ignored. The zero value is ready and safe for concurrent use.
type Keeper struct {
	// Jumped, if set, is called for each forward jump. It must not block, because callers of Micros
	// may hold locks.
	Jumped func(by time.Duration)
	missed atomic.Int64
	holds  atomic.Bool
}

// missedMin is the largest forward jump that Keeper ignores, in microseconds. Small wall clock
// adjustments are routine, and leases tolerate more than this.
const missedMin = 50_000

// Micros returns the current time, given readings of the monotonic and wall clocks. All values are
// in microseconds.
func (k *Keeper) Micros(counted, wall int64) int64 {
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
	if k.missed.Add(jump.Microseconds()); k.Jumped != nil {
		k.Jumped(jump)
	}
}

// Kept is a Clock whose time can differ from the system clock.
type Kept interface {
	// Read returns the result of Micros, and the system clock's time in µs.
	Read() (now, system int64)
	Keeper() *Keeper
}

func read(c Clock) (now, system int64) {
	if k, is := c.(Kept); is {
		return k.Read()
	}
	now = c.Micros()
	return now, now
}

// System returns the time of c's system clock in µs, which may jump in either direction.
func System(c Clock) int64 {
	_, system := read(c)
	return system
}

// Latest is like c.Micros, but includes a jump that is being held. Use it to check a lease.
func Latest(c Clock) int64 {
	now, system := read(c)
	return max(now, system)
}

// Step returns how far the system clock is ahead of c. It is negative if it was set back.
func Step(c Clock) time.Duration {
	now, system := read(c)
	return time.Duration(system-now) * time.Microsecond
}

// SetBack reports whether the system clock was set back so far that only a new Clock can follow.
func SetBack(c Clock) bool { return Step(c) < -LeadMax }
