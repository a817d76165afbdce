// Package clock abstracts time. Code in grid, shard and durable uses a Clock instead of package
// time to read the time or wait, so that simulations can skew it and speed it up.
package clock

import (
	"context"
	"math"
	"sync/atomic"
	"time"
)

// Clock provides the time and timers. It is safe for concurrent use.
type Clock interface {
	// Micros returns Unix time in microseconds. It never decreases within a process, even if the
	// system clock is changed; see Keeper.
	Micros() int64
	// AfterFunc calls f in a goroutine of its own after d.
	AfterFunc(d time.Duration, f func()) Timer
}

// Timer is a pending call of AfterFunc.
type Timer interface {
	// Stop cancels the call if it has not started, and reports whether it did so.
	Stop() bool
	// Reset reschedules the call for d from now.
	Reset(d time.Duration) bool
}

// Wait sleeps for d. It returns false early if stop, which may be nil, is closed.
func Wait(c Clock, d time.Duration, stop <-chan struct{}) bool {
	over := make(chan struct{})
	defer c.AfterFunc(d, func() { close(over) }).Stop()
	select {
	case <-over:
		return true
	case <-stop:
		return false
	}
}

// Left returns the time until ctx's deadline, or the longest duration if it has none. It takes no
// Clock, because contexts always expire by the system's clock.
func Left(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return time.Until(deadline)
	}
	return math.MaxInt64
}

// Sleep sleeps for d. If ctx is done first, it returns the context's cause.
func Sleep(ctx context.Context, c Clock, d time.Duration) error {
	if !Wait(c, d, ctx.Done()) {
		return context.Cause(ctx)
	}
	return nil
}

// Keeper computes a time that never decreases and keeps counting while the system is suspended. The
// monotonic clock may stop during a suspend, so Keeper adds any forward jump of the wall clock to
// it. Backward jumps are ignored. The zero value is ready and safe for concurrent use.
type Keeper struct {
	// Jumped, if set, is called for each forward jump. It must not block, because callers of Micros
	// may hold locks.
	Jumped func(by time.Duration)
	missed atomic.Int64
}

// missedMin is the largest forward jump that Keeper ignores, in microseconds. Small wall clock
// adjustments are routine, and leases tolerate more than this.
const missedMin = 50_000

// Micros returns the current time, given readings of the monotonic and wall clocks. All values are
// in microseconds.
func (k *Keeper) Micros(counted, wall int64) int64 {
	missed := k.missed.Load()
	for wall-counted > missed+missedMin {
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

// Real returns a Clock backed by the system clock, or by the fake clock inside a testing/synctest
// bubble.
func Real() Clock { return Watched(nil) }

// Nanos returns a function that reports the nanoseconds since this call. Its result is monotonic
// and never 0.
func Nanos() func() int64 {
	start := time.Now()
	return func() int64 { return max(1, int64(time.Since(start))) }
}

// Watched returns a Clock backed by the system clock. It calls the given function whenever the wall
// clock jumps forward; see Keeper.Jumped.
func Watched(jumped func(by time.Duration)) Clock {
	return &real{start: time.Now(), keeper: Keeper{Jumped: jumped}}
}

type real struct {
	start  time.Time
	keeper Keeper
}

// Micros reads both the wall clock and the monotonic clock. The extra 20 ns is necessary because
// Linux stops the monotonic clock during suspend.
func (r *real) Micros() int64 {
	now := time.Now()
	return r.keeper.Micros(r.start.UnixMicro()+now.Sub(r.start).Microseconds(), now.UnixMicro())
}

func (r *real) AfterFunc(d time.Duration, f func()) Timer { return time.AfterFunc(d, f) }
