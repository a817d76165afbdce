package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/thronggrid/throng/durable/backup"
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
	// Pause throttles the Saver. It is called with the number of bytes read or written, and an
	// error aborts the checkpoint.
	Pause func(ctx context.Context, bytes int) error

	run   grid.ID
	last  *last
	has   map[sum]bool // hashes of the last checkpoint's chunks, or nil if not loaded
	batch []*record.Row
	size  int
	next  uint64 // counter for the row keys of the checkpoint_loose table
}

// Saved holds the statistics of a completed checkpoint.
type Saved struct {
	Number      uint64
	Chunks, New int // total and newly written chunks; counted only in the shard format
	Repaired    int // slots that were damaged in the previous checkpoint
	Stats
}

// errOtherWriter aborts a checkpoint because the database has a different writer ID.
var errOtherWriter = errors.New("another node has taken over writing checkpoints, or the " +
	"database has lost recent transactions")

// Save writes source as a new checkpoint in the shard format. After storing each shard, it clears
// the shard's Encode function, so that the shard's memory can be freed.
func (s *Saver) Save(ctx context.Context, source *backup.Source) (out Saved, err error) {
	if err := s.begin(ctx); err != nil {
		return out, err
	}
	defer func() {
		if err != nil {
			s.has = nil // make the next Save reload the chunk hashes and delete unused chunks
		}
	}()
	if s.last.bySlot() {
		return out, fmt.Errorf("the last checkpoint is from feature level %d, which this node has "+
			"not reached", s.last.level)
	}
	next := &last{number: s.last.number + 1, made: source.Made, node: source.Node}
	out.Number = next.number
	fresh := map[sum]bool{} // chunks of the new checkpoint
	for i := range source.Shards {
		info, err := s.saveShard(ctx, &source.Shards[i], i, fresh, &out)
		if err != nil {
			return out, fmt.Errorf("shard %d: %w", i, err)
		}
		next.shards = append(next.shards, info)
		source.Shards[i].Encode = nil
	}
	if err := s.markUnused(ctx, fresh); err != nil {
		return out, err
	}
	if err := s.commit(ctx, *next, func(record.Tx) error { return nil }); err != nil {
		return out, err
	}
	s.has, out.Encoded = fresh, out.Bytes
	if s.sweep(ctx) != nil {
		s.has = nil // the next Save retries the cleanup
	}
	return out, nil
}

// markUnused records the chunks that the new checkpoint no longer needs, so that they are deleted
// later.
func (s *Saver) markUnused(ctx context.Context, fresh map[sum]bool) error {
	var gone []sum
	for k := range s.has {
		if !fresh[k] {
			gone = append(gone, k)
		}
	}
	for some := range slices.Chunk(gone, pageSums) {
		err := s.update(ctx, func(tx record.Tx) error { return s.putLoose(tx, some) })
		if err != nil {
			return err
		}
	}
	return nil
}

// putLoose adds chunk hashes to the checkpoint_loose table. A later cleanup deletes the listed
// chunks that no checkpoint uses.
func (s *Saver) putLoose(tx record.Tx, sums []sum) error {
	s.next++
	return tx.Put(looseTable, &record.Row{Doc: wrap(joinSums(sums)), Key: []record.Value{
		record.Uint(s.last.number + 1), record.Uint(s.next)}})
}

// begin registers s in the database as the only checkpoint writer. It also deletes the leftovers of
// unfinished checkpoints.
func (s *Saver) begin(ctx context.Context) (err error) {
	s.batch, s.size, s.next = nil, 0, 0
	if s.has != nil { // the cached chunk hashes are valid unless another writer took over
		err := s.update(ctx, func(record.Tx) error { return nil })
		if !errors.Is(err, errOtherWriter) {
			return err
		}
		s.has = nil
	}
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
	has := map[sum]bool{}
	for i := range s.last.shards {
		sums, err := s.last.sums(ctx, s.Store, i)
		if err != nil {
			return err
		}
		for _, k := range sums {
			has[k] = true
		}
	}
	s.has = has
	if err := s.sweep(ctx); err != nil {
		s.has = nil
		return err
	}
	return nil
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

func (s *Saver) saveShard(
	ctx context.Context, x *backup.Shard, number int, fresh map[sum]bool, out *Saved,
) (info shardInfo, err error) {
	info = shardInfo{term: x.Term, index: x.Index}
	var sums []sum
	r, w := io.Pipe()
	digest := make(chan uint64, 1)
	go func() {
		d, err := x.Encode(w)
		digest <- d
		_ = w.CloseWithError(err)
	}()
	err = cut(r, func(chunk []byte) error {
		k := sumOf(chunk)
		sums = append(sums, k)
		info.bytes += uint64(len(chunk))
		out.Chunks, out.Bytes = out.Chunks+1, out.Bytes+int64(len(chunk))
		known := fresh[k] || s.has[k]
		fresh[k] = true
		if known {
			return s.Pause(ctx, len(chunk))
		}
		out.New, out.Stored = out.New+1, out.Stored+int64(len(chunk))
		if err := s.add(ctx, k, chunk); err != nil {
			return err
		}
		return s.Pause(ctx, 2*len(chunk))
	})
	_ = r.CloseWithError(err)
	info.digest = <-digest
	if err == nil {
		err = s.flush(ctx)
	}
	info.chunks, info.pages = uint64(len(sums)), uint64(len(sums)+pageSums-1)/pageSums
	for page := uint64(0); page < info.pages && err == nil; page++ {
		part := sums[page*pageSums : min(uint64(len(sums)), (page+1)*pageSums)]
		err = s.update(ctx, func(tx record.Tx) error {
			return tx.Put(pagesTable, &record.Row{Doc: wrap(joinSums(part)), Key: []record.Value{
				record.Uint(s.last.number + 1), record.Uint(uint64(number)), record.Uint(page)}})
		})
	}
	return info, err
}

// add buffers a chunk, and stores the buffered chunks once there are enough for a transaction.
func (s *Saver) add(ctx context.Context, k sum, chunk []byte) error {
	s.batch = append(s.batch,
		&record.Row{Key: []record.Value{record.UUID(k)}, Doc: wrap(chunk)})
	s.size += len(chunk)
	if len(s.batch) < batchChunks && s.size < batchBytes {
		return nil
	}
	return s.flush(ctx)
}

// flush stores the buffered chunks in one transaction.
func (s *Saver) flush(ctx context.Context) error {
	if len(s.batch) == 0 {
		return nil
	}
	var sums []sum
	for _, r := range s.batch {
		sums = append(sums, r.Key[0].UUID())
	}
	err := s.update(ctx, func(tx record.Tx) error {
		for _, r := range s.batch {
			if err := tx.Put(chunksTable, r); err != nil {
				return err
			}
		}
		return s.putLoose(tx, sums)
	})
	s.batch, s.size = nil, 0
	return err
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
