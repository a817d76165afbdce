package authoritative

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
)

// Surroundings is the context for the calls that a defined match's callback makes to the server.
// It also gives a step the same time and random numbers each time that it runs.
//
// Most callbacks use none of these, so each is prepared only on first use.
type Surroundings struct {
	context.Context
	steps   *steps
	step    *step
	refusal error // for payments; set if the callback is not a step after all

	// endReplay is set for an earlier step. It stops the goroutines that a Go module starts again.
	endReplay        context.CancelFunc
	hasCalledOutside atomic.Bool

	reading, readTimes int // the position in step.readings
	messages           int // how many the callback has sent

	// steps.mu guards these.
	run          *job.Run // nil until the first call
	journal      *job.Journal
	stopWatching func() bool
	isOver       bool
	calls        sync.WaitGroup // see Bind
}

// reading is a time that a step has read from its clock, one or more times in a row.
type reading struct {
	at    int64 // in µs since 1970
	times int
}

// readingMicros is the resolution of a plain step's clock. It bounds the readings of a busy loop.
const readingMicros = 100

func (s *step) countReadings() (count int) {
	for _, r := range s.readings {
		count += r.times
	}
	return count
}

func (x *steps) enter(s *step) *Surroundings {
	around := &Surroundings{steps: x, step: s}
	x.interrupter.prepare(x.l.host.ctx)
	ctx := x.interrupter.ctx
	if x.earlier.isReplaying {
		ctx, around.endReplay = context.WithCancel(ctx)
	}
	around.Context = job.WithOpener(ctx, opener{around})
	x.running = around
	return around
}

// leave ends the running callback. Any later call with its context is an ordinary one.
func (x *steps) leave() {
	_, _ = x.running.end(nil) // only a panic has not done that yet
	if x.running.endReplay != nil {
		x.running.endReplay()
	}
	if x.running.hasCalledOutside.Load() {
		x.earlier.close()
	}
	x.running = nil
}

// These are the errors for a payment in a callback that cannot be repeated.
var (
	errPaysInState = fault.New(fault.FailedPrecondition, "a match's state cannot pay, because "+
		"the match may yet fail to start: take a stake in join")
	errPaysInAccept = fault.New(fault.FailedPrecondition, "a match's accept cannot pay or ask "+
		"for a task, because it can run twice, and its player may never arrive: use join")
	errPaysInRestore = fault.New(fault.FailedPrecondition, "a match's restore cannot pay, "+
		"because it can run twice: use a task")
)

func errPaysUnsaved(cause error) error {
	return fault.New(fault.FailedPrecondition, "a crash could lose this payment, so pay in a "+
		"task or in ended: %s", fault.Of(cause).Message)
}

// refusePayments surrounds a callback that is not a step, if the match is defined.
func (x *steps) refusePayments(why error) (leave func()) {
	if !x.l.rules.Defined {
		return func() {}
	}
	x.running = &Surroundings{Context: context.Background(), steps: x, step: &step{isPlain: true},
		refusal: why}
	return x.leave
}

type surroundingsKey struct{}

// Value implements context.Context.
func (s *Surroundings) Value(key any) any {
	if key == (surroundingsKey{}) {
		return s
	}
	return s.Context.Value(key)
}

// CheckPayment returns an error if ctx belongs to a running callback that must not change wallets.
func CheckPayment(ctx context.Context) error {
	s, _ := ctx.Value(surroundingsKey{}).(*Surroundings)
	if s == nil || s.refusal == nil {
		return nil
	}
	s.steps.mu.Lock()
	defer s.steps.mu.Unlock()
	if s.isOver {
		return nil
	}
	return s.refusal
}

// opener implements job.Opener.
type opener struct{ *Surroundings }

func (s opener) Open() *job.Run {
	x := s.steps
	x.mu.Lock()
	defer x.mu.Unlock()
	if s.isOver {
		return nil
	}
	if s.run != nil {
		return s.run
	}
	s.run, s.journal = x.openRun(s.step)
	// The handler of an interrupted step is replaced, so its code may as well stop.
	cancel := x.interrupter.cancel
	running := s.run.Context()
	s.stopWatching = context.AfterFunc(running, func() { cancel(context.Cause(running)) })
	x.interrupter.setArmed(!x.earlier.isReplaying)
	return s.run
}

