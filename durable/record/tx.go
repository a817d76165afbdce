package record

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/record"
)

// tx is one transaction. Only the goroutine that runs its callback may use it.
type tx struct {
	record.Attempt
	scratch
	store  *Store
	shapes *shapes
	from   pebble.Reader    // source of reads: a snapshot in a View; see tx.reader for an Update
	batch  *pebble.Batch    // nil in a View
	rows   *pebble.Iterator // iterator for lookups by key; created on first use
}

// scratch holds the memory that successive updates reuse.
type scratch struct {
	key, value []byte // encoding buffers
	reads      readSet
	cached     cacheUse
}

// scratchBytesMax is the size of the largest scratch that is kept.
const scratchBytesMax = 1 << 20

// batchBytesKept is the largest write batch whose memory is reused. It is above Pebble's default,
// so that the chat archive's transactions fit.
const batchBytesKept = 4 << 20

func (s *scratch) bytes() int {
	return cap(s.key) + cap(s.value) + cap(s.reads.copies) + cap(s.cached.copies)
}

var _ record.Tx = (*tx)(nil)

// release closes the transaction's iterator and its snapshot or batch.
func (x *tx) release() error {
	_ = x.End(nil)
	from, batch := x.from, x.batch
	if x.from, x.batch = nil, nil; from == nil {
		return nil
	}
	if batch != nil {
		from = batch
	}
	return errors.Join(x.closeSeeker(), from.Close())
}

func (x *tx) closeSeeker() (err error) {
	if x.rows != nil {
		err, x.rows = x.rows.Close(), nil
	}
	return err
}

// reader returns the source for the transaction's reads. An Update reads the database directly,
// until it reads after writing. Its writes are then copied to an indexed Pebble batch,
// through which reads see the uncommitted writes.
func (x *tx) reader(s *shape) (pebble.Reader, error) {
	if x.batch == nil || x.batch.Empty() || x.batch.Indexed() {
		return x.from, nil
	}
	plain := x.batch
	x.batch = x.store.pebble.NewIndexedBatch()
	x.from = x.batch
	if err := errors.Join(x.closeSeeker(), x.batch.Apply(plain, nil), plain.Close()); err != nil {
		return nil, x.unreadable(s, err)
	}
	return x.from, nil
}

// seeker returns an iterator for point lookups that includes the transaction's own writes.
func (x *tx) seeker(s *shape) (*pebble.Iterator, error) {
	from, err := x.reader(s)
	if err != nil {
		return nil, err
	}
	if x.rows != nil {
		if x.batch != nil && x.batch.Indexed() {
			x.rows.SetOptions(&x.store.seeks) // lets the iterator see the batch's latest writes
		}
		return x.rows, nil
	}
	if x.rows, err = from.NewIter(&x.store.seeks); err != nil {
		return nil, x.unreadable(s, err)
	}
	return x.rows, nil
}

// shape checks that the transaction is usable and returns a table's storage layout.
func (x *tx) shape(t *record.Table) (*shape, error) {
	if err := x.Begin(); err != nil {
		return nil, err
	}
	s := x.shapes.of[t]
	if s == nil {
		return nil, x.Fail(record.Unopened(t))
	}
	return s, nil
}

// unreadable fails the transaction and the whole store with a read error.
func (x *tx) unreadable(s *shape, err error) error {
	return x.Fail(x.store.fail(fmt.Errorf("read the table %s: %w", s.Name, err)))
}

// corrupt fails the transaction and the whole store with a corruption error, unless a concurrent
// commit may be the cause of the inconsistency.
func (x *tx) corrupt(s *shape, key []byte, reason string) error {
	if err := x.validate(); err != nil {
		return err
	}
	return x.Fail(x.store.fail(disk.Corrupt(
		fmt.Sprintf("the row %x of the table %s", key, s.Name), reason)))
}

// Get implements record.Reader.
func (x *tx) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	s, err := x.shape(t)
	if err != nil {
		return nil, err
	}
	if err := t.CheckKey(key); err != nil {
		return nil, x.Fail(err)
	}
	x.key = s.appendRowKey(x.key[:0], key)
	return x.load(s, x.key)
}

// GetMany implements record.Reader.
func (x *tx) GetMany(t *record.Table, keys ...[]record.Value) ([]*record.Row, error) {
	s, err := x.shape(t)
	if err != nil {
		return nil, err
	}
	if err := t.CheckKeys(keys); err != nil {
		return nil, x.Fail(err)
	}
	if len(keys) == 0 {
		return nil, nil
	}
	return x.loadMany(s, keys)
}

