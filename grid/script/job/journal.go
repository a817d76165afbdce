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
	Entries []byte  // from earlier runs; an incomplete last entry is ignored
	// Store saves entries after the present ones. OUT_OF_RANGE means that they do not fit, which
	// fails only the function's write. Any other error interrupts the run.
	Store func(added []byte) error
	// IsOwner is asked while a call waits for a service, and interrupts the run by returning false.
	IsOwner func() bool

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
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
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
	journal.Entries = completeEntries(journal.Entries)
	if err := j.load(journal.Entries, version); err != nil {
		return err
	}
	failed := do(context.WithValue(running, historyKey{}, j))
	unsaved := j.finish()
	switch {
	case running.Err() != nil:
		journal.Entries = append(journal.Entries, unsaved...)
		return fmt.Errorf("%w: %w", ErrInterrupted, context.Cause(running))
	case failed != nil && j.waited.Load():
		journal.Entries = append(journal.Entries, unsaved...)
		return fmt.Errorf("%w: %w", ErrInterrupted, errWaited)
	case failed != nil:
		journal.Entries = throughLastEffect(append(journal.Entries, unsaved...))
	}
	return failed
}

var (
	errWaited   = errors.New("it has waited for the grid or the database")
	errNotOwner = errors.New("another node continues")
)

// stalledAfter tells a read that has hung from one that an endless loop makes at its time limit.
const stalledAfter = time.Second

// await is like retry, but outlasts ctx. It then interrupts the run if the call has taken at least
// the given time.
func (j *history) await(
	ctx context.Context, long time.Duration, send func(context.Context) ([]byte, error),
) ([]byte, error) {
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
	hasWaited := j.Clock.Micros()-began >= long.Microseconds()
	if ctx.Err() != nil && hasWaited {
		j.stop(errWaited)
	}
	return reply, err
}

// saveAnswer stores the reply to the latest write before a long wait, because the write's request
// ID is remembered only for a limited time.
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

// completeEntries returns a copy of a history, without an entry that was stored only in part.
func completeEntries(history []byte) (complete []byte) {
	entries, _ := readEntries(history)
	for _, e := range entries {
		complete = append(complete, e.encoded...)
	}
	return complete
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
		hasWritten := e.what == entryAnswer && !refused[e.key]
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
