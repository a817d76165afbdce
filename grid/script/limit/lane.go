package limit

import (
	"context"
	"runtime"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Most calls finish or wait within a few thousand instructions, and are never interrupted. A call
// that computes for longer moves to the "slow lane", where it still runs at full speed but takes
// turns with other long calls.
const (
	// QuickSteps is how many instructions a call may run before it moves to the slow lane.
	QuickSteps = 100_000
	// SliceSteps is how many instructions a call runs between two checks of its limits.
	SliceSteps = 2_500
	// TickSteps is how many instructions an elapsed millisecond counts as, when deciding whether a
	// call is long-running. Counting instructions alone is not enough, because a single one can
	// take a millisecond.
	TickSteps = 5_000
	// turnTime is how long a long-running call may compute before the next one gets a turn.
	turnTime = time.Millisecond
	// A call with Limits.Slow sleeps restTimes times as long as it has just computed.
	restTimes        = 4
	restMin, restMax = time.Millisecond, 100 * time.Millisecond
)

// A Lane is a semaphore that limits how many long-running calls compute at once.
type Lane chan struct{}

// Cores returns the number of CPU cores that scripts can use.
func Cores() int { return min(runtime.GOMAXPROCS(0), runtime.NumCPU()) }

// NewLane returns a semaphore with one permit per CPU core.
func NewLane() Lane { return make(Lane, Cores()) }

// tryTake takes a permit if one is free.
func (l Lane) tryTake() bool {
	select {
	case l <- struct{}{}:
		return true
	default:
		return false
	}
}

// take waits for a permit. It fails if ctx is cancelled or expired is closed, which may be nil. It
// ignores the deadline of ctx, because the wait moves that deadline.
func (l Lane) take(ctx context.Context, expired <-chan struct{}) error {
	for done := ctx.Done(); ; done = nil {
		select {
		case l <- struct{}{}:
			return nil
		case <-expired:
			return ErrBusy
		case <-done:
			if err := ctx.Err(); err != context.DeadlineExceeded {
				return err
			}
		}
	}
}

// leave releases the semaphore's permit and sets l to nil. It does nothing if l is already nil.
func (l *Lane) leave() {
	if *l != nil {
		<-*l
		*l = nil
	}
}

// Turn holds the semaphore permits that allow one long-running script call to use the CPU. The zero
// value holds none.
type Turn struct {
	function, cpu Lane
	began         int64 // when the current CPU turn began, in monotonic nanoseconds
}

// Yield lets other script calls run, and returns once this call holds a permit from the cpu
// semaphore. A call with Limits.Slow sleeps first, and only that time counts against its timer. The
// error is ErrBusy, or the cancellation of the call's context.
//
// The function argument is an optional semaphore that limits concurrent long calls of one script
// function. Without it, those calls would all hold memory at once, crowd out other functions, and
// finish late together.
func (t *Turn) Yield(timer *Timer, function, cpu Lane) error {
	now := timer.Mark()
	if t.Held() {
		took := time.Duration(now - t.began)
		if timer.limits.Slow {
			clock.Wait(timer.cpu.timers, min(max(restTimes*took, restMin), restMax), nil)
			now = timer.cpu.nanos()
		} else if took < turnTime && t.cpu == cpu {
			return nil
		}
		t.cpu.leave()
		runtime.Gosched()
	}
	defer timer.Excuse(now)
	if function != nil && t.function == nil {
		if err := takeInTime(timer, function); err != nil {
			return err
		}
		t.function = function
	}
	if err := cpu.take(timer.parent, nil); err != nil {
		return err
	}
	t.cpu = cpu
	t.began = timer.cpu.nanos()
	timer.long = true
	return nil
}

// takeInTime waits for a permit from a function's semaphore, for as long as the timer allows.
func takeInTime(timer *Timer, function Lane) error {
	if function.tryTake() {
		return nil
	}
	began := timer.cpu.nanos()
	expired := make(chan struct{})
	alarm := timer.cpu.timers.AfterFunc(timer.patience(), func() { close(expired) })
	err := function.take(timer.parent, expired)
	alarm.Stop()
	timer.queued += time.Duration(timer.cpu.nanos() - began)
	return err
}

// Held reports whether the call has a turn on the CPU.
func (t *Turn) Held() bool { return t.cpu != nil }

// Leave releases the call's permits.
func (t *Turn) Leave() {
	t.cpu.leave()
	t.function.leave()
}
