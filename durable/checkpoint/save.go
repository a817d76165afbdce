package checkpoint

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

const (
	batchChunks = 500     // chunks stored per transaction
	batchBytes  = 1 << 20 // approximate bytes stored per transaction
	pageSums    = 4 << 10 // hashes per row of checkpoint_pages
	deletedRows = 500     // rows deleted per transaction
)

// Saver writes checkpoints. It is not safe for concurrent use.
type Saver struct {
	Store record.Store
	// Random fills a buffer with random bytes. They form the ID with which this Saver registers in
	// the database as the only checkpoint writer.
	Random func([]byte)

	run  grid.ID
	last *last
	has  map[sum]bool // the chunks of the last checkpoint, if it has the shard format
}

// Saved holds the statistics of a completed checkpoint.
type Saved struct {
	Number   uint64
	Repaired int // slots that were damaged in the previous checkpoint
	Stats
}

// errOtherWriter aborts a checkpoint because the database has a different writer ID.
var errOtherWriter = errors.New("another node has taken over writing checkpoints, or the " +
	"database has lost recent transactions")

// begin registers s in the database as the only checkpoint writer. It also deletes the leftovers of
// unfinished checkpoints.
func (s *Saver) begin(ctx context.Context) (err error) {
	s.Random(s.run[:])
	err = s.Store.Update(ctx, func(tx record.Tx) error {
		if s.last, err = load(tx); err != nil {
			return err
		}
		s.last.run = s.run
		return tx.Put(lastTable, s.last.row())
	})
	if err != nil {
		return err
	}
	s.has = map[sum]bool{}
	for i := range s.last.shards {
		sums, err := s.last.sums(ctx, s.Store, i)
		if err != nil {
			return err
		}
		for _, k := range sums {
			s.has[k] = true
		}
	}
	return s.sweep(ctx)
}

// update runs f in a transaction, or returns errOtherWriter if another writer has taken over.
func (s *Saver) update(ctx context.Context, f func(record.Tx) error) error {
	return s.commit(ctx, *s.last, f)
}

// commit runs f in a transaction that also stores next as the latest checkpoint's metadata. It
// changes the writer ID, so that the following transaction fails if the database loses this one.
func (s *Saver) commit(ctx context.Context, next last, f func(record.Tx) error) error {
	s.Random(next.run[:])
	err := updateAs(ctx, s.Store, s.run, func(tx record.Tx) error {
		if err := f(tx); err != nil {
			return err
		}
		return tx.Put(lastTable, next.row())
	})
	if err == nil {
		s.run, s.last = next.run, &next
	}
	return err
}

// updateAs runs f in a transaction. It returns errOtherWriter unless the run argument is the ID of
// the current checkpoint writer.
func updateAs(ctx context.Context, store record.Store, run grid.ID, f func(record.Tx) error) error {
	return store.Update(ctx, func(tx record.Tx) error {
		row, err := tx.Get(lastTable, record.Uint(1))
		if err != nil {
			return err
		}
		if row == nil || row.Columns[0].UUID() != run {
			return errOtherWriter
		}
		return f(tx)
	})
}

func (s *Saver) remove(ctx context.Context, t *record.Table, keys [][]record.Value) error {
	for some := range slices.Chunk(keys, deletedRows) {
		if err := s.update(ctx, func(tx record.Tx) error {
			for _, key := range some {
				if err := tx.Delete(t, key...); err != nil {
					return err
				}
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// sweep deletes the chunks that the latest checkpoint does not use, and the chunk lists of all
// other checkpoints.
func (s *Saver) sweep(ctx context.Context) error {
	if err := s.deleteLoose(ctx); err != nil {
		return err
	}
	var stale [][]record.Value
	for after := []byte(nil); ; {
		page, err := s.scan(ctx, pagesTable, record.Range{Limit: record.RowsMax, After: after})
		if err != nil {
			return err
		}
		for _, row := range page.Rows {
			if row.Key[0].Uint() != s.last.number {
				stale = append(stale, row.Key)
			}
		}
		if after = page.Next; after == nil {
			return s.remove(ctx, pagesTable, stale)
		}
	}
}

// deleteLoose empties the checkpoint_loose table. Before deleting a row, it deletes the chunks that
// the row lists, unless the latest checkpoint uses them.
func (s *Saver) deleteLoose(ctx context.Context) error {
	for {
		page, err := s.scan(ctx, looseTable, record.Range{Limit: 1})
		if err != nil || len(page.Rows) == 0 {
			return err
		}
		sums, err := appendSums(nil, page.Rows[0])
		if err == nil {
			err = s.remove(ctx, chunksTable, chunkKeys(s.unused(page.Rows[0], sums)))
		}
		if err == nil {
			err = s.remove(ctx, looseTable, [][]record.Value{page.Rows[0].Key})
		}
		if err != nil {
			return err
		}
	}
}

// unused selects the chunks in a row of checkpoint_loose that the latest checkpoint does not use.
func (s *Saver) unused(row *record.Row, sums []sum) []sum {
	if !s.last.bySlot() {
		return slices.DeleteFunc(sums, func(k sum) bool { return s.has[k] })
	}
	completed, dropped := row.Key[0].Uint() == s.last.number, row.Key[1].Uint()&droppedBit != 0
	if completed == dropped {
		return sums // dropped by a checkpoint that completed, or added by one that did not
	}
	return nil
}

// scan reads a page of rows in a serializable transaction. If an abandoned checkpoint attempt
// writes concurrently, its write is either included in the page or fails.
func (s *Saver) scan(ctx context.Context, t *record.Table, r record.Range) (record.Page, error) {
	var page record.Page
	err := updateAs(ctx, s.Store, s.run, func(from record.Tx) (err error) {
		page, err = from.Scan(t, r)
		return err
	})
	return page, err
}
