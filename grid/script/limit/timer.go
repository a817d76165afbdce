package limit

import (
	"context"
	"runtime"
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// retryableWait is how long a call waits for its first turn, if its client can retry instead.
	// It is also the longest wait in the function's budget.
	retryableWait = 2 * time.Second
	// queuedMax is how long any other call waits behind the calls of its function, and how much of
	// its time in budgets' queues is excused. The call would be lost or left half done, so this
	// only ensures that it ends.
	queuedMax = 30 * time.Second
	// Go preempts a goroutine after 10 ms, and does not report how long it then waits for a core.
	// A call that takes no turns therefore yields by itself, a little earlier.
	unyieldingMax = 7 * time.Millisecond
	// A running call is checked every millisecond. If stretchMax passes without a check while more
	// scripts run than there are cores, it has probably been waiting for one. It could also have
	// been in a slow built-in, so only stalledFactor times its time limit is excused in this way.
	stretchMax    = 20 * time.Millisecond
	stalledFactor = 2
	// A call gets a new context once its deadline has moved by 1/contextSlack of the time limit.
	// Replacing it after each short wait for a lock would cost more than the wait.
	contextSlack = 100
)

// A Timer enforces the time limit of one script call. It stops while the call waits for a turn on
// the CPU, for a lock or in a budget's queue, so that a call's outcome does not depend on how many
// others are running. The deadline of the call's request moves by the same time.
type Timer struct {
	cpu    *CPU
	limits Limits
	parent context.Context

	// These are values of cpu.nanos.
	began     int64
	resumed   int64 // when the call last continued after a wait of any kind
	waitBegan int64
	checked   int64 // when the call was last known to be running

	excused   time.Duration // the time in all queues, which does not count against the limit
	queued    time.Duration // the part of excused that was spent behind the function's other calls
	waited    time.Duration // the time in blocking functions, without their budgets' queues
	inBudgets time.Duration // the part of excused that was spent in budgets' queues
	stalled   time.Duration // the part of excused that was probably spent waiting for a core
	long      bool          // the call has had a turn on the CPU

	waits      *budget.Waits // nil until the call needs a context
	ctx        context.Context
	ctxExcused time.Duration // the value of excused when ctx was created
	cancel     context.CancelFunc
}

// Begin starts the timer for a call.
func (t *Timer) Begin(ctx context.Context, limits Limits, cpu *CPU) {
	now := cpu.nanos()
	*t = Timer{cpu: cpu, limits: limits, parent: ctx, began: now, resumed: now, checked: now}
}

// End releases the call's context.
func (t *Timer) End() {
	if t.cancel != nil {
		t.cancel()
	}
	t.parent = context.Background()
	t.waits = nil
	t.ctx = nil
	t.cancel = nil
}

// Value returns a value of the context that was passed to Begin.
func (t *Timer) Value(key any) any { return t.parent.Value(key) }

// Mark records that the call is running, and returns the current time for a later call of Excuse.
func (t *Timer) Mark() int64 {
	now := t.cpu.nanos()
	if gap := time.Duration(now - t.checked); gap > stretchMax && t.cpu.crowded() {
		stalled := min(gap-stretchMax, stalledFactor*t.limits.Time-t.stalled)
		t.stalled += stalled
		t.excused += stalled
	}
	t.checked = now
	return now
}

// resume records that the call continues after a wait, and returns the current time.
func (t *Timer) resume() int64 {
	t.resumed = t.cpu.nanos()
	t.checked = t.resumed
	return t.resumed
}

// Excuse records that the call has been waiting for other calls since the given time.
func (t *Timer) Excuse(since int64) { t.excused += time.Duration(t.resume() - since) }

// BeginWait records that the call has started a blocking function.
func (t *Timer) BeginWait() { t.waitBegan = t.Mark() }

// EndWait records that the blocking function has returned.
func (t *Timer) EndWait() {
	took := time.Duration(t.resume() - t.waitBegan)
	// Concurrent operations can together have waited for longer than the function took.
	inBudgets := min(t.waits.Take(), took, queuedMax-t.inBudgets)
	t.inBudgets += inBudgets
	t.excused += inBudgets
	t.waited += took - inBudgets
}

// Used returns how much of its time limit the call has used.
func (t *Timer) Used() time.Duration { return t.usedAt(t.cpu.nanos()) }

func (t *Timer) usedAt(now int64) time.Duration { return time.Duration(now-t.began) - t.excused }

// Check returns an error if the call has used up its time, or its request has ended.
func (t *Timer) Check() error {
	now := t.Mark()
	if t.usedAt(now) >= t.limits.Time {
		return ErrTime
	}
	if t.limits.Quick > QuickSteps && time.Duration(now-t.resumed) > unyieldingMax {
		runtime.Gosched()
		t.Excuse(now)
	}
	if budget.Abandoned(t.parent) {
		return context.Canceled
	}
	err := t.parent.Err()
	if err == context.DeadlineExceeded && t.requestLeft() > 0 {
		return nil
	}
	return err
}

// requestLeft returns the time until the request's deadline, which excused time has moved.
func (t *Timer) requestLeft() time.Duration {
	return min(clock.Left(t.parent), t.limits.Time) + t.excused
}

// Context returns a context with the call's current deadline, for blocking functions.
func (t *Timer) Context() context.Context {
	if t.ctx != nil && t.excused-t.ctxExcused <= t.limits.Time/contextSlack {
		return t.ctx
	}
	if t.waits == nil {
		t.waits = budget.CountWaits(t.parent)
	}
	ctx, cancel := t.newContext()
	budget.CancelIfAbandoned(t.parent, cancel)
	if earlier := t.cancel; earlier != nil {
		t.cancel = func() { // a function may still be using the earlier context
			earlier()
			cancel()
		}
	} else {
		t.cancel = cancel
	}
	t.ctx = ctx
	t.ctxExcused = t.excused
	return ctx
}

func (t *Timer) newContext() (context.Context, context.CancelFunc) {
	left := t.limits.Time - t.limits.Reserve - t.Used()
	if t.excused <= t.limits.Time/contextSlack || left <= clock.Left(t.parent) {
		return context.WithTimeout(t.waits, left)
	}
	// The call may outlast its request's original deadline, but must still notice a cancellation.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.waits), min(left, t.requestLeft()))
	return ctx, clock.CancelWith(t.parent, cancel)
}

// patience returns how much longer the call may wait behind the calls of its function.
func (t *Timer) patience() time.Duration {
	if t.limits.Retryable && !t.long && budget.Unchanged(t.parent) {
		return min(retryableWait, t.limits.Time/2)
	}
	return max(queuedMax, t.limits.Time) - t.queued
}

// MostlyComputed reports whether the call has spent at least half of its time limit computing.
func (t *Timer) MostlyComputed() bool { return t.Used()-t.waited >= t.limits.Time/2 }

// Usage describes how a call has spent its time.
type Usage struct {
	budget.Usage
	Excused time.Duration // the part of its duration that did not count against its time limit
}

// Usage returns how the call has spent its time so far.
func (t *Timer) Usage() Usage {
	u := Usage{Excused: t.excused,
		Queued:  t.queued,
		Waiting: t.waited + t.inBudgets}
	if t.long {
		// This includes the turns of other functions, so a function gets fewer places when it has
		// to share the CPU.
		u.Computing = time.Duration(t.cpu.nanos()-t.began) - u.Queued - u.Waiting
	}
	return u
}
