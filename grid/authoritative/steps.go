package authoritative

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
)

// A step is a callback whose writes apply once: each one of a defined match, and Ender.Ended. It
// runs as a job does, but its history is stored with the match's checkpoint:
//
//  1. Before its first write, the checkpoint is replaced with the state before the step, the step
//     itself, and the history. A step that writes nothing stores nothing.
//  2. Before each further write, the history's new entries are appended to the checkpoint.
//  3. A host that resumes such a checkpoint runs the step again. It gets the same time and random
//     numbers, and its calls get their recorded results, so it reaches the same state.
//  4. The next checkpoint drops the step.
//
// A durable match saves its handler's state before each step. A plain one uses its latest saved
// state instead, with the steps since then (earlier.go).
//
// The loop's own state is stored as it is when the step begins. Before a step, the loop must
// therefore record only what that step tells the handler.

// plainStepsLevel is the feature level from which a plain match has steps, and any match has tasks
// and remembers signals.
const plainStepsLevel = 8

// step is a callback, with all that is needed to repeat it.
//
//codec:generate append=.append decode=.decode
type step struct {
	callback `codec:"inline"`
	id       grid.ID // for the request IDs of its writes; zero until it calls the server
	seed     []byte  // empty until it is needed
	at       int64   // in µs since 1970
	passed   int64   // the result of Passed, in µs

	attempts int    // how often Ended has failed
	failure  string // and its latest error

	// isPlain is set for a plain match's callback, whose clock runs. Other steps see a fixed time.
	isPlain  bool      `codec:"omitempty"`
	readings []reading `codec:"omitempty"`
	sent     int       `codec:"omitempty"` // how many messages an interrupted run has sent

	history []byte `codec:"-"` // it follows the savedMatch
}

// steps runs a match's steps.
type steps struct {
	l *loop
	// state is the handler's latest saved state, from which a step runs again.
	state      []byte
	stateIsOld bool // the handler has run since
	// unsavable is the error of the latest attempt to save that state, if it has failed.
	unsavable error
	// hasPaidSince means that a write or a stored task has followed that state.
	hasPaidSince bool
	earlier      earlierSteps

	current       *step // the running step, or the one with which the match has resumed
	isRepeating   bool  // a step may have written, and must finish before any other callback
	restoresAgain bool  // the game's restore must run again after that step
	interrupter   interrupter

	// mu is needed while a callback runs, because a Go module's goroutine may store the step. It
	// guards the fields below, and all that a Dispatcher can change.
	mu      sync.Mutex
	running *Surroundings // nil outside the callbacks of a defined match
	start   undoPoint     // of the current step
	before  *savedMatch   // the match at that point; nil until it is needed
}

// interruptedDelay is the pause before a step runs again that has waited in vain for a service.
// The match stands still meanwhile, but each run also opens and restores a handler.
const interruptedDelay = 200 * time.Millisecond

// exist reports whether the match's callbacks are steps. They are not in a match that ends with its
// node, unless its Ended may have to return stakes.
func (x *steps) exist() bool {
	l := x.l
	hasCheckpoints := l.keeper.interval > 0 || l.rules.Ends
	isPlain := l.rules.Defined && hasCheckpoints && l.host.slots().AtLevel(plainStepsLevel)
	return l.rules.Durable || isPlain
}

// handlerState returns the result of the handler's Save.
func (x *steps) handlerState() ([]byte, error) {
	if x.state != nil && !x.stateIsOld {
		return x.state, nil
	}
	l := x.l
	state, err := l.handler.Save()
	x.unsavable = cmp.Or(err, checkSize("a state", len(state), StateBytesMax))
	if x.unsavable != nil {
		return nil, x.unsavable
	}
	l.tasks.noteSaved()
	x.hasPaidSince = false
	if x.exist() || l.rules.Ends {
		x.state = state
		x.stateIsOld = false
		x.earlier.reset()
	}
	return state, nil
}