// end returns the result of job.Run.End, if the callback has called the server.
func (s *Surroundings) end(failure error) (hasWritten bool, _ error) {
	x := s.steps
	x.mu.Lock()
	wasOver := s.isOver
	s.isOver = true
	x.mu.Unlock()
	s.calls.Wait()
	if wasOver || s.run == nil {
		return false, nil
	}
	x.interrupter.setArmed(false)
	s.stopWatching()
	err := s.run.End(failure)
	s.step.history = s.journal.Entries
	return s.run.Effects() > 0, err
}

// hasSkippedWrites reports whether the step has ended without some writes of its earlier runs.
func (s *Surroundings) hasSkippedWrites() bool {
	if s.run == nil {
		return job.HasEffects(s.step.history)
	}
	return job.ReplayOf(s.run.Context()).Left > 0
}

// Bind makes a call part of the callback, whatever its context is. Any goroutine may use it. The
// callback ends only after release, and once it has ended, the call is an ordinary one.
func (s *Surroundings) Bind(ctx context.Context) (_ context.Context, release func()) {
	s.steps.mu.Lock()
	defer s.steps.mu.Unlock()
	if s.isOver && s.endReplay != nil {
		s.endReplay()
		return s, func() {}
	}
	if s.isOver {
		return ctx, func() {}
	}
	s.calls.Add(1)
	return boundContext{ctx, s}, s.calls.Done
}

// boundContext adds the values of a callback's context to another one.
type boundContext struct {
	context.Context
	callback *Surroundings
}

func (c boundContext) Value(key any) any {
	if key == (surroundingsKey{}) || job.IsKey(key) {
		return c.callback.Value(key)
	}
	return c.Context.Value(key)
}

// Seed returns the seed for the callback's random numbers.
func (s *Surroundings) Seed() [32]byte {
	s.steps.mu.Lock()
	defer s.steps.mu.Unlock()
	return s.steps.seed(s.step)
}

// Now returns the time that the callback sees, given the real clock.
func (s *Surroundings) Now(clock func() time.Time) time.Time {
	step := s.step
	if !step.isPlain {
		return time.UnixMicro(step.at)
	}
	if s.reading < len(step.readings) && s.readTimes == step.readings[s.reading].times {
		s.reading++
		s.readTimes = 0
	}
	if s.reading == len(step.readings) {
		s.readClock(clock().UnixMicro() / readingMicros * readingMicros)
	}
	s.readTimes++
	return time.UnixMicro(step.readings[s.reading].at)
}

// readClock adds a reading after the recorded ones, and moves to it.
func (s *Surroundings) readClock(now int64) {
	step := s.step
	if last := len(step.readings) - 1; last >= 0 && step.readings[last].at == now {
		s.reading = last
		s.readTimes = step.readings[last].times
	} else {
		step.readings = append(step.readings, reading{at: now})
	}
	step.readings[s.reading].times++
}

// NoteOutsideCall records that the callback does something whose result no history has, such as an
// HTTP request. It is then repeated only for a write of its own. Any goroutine may call it.
func (s *Surroundings) NoteOutsideCall() { s.hasCalledOutside.Store(true) }

// admitsMessage reports whether a message of the running callback is new.
func (x *steps) admitsMessage() bool {
	s := x.running
	if s == nil {
		return true
	}
	s.messages++
	if x.earlier.isReplaying || s.messages <= s.step.sent {
		return false
	}
	if s.step.isPlain && !x.mayBeInterrupted() {
		s.step.sent = s.messages
	}
	return true
}

// mayBeInterrupted reports whether a step is running that has called the server.
func (x *steps) mayBeInterrupted() bool { return x.running != nil && x.running.run != nil }

// effects returns how many writes the running callback has made.
func (x *steps) effects() int {
	x.mu.Lock()
	var run *job.Run
	if x.running != nil {
		run = x.running.run
	}
	x.mu.Unlock()
	if run == nil {
		return 0
	}
	return run.Effects()
}
