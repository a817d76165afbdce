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

// NewLane returns a semaphore with one permit per CPU core.
func NewLane() Lane { return make(Lane, min(runtime.GOMAXPROCS(0), runtime.NumCPU())) }

// take waits for a permit from the semaphore and returns l. It returns nil if ctx ends first.
func (l Lane) take(ctx context.Context) Lane {
	select {
	case l <- struct{}{}:
		return l
	case <-ctx.Done():
		return nil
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
// semaphore. If slow is set, it sleeps first. It returns false if ctx ends while the call is
// queued.
//
// The function argument is an optional semaphore that limits concurrent long calls of one script
// function. Without it, those calls would all hold memory at once, crowd out other functions, and
// time out together.
func (t *Turn) Yield(ctx context.Context, c *CPU, function, cpu Lane, slow bool) bool {
	if t.Held() {
		took := time.Duration(c.nanos() - t.began)
		if slow {
			clock.Wait(c.timers, min(max(restTimes*took, restMin), restMax), nil)
		} else if took < turnTime && t.cpu == cpu {
			return true
		}
		t.cpu.leave()
		runtime.Gosched()
	}
	if function != nil && t.function == nil {
		t.function = function.take(ctx)
	}
	t.cpu, t.began = cpu.take(ctx), c.nanos()
	return t.Held()
}

// Held reports whether the call has a turn on the CPU.
func (t *Turn) Held() bool { return t.cpu != nil }

// Leave releases the call's permits.
func (t *Turn) Leave() {
	t.cpu.leave()
	t.function.leave()
}
