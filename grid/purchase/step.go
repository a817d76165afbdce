package purchase

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
)

// HistoryBytesMax limits a callback's writes, plus its reads before the last write. The task's row
// holds them as text, together with the notification.
const HistoryBytesMax = 1 << 20

// Progress is what a callback needs to continue after a failure or a crash.
type Progress struct {
	ID       grid.ID // for the request IDs of its writes
	Seed     [32]byte
	Started  int64     // in Unix microseconds
	History  []byte    `json:",omitempty"`
	Argument *Purchase `json:",omitempty"` // the callback's argument, once History has an effect
}

func newProgress(calls grid.Calls, now int64) *Progress {
	p := &Progress{Started: now}
	calls.Random(p.ID[:])
	p.ID = grid.RecordStep(p.ID)
	calls.Random(p.Seed[:])
	return p
}

// unendedSteps implements grid.Feature.Steps.
func unendedSteps(ctx context.Context, records record.Store) (all []grid.ID, _ error) {
	const pageTasks = 100 // each may have a large history
	for r := (record.Range{Limit: pageTasks}); ; {
		page, err := tables.Scan(ctx, records, tasks, r)
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			t, err := parseTask(row)
			if err != nil {
				return nil, err
			}
			if t.Progress != nil {
				all = append(all, t.Progress.ID)
			}
		}
		r.After = page.Next
		if r.After == nil {
			return all, nil
		}
	}
}

// HasWritten reports whether an earlier run of the task's callback has had an effect.
func (t *Task) HasWritten() bool { return t.Progress != nil && t.Progress.Argument != nil }

// keepProgress gives the stored task t the progress of the running one.
func (t *Task) keepProgress(running *Task) {
	t.Progress = new(*running.Progress)
	t.Progress.Argument = nil
	if job.HasEffects(t.Progress.History) {
		t.Progress.Argument = &running.Notification.Purchase
	}
}

// RunCallback runs one attempt of a leased task's callback as a step. The context must end before
// the lease does. After an error, pass the task to Postpone.
func (b *Backlog) RunCallback(ctx context.Context, t *Task, callback Callback) error {
	journal := &job.Journal{ID: t.Progress.ID, Entries: t.Progress.History,
		IsOwner: func() bool { return ctx.Err() == nil }}
	journal.Store = func(added []byte) error {
		if len(journal.Entries)+len(added) > HistoryBytesMax {
			return fault.New(fault.OutOfRange, "the callback has read and written more than %d "+
				"bytes, and may write no more: read less before writing", HistoryBytesMax)
		}
		return b.changeLeased(ctx, t, func(tx record.Tx, stored *Task, _ int64) error {
			t.Progress.History = slices.Concat(journal.Entries, added)
			stored.keepProgress(t)
			return stored.put(tx)
		})
	}
	step := &job.Step{Now: time.UnixMicro(t.Progress.Started), Seed: t.Progress.Seed,
		Failures: t.Failures}
	runner := job.Runner{Calls: b.Services.Calls.(job.Calls), Clock: b.Services.Clock}
	// The callback gets a copy, so that it cannot change the next attempt's argument.
	n := *t.Notification
	err := runner.Run(job.WithStep(ctx, step), journal, 0,
		func(ctx context.Context) error { return callback(ctx, &n) })
	// What did not fit is left out, so the next attempt resumes as after a crash.
	if len(journal.Entries) <= HistoryBytesMax {
		t.Progress.History = journal.Entries
	}
	return err
}

// Postpone releases a task that has failed or was interrupted, and reports whether it is now
// unsettled.
func (b *Backlog) Postpone(ctx context.Context, t *Task, cause error) (isUnsettled bool, _ error) {
	err := b.changeLeased(ctx, t, func(tx record.Tx, stored *Task, now int64) error {
		if t.Progress != nil {
			stored.keepProgress(t)
		}
		stored.lease = 0
		stored.due = now + time.Second.Microseconds()
		if !errors.Is(cause, job.ErrInterrupted) {
			stored.noteFailure(cause, now, b.Services.Calls.AtLevel(unsettledLevel))
		}
		isUnsettled = stored.IsUnsettled()
		if isUnsettled {
			if _, err := addToMark(tx, unsettledMark(), 1); err != nil {
				return err
			}
		}
		return stored.put(tx)
	})
	return isUnsettled, err
}

func (t *Task) noteFailure(cause error, now int64, mayBeUnsettled bool) {
	t.Failures++
	t.Failure = job.FailureText(cause)
	isMessage := t.Notification == nil
	switch {
	case !mayBeUnsettled, isMessage && t.Failures < MessageAttemptsMax:
		// A message runs none of the game's code, and waits only for its store.
		pause := min(time.Second<<min(t.Failures-1, 12), time.Hour)
		t.due = now + pause.Microseconds()
	case !isMessage && t.Failures < job.AttemptsMax:
		t.due = now + job.PauseAfter(t.Failures).Microseconds()
	default:
		t.due = unsettledDue
	}
}
