package limit

import (
	"context"
	"errors"
	"sync"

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

// crowded reports whether more calls are in progress than there are cores.
func (c *CPU) crowded() bool { return int(c.running.Load()) > cap(c.Lane) }

// Meter enforces the time and instruction limits of one script call, and makes long calls take
// turns on the CPU. The VM must share no objects with other VMs, because it can be paused at any
// instruction.
type Meter struct {
	Limits   Limits
	Function Lane // limits concurrent long calls of the running function; may be nil

	cpu     *CPU
	lane    Lane
	turn    Turn
	timer   Timer
	steps   int    // instructions so far
	mark    int    // the value of steps at the last check
	due     int    // the value of steps beyond which the next check is due
	work    int    // instructions since the last wait, plus a charge for elapsed time
	millis  uint32 // the clock's value at the last check
	running bool

	mu    sync.Mutex // serializes concurrent calls of Wait
	waits int        // calls of Wait in progress
}

// Begin starts metering a script call. If the call runs for long, it queues for the CPU on the
// given semaphore.
func (m *Meter) Begin(ctx context.Context, limits Limits, cpu *CPU, lane Lane) {
	cpu.Begin()
	if limits.Slow {
		lane = cpu.Throttled
	}
	*m = Meter{Limits: limits, cpu: cpu, lane: lane, running: true, millis: cpu.Millis(),
		due: min(SliceSteps, limits.Steps)}
	m.timer.Begin(ctx, limits, cpu)
}

// End releases the call's permits and context.
func (m *Meter) End() {
	m.turn.Leave()
	m.cpu.End()
	m.timer.End()
	m.running = false
}

// Running reports whether a call has begun and not yet ended.
func (m *Meter) Running() bool { return m.running }

// Context returns a context with the call's deadline.
func (m *Meter) Context() context.Context {
	if !m.Running() {
		return context.Background()
	}
	return m.timer.Context()
}

// Usage returns how the running or last call has spent its time.
func (m *Meter) Usage() Usage { return m.timer.Usage() }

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

// Yield waits for a CPU permit from the given semaphore. It returns an error if the call has timed
// out, is cancelled or gets no turn.
func (m *Meter) Yield(lane Lane) error {
	if err := m.resume(); err != nil {
		return err
	}
	if err := m.turn.Yield(&m.timer, m.Function, lane); err != nil {
		return err
	}
	return m.resume()
}

// resume schedules the next check, and returns an error if the call timed out or was cancelled.
func (m *Meter) resume() error {
	err := m.timer.Check()
	m.mark = m.steps
	m.due = min(m.steps+SliceSteps, m.Limits.Steps)
	m.millis = m.cpu.Millis()
	return err
}

// Wait gives up the call's turn and runs a blocking function. Wait may be nested, or called
// concurrently by goroutines that the call is waiting for.
func (m *Meter) Wait(f func()) {
	if m.Running() {
		m.addWaits(1)
		defer m.addWaits(-1)
	}
	f()
}

func (m *Meter) addWaits(n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.waits == 0 {
		m.turn.Leave()
		m.work = 0
		m.timer.BeginWait()
	}
	m.waits += n
	if m.waits == 0 {
		m.timer.EndWait()
	}
}

// OverBudget reports whether err, which ended the last call, means that the call used too much CPU
// time or memory. A timeout after mostly waiting does not count.
func (m *Meter) OverBudget(err error) bool {
	if errors.Is(err, ErrTime) {
		return m.work > QuickSteps && m.timer.MostlyComputed()
	}
	return errors.Is(err, ErrSteps) || errors.Is(err, ErrMemory)
}
