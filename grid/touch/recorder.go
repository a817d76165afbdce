package touch

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

const (
	// storeNewEvery is how often new touches are stored.
	storeNewEvery = time.Second
	// storeAllEvery is how often the times of repeated touches are stored too.
	storeAllEvery = 5 * time.Minute
	// storeAtStop is how long a stopping node tries to store the remaining touches.
	storeAtStop = 2 * time.Second
)

// Recorder collects and stores the touches of one node. It is safe for concurrent use.
type Recorder struct {
	s     *grid.Services
	parts [parts]part

	wanted  atomic.Bool  // FlushSoon was called
	flushed atomic.Int64 // see Progress

	// Owned by Run.
	run  span    // as last stored; its state is empty until then
	due  []Touch // taken from the parts, but not stored yet
	lost period  // not stored yet
	loss int64   // at least the number of stored losses
}

// NewRecorder returns the recorder of a node that has record tables. It keeps the pointer, because
// the node sets some services later.
func NewRecorder(s *grid.Services, origin grid.Origin) *Recorder {
	return &Recorder{s: s, run: span{from: s.Clock.Micros(), origin: int64(origin)}}
}

// Note remembers a write that has happened, or may have. It allocates only for a new touch.
func (r *Recorder) Note(w *Write) {
	r.parts[w.Owner[len(w.Owner)-1]%parts].add(w, r.s.Clock.Micros())
}

// FlushSoon makes Run store all touches in its next round. It does not block.
func (r *Recorder) FlushSoon() { r.wanted.Store(true) }

// Progress holds two times of one node's clock, in Unix microseconds.
type Progress struct {
	Now     int64
	Flushed int64 // all earlier touches are stored
}

// Progress reports how far the touches are stored.
func (r *Recorder) Progress() Progress { return Progress{r.s.Clock.Micros(), r.flushed.Load()} }

// Begin stores that the node runs, so that Gaps reports it if the node ends before Run. Call it
// before the modules load. After a failure, Run tries again.
func (r *Recorder) Begin(ctx context.Context) {
	ctx, cancel := clock.WithTimeout(ctx, r.s.Clock, storeAtStop)
	defer cancel()
	_ = r.store(ctx, running)
}

// Run stores touches until ctx ends, and then stores the rest.
func (r *Recorder) Run(ctx context.Context, log *slog.Logger) {
	for failing := false; ctx.Err() == nil; clock.Wait(r.s.Clock, storeNewEvery, ctx.Done()) {
		var err error
		wanted := r.wanted.Swap(false)
		if p := r.Progress(); wanted || p.Now-p.Flushed >= storeAllEvery.Microseconds() {
			err = r.store(ctx, running)
		} else {
			err = r.store(ctx, "")
		}
		if wanted && err != nil {
			r.FlushSoon()
		}
		if err != nil && !failing && ctx.Err() == nil {
			log.Info("the record of the modules' writes will be stored later", "error", err)
		}
		failing = err != nil
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), r.s.Clock, storeAtStop)
	defer cancel()
	_ = r.store(ctx, stopped) // after a failure, Gaps reports a crash
}

// store writes the new touches. Given a state, it writes all touches, and then the run's row.
func (r *Recorder) store(ctx context.Context, state string) error {
	now := r.s.Clock.Micros()
	// While the store fails, no more is taken, so the parts fill up and bound the memory.
	if err := r.storeDue(ctx); err != nil {
		return err
	}
	r.take(state != "")
	if err := r.storeDue(ctx); err != nil {
		return err
	}
	if state == "" && r.lost == (period{}) {
		return nil
	}
	return r.storeSpans(ctx, state, now)
}

func (r *Recorder) take(all bool) {
	for i := range r.parts {
		r.due = r.parts[i].take(r.due, &r.lost, all)
	}
}

func (r *Recorder) storeDue(ctx context.Context) error {
	for len(r.due) > 0 {
		batch := r.due[:min(len(r.due), batchRows)]
		var plan record.Plan
		for i := range batch {
			batch[i].setChecksum()
			plan.Get(touches, batch[i].key()...)
			tombstone.PlanDeleted(&plan, batch[i].Owner)
		}
		err := record.Update(ctx, r.s.Records, &plan, func(tx record.Tx) error {
			for _, t := range batch {
				if err := merge(tx, t); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		r.due = r.due[len(batch):]
	}
	r.due = nil
	return nil
}

// merge adds a touch to its row, unless its player was deleted while the touch was in memory.
func merge(tx record.Tx, t Touch) error {
	deleted, err := tombstone.Deleted(tx, t.Owner)
	if err != nil || deleted >= t.Last {
		return err
	}
	row, err := tx.Get(touches, t.key()...)
	if err != nil {
		return err
	}
	if old, damaged := parseTouch(row); row != nil && damaged == nil {
		t.First = min(t.First, old.First)
		t.Last = max(t.Last, old.Last)
		t.Granted = max(t.Granted, old.Granted)
		t.Restored = old.Restored
		t.Backup = old.Backup
		t.Decided = old.Decided
		t.StoreSince = old.StoreSince
		t.Intact = old.Intact
	}
	t.expires = expiry(t.Last)
	return tx.Put(touches, t.row())
}

// storeSpans stores the losses. Given a state, it also extends the run to now.
func (r *Recorder) storeSpans(ctx context.Context, state string, now int64) error {
	run := r.run
	if state != "" {
		run.state = state
		run.to = now
		run.expires = expiry(now)
	}
	err := r.s.Records.Update(ctx, func(tx record.Tx) error {
		row, err := tx.Get(spans, run.key()...)
		if err != nil {
			return err
		}
		lost := r.lost
		if old, _ := parseSpan(row); old.to < r.run.to { // the database has gone back in time
			lost.include(period{max(old.to, run.from), now})
		}
		if err := tx.Put(spans, run.row()); err != nil || lost == (period{}) {
			return err
		}
		loss := span{from: lost.from, to: lost.to, origin: run.origin, loss: r.loss + 1,
			state: dropped, expires: expiry(lost.to)}
		return tx.Put(spans, loss.row())
	})
	if err != nil {
		return err
	}
	r.run = run
	r.flushed.Store(run.to)
	r.lost = period{}
	r.loss++
	return nil
}