// loadMany looks up the keys in sorted order with one iterator, which costs a third as much as
// separate Gets.
func (x *tx) loadMany(s *shape, keys [][]record.Value) ([]*record.Row, error) {
	type want struct {
		key []byte
		at  int
	}
	wants := make([]want, len(keys))
	x.key = x.key[:0]
	for i, key := range keys {
		from := len(x.key)
		x.key = s.appendRowKey(x.key, key)
		wants[i] = want{x.key[from:], i} // stays valid if x.key is reallocated
	}
	slices.SortFunc(wants, func(a, b want) int { return bytes.Compare(a.key, b.key) })
	rows := make([]*record.Row, len(keys))
	for _, w := range wants {
		var err error
		if rows[w.at], err = x.load(s, w.key); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// load returns the row that is stored under a key, or nil.
func (x *tx) load(s *shape, key []byte) (*record.Row, error) {
	if value := x.findCached(key); value != nil {
		if err := x.validate(); err != nil {
			return nil, err
		}
		return x.decode(s, key, value)
	}
	value, err := x.find(s, key)
	if err != nil || value == nil {
		return nil, err
	}
	if x.batch != nil {
		x.cached.miss(key, value)
	}
	return x.decode(s, key, value)
}

// findCached is like find for the row cache, which only Updates use.
func (x *tx) findCached(key []byte) []byte {
	if x.batch == nil {
		return nil
	}
	value := x.store.rowCache.get(&x.cached, key)
	if value != nil {
		x.reads.addKey(key)
	}
	return value
}

// find returns the value stored under a row key, or nil. The value is valid until the next call.
func (x *tx) find(s *shape, key []byte) (value []byte, err error) {
	it, err := x.seeker(s)
	if err != nil {
		return nil, err
	}
	if it.SeekPrefixGE(key) { // the prefix is the whole key, so Bloom filters apply
		value, err = it.ValueAndErr()
	}
	if err := errors.Join(err, it.Error()); err != nil {
		return nil, x.unreadable(s, err)
	}
	x.reads.addKey(key)
	return value, x.validate()
}

// decode decodes a stored row. A corrupt row fails the whole store.
func (x *tx) decode(s *shape, key, value []byte) (*record.Row, error) {
	row, reason := s.decodeRow(key, value)
	if reason != "" {
		return nil, x.corrupt(s, key, reason)
	}
	return row, nil
}

// Put implements record.Tx.
func (x *tx) Put(t *record.Table, r *record.Row) error {
	s, err := x.shape(t)
	if err != nil {
		return err
	}
	return x.put(s, t, r, false)
}

// put implements Put. If isNew is set, the row does not exist yet, so no cache entry needs
// invalidating, and the caller writes its index entries.
func (x *tx) put(s *shape, t *record.Table, r *record.Row, isNew bool) (err error) {
	if err := x.CheckPut(t, r); err != nil {
		return err
	}
	if err := s.checkWrite(r); err != nil {
		return x.Fail(err)
	}
	x.key = s.appendRowKey(x.key[:0], r.Key)
	var old *record.Row
	switch {
	case s.kept == 0, isNew:
	case len(s.Columns) > 0:
		if old, err = x.load(s, x.key); err != nil {
			return err
		}
	// A table with only key columns needs no read, because a row's index entries never change. A
	// cached row has them already, and writing them again for any other row does no harm.
	case x.findCached(x.key) != nil:
		old = r
	}
	if !isNew {
		x.cached.hide(x.key)
	}
	x.value = appendValue(x.value[:0], x.key, r, s.written)
	if err := x.batch.Set(x.key, x.value, nil); err != nil {
		return x.Fail(fmt.Errorf("put into the table %s: %w", t.Name, err))
	}
	if isNew {
		return nil
	}
	return x.reindex(s, old, r)
}

// Delete implements record.Tx.
func (x *tx) Delete(t *record.Table, key ...record.Value) error {
	s, err := x.shape(t)
	if err != nil {
		return err
	}
	if err := x.CheckDelete(t, key); err != nil {
		return err
	}
	if err := s.checkWrite(nil); err != nil {
		return x.Fail(err)
	}
	x.key = s.appendRowKey(x.key[:0], key)
	var old *record.Row
	if s.kept > 0 {
		if old, err = x.load(s, x.key); err != nil || old == nil {
			return err
		}
	}
	x.cached.hide(x.key)
	if err := x.batch.Delete(x.key, nil); err != nil {
		return x.Fail(fmt.Errorf("delete from the table %s: %w", t.Name, err))
	}
	return x.reindex(s, old, nil)
}

// reindex replaces the index entries of the old row with the entries of r. The old row is nil for
// an insert, and r is nil for a delete.
func (x *tx) reindex(s *shape, old, r *record.Row) error {
	for i := range s.kept {
		x.key, x.value = x.key[:0], x.value[:0]
		if old != nil {
			x.key = s.appendIndexKey(x.key, i, old)
		}
		if r != nil {
			x.value = s.appendIndexKey(x.value, i, r)
		}
		if bytes.Equal(x.key, x.value) {
			continue
		}
		var err error
		if old != nil {
			err = x.deleteEntry(s, i, x.key)
		}
		if r != nil {
			err = errors.Join(err, x.batch.Set(x.value, nil, nil))
		}
		if err != nil {
			return x.Fail(fmt.Errorf("index the table %s: %w", s.Name, err))
		}
	}
	return nil
}
