package authoritative

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
)

// A step is a callback whose writes apply once: each one of a durable match, and Ender.Ended. It
// runs as a job does, but its history is stored with the match's checkpoint:
//
//  1. Before its first write, the checkpoint is replaced with the state before the step, the step
//     itself, and the history. A step that writes nothing stores nothing.
//  2. Before each further write, the history's new entries are appended to the checkpoint.
//  3. A host that resumes such a checkpoint runs the step again. It gets the same time and random
//     numbers, and its calls get their recorded results, so it reaches the same state.
//  4. The next checkpoint drops the step.
//
// The loop's own state is stored as it is when the step begins. Before a step, the loop must
// therefore record only what that step tells the handler.

// step is a callback, with all that is needed to repeat it.
type step struct {
	callback `codec:"inline"`
	id       grid.ID // for the request IDs of its writes
	seed     []byte
	at       int64 // in µs since 1970
	passed   int64 // the result of Passed, in µs

	attempts int    // how often Ended has failed
	failure  string // and its latest error

	history []byte `codec:"-"` // it follows the savedMatch
}

// Step gives a callback the same surroundings each time that it runs.
type Step struct {
	Context context.Context // for all of the callback's calls to the server
	Now     time.Time
	Seed    [32]byte // for its random numbers
}

// StepOf returns the Step of the running callback, or nil if that is never repeated.
func StepOf(d Dispatcher) *Step {
	if d, is := d.(dispatcher); is {
		return d.l.steps.surroundings
	}
	return nil
}

// steps runs a match's steps.
type steps struct {
	l *loop
	// state is the handler's latest saved state, from which a step runs again.
	state      []byte
	stateIsOld bool // the handler has run since

	current      *step // the running step, or the one with which the match has resumed
	surroundings *Step // nil unless a step is running
}

// interruptedDelay is the pause before a step runs again that has waited in vain for a service.
// The match stands still meanwhile, but each run also opens and restores a handler.
const interruptedDelay = 200 * time.Millisecond

// exist reports whether the match has steps, and so must keep the handler's latest saved state.
func (x *steps) exist() bool { return x.l.rules.Durable || x.l.rules.Ends }

// handlerState returns the result of the handler's Save.
func (x *steps) handlerState() ([]byte, error) {
	if x.state != nil && !x.stateIsOld {
		return x.state, nil
	}
	state, err := x.l.handler.Save()
	err = cmp.Or(err, checkSize("a state", len(state), StateBytesMax))
	if err == nil && x.exist() {
		x.state = state
		x.stateIsOld = false
	}
	return state, err
}

// restore needs no handler, so that a match whose code is missing stays unsettled.
func (x *steps) restore(m *savedMatch, history []byte) {
	x.l.rules.Ends = m.ends
	x.current = m.step
	if m.step != nil {
		m.step.history = history
	}
	mayRunStep := m.ends || m.step != nil
	if mayRunStep && len(m.state) > 0 {
		x.state = m.state
	}
}

// encodeWithHistory returns the match with its latest saved state, and its current step if any.
func (x *steps) encodeWithHistory() []byte {
	saved := x.l.encode(x.state)
	if x.current == nil {
		return saved
	}
	return slices.Concat(saved, x.current.history)
}

func (x *steps) newStep(c callback) *step {
	l := x.l
	s := &step{callback: c, seed: make([]byte, len(Step{}.Seed))}
	l.host.slots().Random(s.id[:])
	l.host.slots().Random(s.seed)
	s.passed = dispatcher{l}.Passed().Microseconds()
	s.at = l.clock.at
	return s
}

// begin runs a callback of a durable match.
func (x *steps) begin(c callback) (answer string, _ error) {
	// Save the state before the handler changes it, because a repeated step starts from there.
	if _, err := x.handlerState(); err != nil {
		return "", err
	}
	return x.run(x.newStep(c))
}

// repeat finishes the step during which the previous host has stopped, if there was one.
func (x *steps) repeat() {
	s := x.current
	if s == nil {
		return
	}
	_, x.l.endErr = x.run(s)
	x.l.noteChange()
	x.l.finishCalls(s.inputs)
}

// run runs a step to its end. It returns the handler's result, or errNotOwner. If the step cannot
// be finished for lack of a handler, it remains the current one.
func (x *steps) run(s *step) (answer string, err error) {
	l := x.l
	x.current = s // before encode, so that the checkpoint has the step
	before := l.encode(x.state)
	// An interrupted step has seen errors that its next run will not see, and may have kicked a
	// player because of them.
	undo := l.prepareUndo()
	for times := 1; ; times++ {
		answer, err = x.try(s, before)
		if !errors.Is(err, job.ErrInterrupted) {
			x.current = nil
			return answer, err
		}
		undo()
		if errors.Is(err, errNotOwner) || !l.lease.waitAsLeader(interruptedDelay) {
			if len(s.inputs) > 0 { // the checkpoint may not have them yet
				l.inbox.setFinal(l.withMessages(slices.Concat(before, s.history)))
			}
			return "", l.lease.giveUp()
		}
		if isLogged(times) {
			l.log().Warn("a match's callback was interrupted, and runs again",
				"why", err, "times", times)
		}
		// The interrupted run has changed the handler's state, so the next one needs a new handler.
		if err := x.reload(); err != nil {
			l.code.closeHandler()
			return "", err
		}
	}
}

// try runs a step once, given the saved match from before it.
func (x *steps) try(s *step, before []byte) (answer string, err error) {
	l := x.l
	journal := &job.Journal{ID: s.id, Entries: s.history, IsOwner: l.lease.leads}
	isStored := false
	journal.Store = func(added []byte) error {
		size := len(before) + len(journal.Entries) + len(added)
		if size > savedBytesMax {
			return fault.New(fault.OutOfRange, "the match's state and this callback's reads and "+
				"writes have more than %d bytes, so it may write no more", savedBytesMax)
		}
		if isStored {
			return l.keeper.appendNow(added)
		}
		isStored = true
		return l.keeper.storeNow(slices.Concat(before, journal.Entries, added))
	}
	runner := job.Runner{Calls: l.host.slots().(job.Calls), Clock: l.host.Clock}
	var result error
	version := l.code.current().Version
	err = runner.Run(l.host.ctx, journal, version, func(ctx context.Context) error {
		x.surroundings = &Step{Context: ctx, Now: time.UnixMicro(s.at)}
		copy(x.surroundings.Seed[:], s.seed)
		defer func() { x.surroundings = nil }()
		answer, result = l.invoke(&s.callback)
		if errors.Is(result, ErrOver) {
			return nil
		}
		return result
	})
	s.history = journal.Entries
	return answer, cmp.Or(err, result)
}

// reload replaces the handler with one that has the latest saved state, and the same code.
func (x *steps) reload() error {
	l := x.l
	if x.state == nil {
		return fault.New(fault.FailedPrecondition, "the match's state could never be saved")
	}
	l.code.closeHandler()
	if err := l.code.open(); err != nil {
		return err
	}
	err := l.handler.Restore(l.tick, l.settings(), x.state)
	if errors.Is(err, ErrOver) && l.isOver() {
		return nil
	}
	return err
}
