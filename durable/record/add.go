package record

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// runMin is the minimum number of consecutive keys that are checked with one range lookup. For
// fewer keys, separate lookups are cheaper, because a range lookup cannot use Bloom filters and
// reads a block at every LSM level.
const runMin = 8

var _ record.Adder = (*tx)(nil)

// Add implements record.Adder. For rows with consecutive keys, such as a room's messages, a single
// range lookup checks whether any of them already exist.
func (x *tx) Add(t *record.Table, rows ...*record.Row) error {
	s, err := x.shape(t)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := t.CheckKey(r.Key); err != nil {
			return x.Fail(err)
		}
	}
	// Pebble inserts sorted keys faster. If a key occurs twice, the first row is kept.
	order := func(a, b *record.Row) int {
		return slices.CompareFunc(a.Key, b.Key, record.Value.Compare)
	}
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, order)
	rows = slices.CompactFunc(rows, func(a, b *record.Row) bool { return order(a, b) == 0 })

	// Do all lookups before any write. A read after a write forces tx.reader to copy the pending
	// writes into an indexed Pebble batch, which supports reads.
	var absent [][]*record.Row
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && follows(rows[n-1].Key, rows[n].Key) {
			n++
		}
		if absent, err = x.appendAbsent(absent, s, rows[:n]); err != nil {
			return err
		}
		rows = rows[n:]
	}
	for _, run := range absent {
		before := x.batch.Len()
		for _, r := range run {
			if err := x.put(s, t, r, true); err != nil {
				return err
			}
		}
		if key := run[0].Key; len(run) >= runMin {
			x.key = s.appendRowKey(x.key[:0], key[:len(key)-1])
			x.store.appends.add(x.key, x.batch.Len()-before)
		}
	}
	return x.indexNew(s, slices.Concat(absent...))
}

// indexNew writes the index entries of new rows, in key order.
func (x *tx) indexNew(s *shape, rows []*record.Row) error {
	keys := make([][]byte, 0, s.kept*len(rows))
	x.key = x.key[:0]
	for i := range s.kept {
		for _, r := range rows {
			from := len(x.key)
			x.key = s.appendIndexKey(x.key, i, r)
			keys = append(keys, x.key[from:]) // stays valid if x.key is reallocated
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	if err := x.setEntries(s, keys); err != nil {
		return x.Fail(fmt.Errorf("index the table %s: %w", s.Name, err))
	}
	return nil
}

// follows reports whether key b is greater than a and differs only in the last column.
func follows(a, b []record.Value) bool {
	last := len(a) - 1
	return a[last].Compare(b[last]) < 0 && slices.EqualFunc(a[:last], b[:last],
		func(a, b record.Value) bool { return a.Compare(b) == 0 })
}

// appendAbsent finds the rows that are not stored yet and appends them to the absent list. The rows
// must have consecutive keys.
func (x *tx) appendAbsent(
	absent [][]*record.Row, s *shape, run []*record.Row,
) ([][]*record.Row, error) {
	if len(run) >= runMin {
		if vacant, err := x.isVacant(s, run[0].Key, run[len(run)-1].Key); vacant || err != nil {
			return append(absent, run), err
		}
	}
	for i, r := range run {
		x.key = s.appendRowKey(x.key[:0], r.Key)
		if stored, err := x.find(s, x.key); err != nil {
			return nil, err
		} else if stored == nil {
			absent = append(absent, run[i:i+1])
		}
	}
	return absent, nil
}

// isVacant reports whether the inclusive key range contains no row.
func (x *tx) isVacant(s *shape, first, last []record.Value) (bool, error) {
	it, err := x.seeker(s)
	if err != nil {
		return false, err
	}
	from := s.appendRowKey(nil, first)
	end := append(s.appendRowKey(nil, last), 0)
	x.reads.addRange(from, end)
	some := it.SeekGEWithLimit(from, end) == pebble.IterValid && bytes.Compare(it.Key(), end) < 0
	if err := it.Error(); err != nil {
		return false, x.unreadable(s, err)
	}
	return !some, nil
}
