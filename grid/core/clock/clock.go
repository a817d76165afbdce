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
	alarm := NewAlarm(c, d)
	defer alarm.Stop()
	select {
	case <-alarm.C:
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
func Watched(jumped func(by time.Duration)) Clock { return Skewed(jumped, new(atomic.Int64)) }

// Skewed is like Watched, but adds an error in µs to the system clock. It is for fault injection.
func Skewed(jumped func(by time.Duration), skew *atomic.Int64) Clock {
	start := time.Now()
	return &real{start: start, base: start.UnixMicro() + skew.Load(), skew: skew,
		keeper: Keeper{Jumped: jumped}}
}

type real struct {
	base   int64 // the system clock at start, in µs
	skew   *atomic.Int64
	start  time.Time
	keeper Keeper
}

func (r *real) Micros() int64 { return r.keeper.Micros(r.Sources()) }

// Sources reads both the monotonic clock and the wall clock. The extra 20 ns is necessary because
// Linux stops the monotonic clock during suspend.
func (r *real) Sources() (counted, system int64) {
	t := time.Now()
	return r.base + t.Sub(r.start).Microseconds(), t.UnixMicro() + r.skew.Load()
}

func (r *real) Keeper() *Keeper { return &r.keeper }

func (r *real) AfterFunc(d time.Duration, f func()) Timer { return time.AfterFunc(d, f) }

func (r *real) newAlarm(d time.Duration) Alarm {
	timer := time.NewTimer(d)
	return Alarm{C: timer.C, Timer: timer}
}