// restore needs no handler, so that a match whose code is missing stays unsettled.
func (x *steps) restore(m *savedMatch, history []byte) {
	x.l.rules.Ends = m.ends
	x.current = m.step
	if m.step != nil {
		m.step.history = history
		x.isRepeating = m.step.kind != endedCallback
		x.earlier.encoded = slices.Clone(m.earlier)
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
	s := &step{callback: c, isPlain: !l.rules.Durable && c.kind != endedCallback}
	s.passed = dispatcher{l}.Passed().Microseconds()
	s.at = l.clock.at
	if l.host.Now != nil {
		s.at = l.host.Now().UnixMicro()
	}
	return s
}

// begin runs a callback as a step.
func (x *steps) begin(c callback) (answer string, err error) {
	l := x.l
	// Save the state before the handler changes it, because a repeated step starts from there.
	if l.rules.Durable {
		if _, err := x.handlerState(); err != nil {
			return "", err
		}
		return x.run(x.newStep(c))
	}
	// After a failure, leave it to the checkpoints and joins to try again, instead of every tick.
	maySave := x.unsavable == nil || c.kind != tickCallback
	if maySave && !x.earlier.canContinue(l.roster) {
		_, _ = x.handlerState() // it keeps the error
	}
	if x.unsavable != nil {
		defer x.refusePayments(errPaysUnsaved(x.unsavable))()
		return l.invoke(&c, l.tick)
	}
	s := x.newStep(c)
	version := l.roster.Version()
	answer, err = x.run(s)
	if err == nil {
		x.earlier.add(s, l.tick, version)
	}
	return answer, err
}

// repeat finishes the step during which the previous host has stopped, if there was one.
func (x *steps) repeat() {
	l := x.l
	s := x.current
	if s == nil {
		return
	}
	var answer string
	answer, l.endErr = x.run(s)
	l.noteChange()
	l.finishCalls(s.inputs)
	l.signals.finish(answer)
}

// run runs a step to its end. It returns the handler's result, or errNotOwner. If the step cannot
// be finished, for lack of a handler or because an operator ends the match, it remains the current
// one.
func (x *steps) run(s *step) (answer string, err error) {
	l := x.l
	x.current = s
	x.start = l.undoPoint()
	x.before = nil
	for times := 1; ; times++ {
		var hasWritten bool
		answer, hasWritten, err = x.try(s, l.tick)
		if !errors.Is(err, job.ErrInterrupted) {
			x.finish(s, hasWritten, err)
			if err == nil && x.restoresAgain && !l.isOver() {
				err = x.restoreAgain()
			}
			return answer, err
		}
		// An interrupted step has seen errors that its next run will not see, and may have kicked
		// a player because of them.
		x.keepBefore()
		l.undo(x.start)
		x.isRepeating = s.kind != endedCallback
		if err := x.prepareRerun(s, err); err != nil {
			return "", err
		}
		if isLogged(times) {
			l.log().Warn("a match's callback was interrupted, and runs again",
				"why", err, "times", times)
		}
	}
}

// finish follows a step's last run.
func (x *steps) finish(s *step, hasWritten bool, result error) {
	l := x.l
	x.current = nil
	x.isRepeating = false
	x.before = nil
	hasFailed := result != nil && !errors.Is(result, ErrOver)
	isDurable := !s.isPlain && s.kind != endedCallback
	if hasFailed && isDurable && !hasWritten { // so Ended gets the state from before the step
		l.undo(x.start)
		clear(l.calls.outcomes)
		l.code.closeHandler()
	}
	x.start = undoPoint{}
	x.hasPaidSince = x.hasPaidSince || hasWritten
	l.past.hasWritten = l.past.hasWritten || hasWritten
	if hasWritten && s.isPlain { // a crash then needs to repeat nothing
		x.earlier.close()
		l.keeper.hurry()
	}
	if !l.output.isHeld() {
		l.output.release(nil)
	}
}

// restoreAgain lets the game's restore take effect, after the step that had to come first.
func (x *steps) restoreAgain() error {
	x.restoresAgain = false
	if _, err := x.handlerState(); err != nil {
		return nil // the next checkpoint reports it
	}
	err := x.reload()
	if err != nil && !errors.Is(err, ErrOver) {
		x.l.code.closeHandler()
	}
	return err
}

// prepareRerun replaces the handler, whose state an interrupted run has changed. After an error,
// the step must not run here now.
func (x *steps) prepareRerun(s *step, why error) error {
	l := x.l
	if errors.Is(why, errInterrupted) {
		clear(l.calls.outcomes)
		l.code.closeHandler()
		if l.isOver() {
			return errInterrupted
		}
		return errStopped
	}
	if errors.Is(why, errNotOwner) || !l.lease.waitAsLeader(interruptedDelay) {
		if len(s.inputs) > 0 || s.isPlain { // the checkpoint may not have the step yet
			l.inbox.setFinal(l.withMessages(append(x.before.append(nil), s.history...)))
		}
		return l.lease.giveUp()
	}
	err := x.reload()
	if err != nil {
		l.code.closeHandler()
	}
	return err
}

// try runs a step once.
func (x *steps) try(s *step, tick int64) (answer string, hasWritten bool, err error) {
	around := x.enter(s)
	defer x.leave() // also after a panic
	answer, result := x.l.invoke(&s.callback, tick)
	failure := result
	if errors.Is(result, ErrOver) {
		failure = nil
	}
	hasWritten, err = around.end(failure)
	if failure != nil && x.l.host.ctx.Err() != nil { // the node's stop has cancelled the script
		err = job.ErrInterrupted
	}
	if !errors.Is(err, job.ErrInterrupted) && x.isRepeating && around.hasSkippedWrites() {
		x.l.log().Error("a repeated callback has not made the writes of its first run, so the " +
			"match may not know of a payment; " + beRepeatable)
	}
	return answer, hasWritten, cmp.Or(err, result)
}

// keepBefore notes the match as it was when the current step began. It must precede the step's
// first change to the roster. Few steps need it, and it takes time for each player.
func (x *steps) keepBefore() {
	if x.before != nil || x.current == nil || x.earlier.isReplaying {
		return
	}
	x.start.roster = x.l.roster.Clone()
	x.before = x.l.saved(x.state)
	x.before.label = x.start.label
	x.before.ending.Result = x.start.result
}

// openRun begins the history of a step's run, for its first call to the server. The caller holds
// mu.
func (x *steps) openRun(s *step) (*job.Run, *job.Journal) {
	l := x.l
	x.prepareToStore(s)
	// A plain match would rather fail a call than stand still. If that would end the match, the
	// step is interrupted, and waits in its next run.
	journal := &job.Journal{ID: s.id, Owner: l.host.Past.Owner(l.record.ID), Entries: s.history,
		IsOwner: l.lease.leads, IsImpatient: s.isPlain && !x.isRepeating}
	journal.Store = x.storer(s, journal)
	if x.earlier.isReplaying {
		journal.Store = func([]byte) error { return errDiverged }
	}
	runner := job.Runner{Calls: l.host.slots().(job.Calls), Clock: l.host.Clock}
	return runner.Begin(x.interrupter.ctx, journal, l.code.current().Version), journal
}

// storer returns the function with which a run of the current step stores its history.
func (x *steps) storer(s *step, journal *job.Journal) func(added []byte) error {
	var storedBytes, storedReadings int // of the savedMatch in the checkpoint
	return func(added []byte) error {
		x.mu.Lock()
		defer x.mu.Unlock()
		var before []byte
		mustReplace := storedBytes == 0 || storedReadings != s.countReadings()
		if mustReplace {
			x.keepBefore()
			before = x.before.append(nil)
		}
		if cmp.Or(len(before), storedBytes)+len(journal.Entries)+len(added) > savedBytesMax {
			return fault.New(fault.OutOfRange, "the match's state and this callback's reads and "+
				"writes have more than %d bytes, so it may write no more", savedBytesMax)
		}
		if !mustReplace {
			return x.l.keeper.appendNow(added)
		}
		storedBytes = len(before)
		storedReadings = s.countReadings()
		return x.l.keeper.storeNow(slices.Concat(before, journal.Entries, added))
	}
}

// prepareToStore draws a step's id and seed, which every run must share once the step is stored.
func (x *steps) prepareToStore(s *step) {
	if s.id == (grid.ID{}) {
		x.l.host.slots().Random(s.id[:])
	}
	x.seed(s)
}

// seed returns a step's seed, which it draws on first use.
func (x *steps) seed(s *step) (seed [32]byte) {
	if len(s.seed) == 0 {
		s.seed = make([]byte, len(seed))
		x.l.host.slots().Random(s.seed)
	}
	copy(seed[:], s.seed)
	return seed
}

// reload replaces the handler with one that has the same code, and the state from before the
// current step.
func (x *steps) reload() error {
	l := x.l
	if x.state == nil {
		return fault.New(fault.FailedPrecondition, "the match's state could never be saved")
	}
	l.code.closeHandler()
	if err := l.code.open(); err != nil {
		return err
	}
	l.tasks.undoAfter(l.tasks.saved)
	err := x.restoreHandler(l.handler, x.state)
	if errors.Is(err, ErrOver) && l.isOver() {
		return nil
	}
	if err != nil {
		return err
	}
	return x.catchUp()
}

// restoreHandler gives a new handler a saved state.
func (x *steps) restoreHandler(h Handler, state []byte) error {
	defer x.refusePayments(errPaysInRestore)()
	x.stateIsOld = true // the game's callback may change the state
	x.earlier.close()
	return h.Restore(x.l.tick, x.l.settings(), state)
}
