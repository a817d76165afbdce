package record

import (
	"context"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// Update implements record.Store.
func (s *Store) Update(ctx context.Context, f func(record.Tx) error) error {
	began := s.clock.Micros()
	return s.end(&s.count.updates, began, s.update(ctx, f))
}

// outcome is the result of one attempt at an Update.
type outcome struct {
	wrote  bool
	number uint64 // of the new transaction if it wrote, or else of the last one that it saw
	err    error
}

func (s *Store) update(ctx context.Context, f func(record.Tx) error) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	o := s.runOptimistic(ctx, f)
	if o.err == errConflict {
		o = s.runExclusive(ctx, f)
	}
	if !o.wrote {
		if err := s.syncs.wait(o.number); err != nil {
			return refused(err)
		}
		return o.err
	}
	if o.err != nil {
		return unknown(o.err)
	}
	if err := s.syncs.sync(o.number); err != nil {
		return unknown(err)
	}
	return nil
}

// runOptimistic runs f beside other transactions, and takes the write lock only to commit.
func (s *Store) runOptimistic(ctx context.Context, f func(record.Tx) error) outcome {
	x := s.beginUpdate(ctx)
	defer s.endUpdate(x)
	o := x.run(f)
	if x.reads.conflicted {
		return outcome{err: errConflict}
	}
	if o.err != nil || x.batch.Empty() {
		return o
	}
	writes := newWriteSet(x.batch)
	if err := s.lockWrites(ctx); err != nil {
		return outcome{err: err}
	}
	defer s.unlockWrites()
	if x.reads.conflicts() || x.shapes != s.shapes.Load() {
		return outcome{err: errConflict}
	}
	return s.commit(x, writes)
}

// runExclusive runs f under the write lock, where it cannot conflict.
func (s *Store) runExclusive(ctx context.Context, f func(record.Tx) error) outcome {
	if err := s.lockWrites(ctx); err != nil {
		return outcome{err: err}
	}
	defer s.unlockWrites()
	x := s.beginUpdate(ctx)
	defer s.endUpdate(x)
	o := x.run(f)
	if o.err != nil || x.batch.Empty() {
		return o
	}
	return s.commit(x, newWriteSet(x.batch))
}

func (s *Store) lockWrites(ctx context.Context) error {
	select {
	case s.writing <- struct{}{}:
		return nil
	case <-ctx.Done():
		return record.Interrupted(ctx)
	}
}

func (s *Store) unlockWrites() { <-s.writing }

func (s *Store) beginUpdate(ctx context.Context) *tx {
	x := &tx{Attempt: record.NewAttempt(ctx), store: s, shapes: s.shapes.Load(), from: s.pebble,
		batch: s.pebble.NewBatch(pebble.WithMaxRetainedSizeBytes(batchBytesKept))}
	if kept, ok := s.scratch.Get().(*scratch); ok {
		x.scratch = *kept
	}
	x.reads.reset(s.applied.Load())
	return x
}

func (s *Store) endUpdate(x *tx) {
	_ = x.release()
	if x.scratch.bytes() <= scratchBytesMax {
		x.reads.reset(nil)
		x.cached.reset()
		s.scratch.Put(new(x.scratch))
	}
}

// run calls an Update's function.
func (x *tx) run(f func(record.Tx) error) outcome {
	o := outcome{number: x.store.syncs.begun.Load(), err: x.Begin()}
	if o.err == nil {
		o.err = x.End(f(x))
	}
	return o
}

// commit makes a transaction's writes visible. The caller holds the write lock.
func (s *Store) commit(x *tx, writes *writeSet) outcome {
	if err := s.latch.Err(); err != nil {
		return outcome{err: err}
	}
	s.count.written.Add(1)
	// Publish the keys first, so that a transaction that reads a new value finds the conflict.
	s.applied.Load().next.Store(writes)
	s.rowCache.commit(&x.cached, x.batch)
	number, err := s.syncs.apply(x.batch)
	s.applied.Store(writes)
	return outcome{wrote: true, number: number, err: err}
}
