package job

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Journal is the history of a step. Its owner stores it, and ensures that only one node at a time
// can add to it. The owner is the queue, a match or a purchase's task.
type Journal struct {
	ID      grid.ID // unique, and the same in every run; its owner must list it: see grid.OfStep
	Owner   grid.ID // see grid.RequestID
	Entries []byte  // from earlier runs; an incomplete last entry is ignored
	// Store saves entries after the present ones. OUT_OF_RANGE means that they do not fit, which
	// fails only the function's write. Any other error interrupts the run.
	Store func(added []byte) error
	// IsOwner is asked while a call waits for a service, and interrupts the run by returning false.
	IsOwner func() bool
	// IsImpatient lets the function see a transient error, unless a write may have applied. If the
	// function then fails, the run counts as interrupted. It must be false if the step has run
	// before.
	IsImpatient bool

	isNeverRetried bool // a job below stepLevel, whose history has no entryEffect
}

// Run calls a function whose writes apply once, however often it runs with the same journal. It
// must make its calls through WithHistory with the given context, and stop when that ends.
//
// A call waits for as long as its service is unavailable, even beyond the function's time limit, so
// the function never sees a transient error. If that limit has passed by then, it is interrupted.
//
// After ErrInterrupted, the function must run again from the same state, whatever it has returned.
// Any other error is the function's. Another run then repeats the reads and the refused writes that
// followed its last successful write, because they may have caused the error.
func (r Runner) Run(
	ctx context.Context, journal *Journal, version uint64, do func(context.Context) error,
) error {
	run := r.Begin(ctx, journal, version)
	defer run.history.stop(nil) // also after a panic
	return run.End(do(run.Context()))
}

// Run is one run of a step.
type Run struct {
	history *history
	ctx     context.Context
}

// Begin is the first half of Runner.Run. The caller must call End.
func (r Runner) Begin(ctx context.Context, journal *Journal, version uint64) *Run {
	running, stop := context.WithCancelCause(ctx)
	j := &history{retrier: &retrier{Runner: r}, stop: stop, client: journal.ID,
		journal: journal, running: running}
	j.persist = func(_ context.Context, added []byte) error {
		if running.Err() != nil { // the script may have caught the interruption
			return context.Cause(running)
		}
		err := journal.Store(added)
		if err == nil {
			journal.Entries = append(journal.Entries, added...)
		} else if fault.CodeOf(err) != fault.OutOfRange {
			stop(err)
		}
		return err
	}
	var entries []entry
	entries, journal.Entries = completeEntries(journal.Entries)
	j.load(entries, version)
	return &Run{j, context.WithValue(running, historyKey{}, j)}
}

// Context returns the context for the step's calls. It ends if the run is interrupted.
func (r *Run) Context() context.Context { return r.ctx }

// Effects returns how many of the run's writes have applied so far, or may have.
func (r *Run) Effects() int { return int(r.history.effects.Load()) }

// End is the second half of Runner.Run, given the function's error.
func (r *Run) End(failed error) error {
	j := r.history
	defer j.stop(nil)
	journal := j.journal
	journal.Entries = append(journal.Entries, j.finish()...)
	switch {
	case j.running.Err() != nil:
		return fmt.Errorf("%w: %w", ErrInterrupted, context.Cause(j.running))
	case failed == nil:
		return nil
	case j.gaveUp.Load():
		journal.Entries = throughLastEffect(journal.Entries)
		return fmt.Errorf("%w: %w", ErrInterrupted, errGaveUp)
	case j.waited.Load():
		return fmt.Errorf("%w: %w", ErrInterrupted, errWaited)
	}
	journal.Entries = throughLastEffect(journal.Entries)
	return failed
}

var (
	errWaited   = errors.New("it has waited for the grid or the database")
	errGaveUp   = errors.New("it has failed while the grid or the database was unavailable")
	errNotOwner = errors.New("another node continues")
)

// stalledAfter tells a read that has hung from one that an endless loop makes at its time limit.
const stalledAfter = time.Second

// await is like retry, but outlasts ctx. It then interrupts the run, unless the call was a quick
// read.
func (j *history) await(
	ctx context.Context, isWrite bool, send func(context.Context) ([]byte, error),
) ([]byte, error) {
	if j.journal.IsImpatient {
		reply, err := j.tryOnce(ctx, isWrite, send)
		if err == nil || !isTransient(err) {
			return reply, err
		}
	}
	patient, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(j.running, cancel)()
	began := j.Clock.Micros()
	reply, err := j.retry(patient, func(ctx context.Context) ([]byte, error) {
		reply, err := send(ctx)
		if err != nil && isTransient(err) && !j.journal.IsOwner() {
			j.stop(errNotOwner)
		}
		return reply, err
	})
	hasWaited := isWrite || j.Clock.Micros()-began >= stalledAfter.Microseconds()
	if ctx.Err() != nil && hasWaited {
		j.stop(errWaited)
	}
	return reply, err
}

// tryOnce makes a call of an impatient run. Its error is transient only if a write may have
// applied.
func (j *history) tryOnce(
	ctx context.Context, isWrite bool, send func(context.Context) ([]byte, error),
) ([]byte, error) {
	if ctx.Err() != nil {
		j.gaveUp.Store(true)
		return nil, errNoTimeLeft
	}
	try, cancel := context.WithTimeout(ctx, tryMax)
	defer cancel()
	defer context.AfterFunc(j.running, cancel)()
	reply, err := send(try)
	if err == nil || !isTransient(err) {
		return reply, err
	}
	if isWrite && fault.Of(err).Unknown {
		return nil, err
	}
	j.gaveUp.Store(true)
	return nil, givenUp{err}
}

// saveAnswer stores the reply to the latest write before a long wait, because the write's request
// ID expires below grid.StepIDsLevel.
func (j *history) saveAnswer(ctx context.Context) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.written > 0 && len(j.fresh) > 0 {
		_ = j.store(ctx, j.fresh) // a failure interrupts the run, or fails its next write
	}
}

// finish refuses further writes, which a goroutine of a Go module could still attempt. It returns
// the entries that have not been stored.
func (j *history) finish() (unsaved []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	unsaved = j.fresh
	j.fresh = nil
	j.full = true
	return unsaved
}

// completeEntries decodes and copies a history, without an entry that was stored only in part.
func completeEntries(history []byte) (entries []entry, complete []byte) {
	entries, _ = readEntries(history)
	for _, e := range entries {
		complete = append(complete, e.encoded...)
	}
	return entries, complete
}

// throughLastEffect returns the part of a history that must not run again.
func throughLastEffect(history []byte) (kept []byte) {
	entries, _ := readEntries(history)
	refused := map[uint64]bool{} // by the write's number
	for _, e := range entries {
		if e.what == entryAnswer && e.err != nil && !fault.Of(e.err).Unknown {
			refused[e.key] = true
		}
	}
	var written uint64
	keptEntries := 0
	for i, e := range entries {
		if e.what == entryWrite || e.what == entryRetired {
			written++
		}
		mayHaveWritten := e.what == entryWrite && !refused[written]
		// The next run sends an unanswered write again, which gets the answer if there is one now.
		hasWritten := e.what == entryAnswer && !refused[e.key] && !errors.Is(e.err, ErrUnanswered)
		if mayHaveWritten || hasWritten || e.what == entryEffect || e.what == entryBegin {
			keptEntries = i + 1
		}
	}
	for i, e := range entries {
		if i < keptEntries {
			kept = append(kept, e.encoded...)
		} else if e.what == entryWrite || e.what == entryRetired {
			kept = appendEntry(kept, entryRetired, 0, false, nil)
		}
	}
	return kept
}
