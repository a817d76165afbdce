package limit

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// CPU holds the clock and the semaphores with which the VMs of one language share CPU time.
type CPU struct {
	Clock
	Lane      Lane // for long-running calls
	Throttled Lane // for calls with Limits.Slow, which together get a fraction of one core
	nanos     func() int64
}

// NewCPU returns a CPU on which no call is running. The timers must run in real time.
func NewCPU(timers clock.Clock) *CPU {
	return &CPU{Clock{timers: timers}, NewLane(), make(Lane, 1), clock.Nanos()}
}

// Meter enforces the time and instruction limits of one script call, and makes long calls take
// turns on the CPU. The VM must share no objects with other VMs, because it can be paused at any
// instruction.
type Meter struct {
	Limits   Limits
	Function Lane // limits concurrent long calls of the running function; may be nil

	cpu    *CPU
	lane   Lane
	turn   Turn
	ends   int64  // the deadline, as a value of cpu.nanos
	steps  int    // instructions so far
	mark   int    // the value of steps at the last check
	due    int    // the value of steps beyond which the next check is due
	work   int    // instructions since the last wait, plus a charge for elapsed time
	millis uint32 // the clock's value at the last check
	queued bool   // the call ended while waiting for its turn on the CPU

	mu          sync.Mutex // serializes concurrent calls of Wait
	parent, ctx context.Context
	cancel      context.CancelFunc
}

// Begin starts metering a script call. If the call runs for long, it queues for the CPU on the
// given semaphore.
func (m *Meter) Begin(ctx context.Context, limits Limits, cpu *CPU, lane Lane) {
	cpu.Begin()
	if limits.Slow {
		lane = cpu.Throttled
	}
	*m = Meter{Limits: limits, cpu: cpu, lane: lane, parent: ctx, millis: cpu.Millis(),
		ends: cpu.nanos() + int64(limits.Time), due: min(SliceSteps, limits.Steps)}
}

// End releases the call's permits and context.
func (m *Meter) End() {
	m.turn.Leave()
	m.cpu.End()
	if m.cancel != nil {
		m.cancel()
	}
	m.parent, m.ctx = nil, nil
}

// Running reports whether a call has begun and not yet ended.
func (m *Meter) Running() bool { return m.parent != nil }

// Context returns a context with the call's deadline.
func (m *Meter) Context() context.Context {
	if !m.Running() {
		return context.Background()
	}
	if m.ctx == nil {
		m.ctx, m.cancel = context.WithTimeout(m.parent, time.Duration(m.ends-m.cpu.nanos()))
	}
	return m.ctx
}

// Count adds instructions to the running call, and reports whether it is time to call Check.
func (m *Meter) Count(steps int) bool {
	m.steps += steps
	return m.Running() && (m.steps > m.due || m.millis != m.cpu.Millis())
}

// Unchecked returns the number of instructions since the last Check, plus a charge for elapsed
// time.
func (m *Meter) Unchecked() int {
	if m.steps <= m.due && m.millis != m.cpu.Millis() {
		return m.steps - m.mark + TickSteps
	}
	return m.steps - m.mark
}

// BusyMillis returns the milliseconds since the last Check, or zero if the call has computed little
// since it began or last waited.
func (m *Meter) BusyMillis() int {
	if m.work < QuickSteps/4 {
		return 0
	}
	return int(m.cpu.Millis() - m.millis)
}

// Check returns an error if the call was cancelled or has exceeded a limit. In a long call, it
// first lets other calls run.
func (m *Meter) Check() error {
	if m.steps > m.Limits.Steps {
		return ErrSteps
	}
	if m.work += m.Unchecked(); m.Limits.Slow || m.work > max(QuickSteps, m.Limits.Quick) {
		return m.Yield(m.lane)
	}
	return m.resume()
}

// Demote marks the call as long-running, so that from the next Check it takes turns on the CPU with
// other long calls.
func (m *Meter) Demote() { m.work += max(QuickSteps, m.Limits.Quick) + 1 }

// Yield waits for a CPU permit from the given semaphore. It returns an error if the call times out
// or is cancelled first.
func (m *Meter) Yield(lane Lane) error {
	if err := m.resume(); err != nil {
		return err
	}
	m.queued = !m.turn.Yield(m.Context(), m.cpu, m.Function, lane, m.Limits.Slow)
	return m.resume()
}

// resume schedules the next check, and returns an error if the call timed out or was cancelled.
func (m *Meter) resume() error {
	m.mark, m.due, m.millis = m.steps, min(m.steps+SliceSteps, m.Limits.Steps), m.cpu.Millis()
	if m.cpu.nanos() >= m.ends {
		return ErrTime
	}
	return m.parent.Err()
}

// Wait gives up the call's turn and runs a blocking function. Wait may be nested, or called
// concurrently by goroutines that the call is waiting for.
func (m *Meter) Wait(f func()) {
	m.mu.Lock()
	m.turn.Leave()
	m.work = 0
	m.mu.Unlock()
	f()
}

// OverBudget reports whether err, which ended the last call, means that the call used too much CPU
// time or memory. A timeout while waiting does not count.
func (m *Meter) OverBudget(err error) bool {
	return errors.Is(err, ErrSteps) || errors.Is(err, ErrMemory) ||
		errors.Is(err, ErrTime) && m.work > QuickSteps && !m.queued
}
