package authoritative

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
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
	if l, is := d.(*loop); is {
		return l.surroundings
	}
	return nil
}

// steps is the state of a match that has steps.
type steps struct {
	// state is the handler's latest saved state, from which a step runs again.
	state      []byte
	stateIsOld bool // the handler has run since

	step         *step // the running step, or the one with which the match has resumed
	surroundings *Step // nil unless a step is running
}

// interruptedDelay is the pause before a step runs again that has waited in vain for a service.
// The match stands still meanwhile, but each run also opens and restores a handler.
const interruptedDelay = 200 * time.Millisecond

// hasSteps reports whether the match must keep the handler's latest saved state.
func (l *loop) hasSteps() bool { return l.rules.Durable || l.rules.Ends }

// HasUnfinishedStep implements Dispatcher.
func (l *loop) HasUnfinishedStep() bool { return l.step != nil && l.step.kind != endedCallback }

func (l *loop) newStep(c callback) *step {
	s := &step{callback: c, seed: make([]byte, len(Step{}.Seed))}
	l.host.slots().Random(s.id[:])
	l.host.slots().Random(s.seed)
	s.passed = l.Passed().Microseconds()
	s.at = l.clockAt
	return s
}

// beginStep runs a callback of a durable match.
func (l *loop) beginStep(c callback) (answer string, _ error) {
	// Save the state before the handler changes it, because a repeated step starts from there.
	if _, err := l.handlerState(); err != nil {
		return "", err
	}
	return l.runStep(l.newStep(c))
}

// repeatStep finishes the step during which the previous host has stopped, if there was one.
func (l *loop) repeatStep() {
	s := l.step
	if s == nil {
		return
	}
	_, l.endErr = l.runStep(s)
	l.noteChange()
	l.finishCalls(s.inputs)
}

// runStep runs a step to its end. It returns the handler's result, or errNotOwner. If the step
// cannot be finished for lack of a handler, it remains in l.step.
func (l *loop) runStep(s *step) (answer string, err error) {
	l.step = s // before encode, so that the checkpoint has the step
	before := l.encode()
	undo := l.prepareUndo()
	for times := 1; ; times++ {
		answer, err = l.tryStep(s, before)
		if !errors.Is(err, job.ErrInterrupted) {
			l.step = nil
			return answer, err
		}
		undo()
		if errors.Is(err, errNotOwner) || !l.waitAsLeader(interruptedDelay) {
			return "", l.giveUp()
		}
		if isLogged(times) {
			l.log().Warn("a match's callback was interrupted, and runs again",
				"why", err, "times", times)
		}
		// The interrupted run has changed the handler's state, so the next one needs a new handler.
		if err := l.reload(); err != nil {
			l.closeHandler()
			return "", err
		}
	}
}

// prepareUndo returns a function that takes back what the handler has done through its Dispatcher
// since this call. An interrupted step has seen errors that its next run will not see, and may have
// kicked a player because of them.
func (l *loop) prepareUndo() (undo func()) {
	held := len(l.held)
	label := l.Label
	result := l.result
	locked := l.locked
	kicked := maps.Clone(l.kicked)
	reasons := maps.Clone(l.reasons)
	reserved := maps.Clone(l.reserved)
	unwanted := maps.Clone(l.unwanted)
	return func() {
		l.held = l.held[:held]
		l.Label = label
		l.result = result
		l.locked = locked
		undone := l.kicked
		l.kicked = maps.Clone(kicked)
		l.reasons = maps.Clone(reasons)
		l.reserved = maps.Clone(reserved)
		l.unwanted = maps.Clone(unwanted)
		for _, p := range sorted(undone) {
			if _, wasKicked := kicked[p.Session]; !wasKicked {
				l.syncViewer(p)
			}
		}
	}
}

// tryStep runs a step once, given the saved match from before it.
func (l *loop) tryStep(s *step, before []byte) (answer string, err error) {
	journal := &job.Journal{ID: s.id, Entries: s.history, IsOwner: l.leads}
	isStored := false
	journal.Store = func(added []byte) error {
		size := len(before) + len(journal.Entries) + len(added)
		if size > savedBytesMax {
			return fault.New(fault.OutOfRange, "the match's state and this callback's reads and "+
				"writes have more than %d bytes, so it may write no more", savedBytesMax)
		}
		if isStored {
			return l.appendNow(added)
		}
		isStored = true
		return l.storeNow(slices.Concat(before, journal.Entries, added))
	}
	runner := job.Runner{Calls: l.host.slots().(job.Calls), Clock: l.host.Clock}
	var result error
	err = runner.Run(l.host.ctx, journal, l.code().Version, func(ctx context.Context) error {
		l.surroundings = &Step{Context: ctx, Now: time.UnixMicro(s.at)}
		copy(l.surroundings.Seed[:], s.seed)
		defer func() { l.surroundings = nil }()
		answer, result = l.invoke(&s.callback)
		if errors.Is(result, ErrOver) {
			return nil
		}
		return result
	})
	s.history = journal.Entries
	return answer, cmp.Or(err, result)
}

// reload replaces the handler with one that has the latest saved state. Its code is l.savedBy.
func (l *loop) reload() error {
	if l.state == nil {
		return fault.New(fault.FailedPrecondition, "the match's state could never be saved")
	}
	l.closeHandler()
	if err := l.open(); err != nil {
		return err
	}
	err := l.handler.Restore(l.tick, l.settings(), l.state)
	if errors.Is(err, ErrOver) && l.isOver() {
		return nil
	}
	return err
}

func (l *loop) settings() Settings {
	return Settings{Rate: l.Rate, Label: l.Label, Checkpoint: l.interval}
}

// storeNow replaces the match's checkpoint, and waits for that. Its only error is errNotOwner.
func (l *loop) storeNow(checkpoint []byte) error {
	l.awaitUpdate() // the parts of two checkpoints must not mix
	l.version++
	l.sent = l.Entry
	return l.insist(func() error {
		c := &change{record: l.record}
		c.checkpoint = checkpoint
		return l.host.store(c)
	})
}

// appendNow is like storeNow, but adds to the checkpoint. Without data, it only checks the owner.
func (l *loop) appendNow(data []byte) error {
	for {
		size := min(len(data), partBytesMax)
		l.version++
		c := partCommand{key: match.Key(l.ID), host: l.record.host, epoch: l.epoch,
			version: l.version, data: data[:size]}
		err := l.insist(func() error {
			_, err := l.host.repeat(l.ID, kindAppend, c.Codec().Append(nil, c))
			return err
		})
		data = data[size:]
		if err != nil || len(data) == 0 {
			return err
		}
	}
}

// insist repeats a command while the cluster has no room for it.
func (l *loop) insist(command func() error) error {
	for times := 1; ; times++ {
		err := command()
		if err == nil {
			return nil
		}
		isFull := fault.CodeOf(err) == fault.ResourceExhausted
		if !isFull || !l.waitAsLeader(max(retryDelay, fault.Of(err).Retry)) {
			return l.giveUp()
		}
		if isLogged(times) {
			l.log().Error("a match waits until its state can be stored", "error", err)
		}
	}
}

// waitAsLeader pauses, and reports whether the node may still own the match.
func (l *loop) waitAsLeader(d time.Duration) bool {
	return l.host.pause(l.host.ctx, d) && l.leads()
}

// leads is safe for concurrent use.
func (l *loop) leads() bool {
	leads, _ := l.host.Cluster.Leads(l.slot)
	return leads
}

// giveUp returns errNotOwner. If the node owns the match after all, it resumes the checkpoint.
func (l *loop) giveUp() error {
	l.rescan = true
	return errNotOwner
}
