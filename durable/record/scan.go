package record

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// Scan implements record.Reader.
func (x *tx) Scan(t *record.Table, r record.Range) (page record.Page, err error) {
	s, err := x.shape(t)
	if err != nil {
		return page, err
	}
	b, err := r.Bounds(t)
	if err != nil {
		return page, x.Fail(err)
	}
	if err := s.checkIndex(b.Index); err != nil {
		return page, x.Fail(err)
	}
	if b.Empty() {
		return page, nil
	}
	var o pebble.IterOptions
	o.LowerBound, o.UpperBound = s.bounds(b)
	if s.coarse && b.Index != record.ByKey {
		o.LowerBound = s.blockStart(b, o.LowerBound)
	}
	x.reads.addRange(o.LowerBound, o.UpperBound)
	from, err := x.reader(s)
	if err != nil {
		return page, err
	}
	it, err := from.NewIter(&o)
	if err != nil {
		return page, x.unreadable(s, err)
	}
	first, step := it.First, it.Next
	if r.Backward {
		first, step = it.Last, it.Prev
	}
	size := 0
	add := func(row *record.Row) bool {
		size += row.Bytes()
		if n := len(page.Rows); n == r.Limit || n > 0 && size > record.PageBytesMax {
			page.Next = t.AppendPosition(nil, b.Index, page.Rows[n-1])
			return false
		}
		page.Rows = append(page.Rows, row)
		return true
	}
	first()
	if b.Index == record.ByKey {
		err = x.scanRows(s, it, step, add)
	} else if s.coarse {
		err = x.scanCoarse(s, it, &r, b, add)
	} else {
		err = x.scanIndex(s, b.Index, copyKeys(it, step, r.Limit+1), add)
	}
	if failed := errors.Join(it.Error(), it.Close()); failed != nil && err == nil {
		err = x.unreadable(s, failed)
	}
	if err == nil {
		err = x.validate()
	}
	if err != nil {
		return record.Page{}, err
	}
	return page, nil
}

// scanRows passes rows to add, from the iterator's position on, until add returns false.
func (x *tx) scanRows(
	s *shape, it *pebble.Iterator, step func() bool, add func(*record.Row) bool,
) error {
	for ; it.Valid(); step() {
		value, err := it.ValueAndErr()
		if err != nil {
			return x.unreadable(s, err)
		}
		if row, err := x.decode(s, it.Key(), value); err != nil || !add(row) {
			return err
		}
	}
	return nil
}

// copyKeys returns up to limit keys, from the iterator's position on.
func copyKeys(it *pebble.Iterator, step func() bool, limit int) (keys [][]byte) {
	for ok := it.Valid(); ok; ok = len(keys) < limit && step() {
		keys = append(keys, bytes.Clone(it.Key()))
	}
	return keys
}

// scanIndex passes the rows of index entries to add, until add returns false.
//
// It loads up to a page of rows in key order first. The rows of a list are usually adjacent, so
// Pebble then steps from one to the next instead of searching for each.
func (x *tx) scanIndex(
	s *shape, index int, entries [][]byte, add func(*record.Row) bool,
) (err error) {
	n := len(entries)
	keys, order, rows := make([][]byte, n), make([]int, n), make([]*record.Row, n)
	var values [record.ColumnsMax]record.Value
	for i, entry := range entries {
		order[i] = i
		_, keys[i], err = record.DecodeTuple(entry[indexHeadBytes:], s.columns[index], values[:0])
		if err != nil {
			return x.corrupt(s, entry, err.Error())
		}
	}
	slices.SortFunc(order, func(a, b int) int { return bytes.Compare(keys[a], keys[b]) })
	for size := 0; len(order) > 0 && size <= record.PageBytesMax; order = order[1:] {
		i := order[0]
		if rows[i], err = x.loadIndexed(s, index, entries[i], keys[i]); err != nil {
			return err
		}
		size += rows[i].Bytes()
	}
	for i, row := range rows {
		if row == nil {
			row, err = x.loadIndexed(s, index, entries[i], keys[i])
		}
		if err != nil || !add(row) {
			break
		}
	}
	return err
}

// loadIndexed returns the row that an index entry refers to. The key is the end of the entry.
func (x *tx) loadIndexed(s *shape, index int, entry, key []byte) (*record.Row, error) {
	x.key = append(s.appendHead(x.key[:0], record.ByKey), key...)
	row, err := x.load(s, x.key)
	if err != nil {
		return nil, err
	}
	if row != nil {
		x.value = s.appendIndexKey(x.value[:0], index, row)
	}
	if row == nil || !bytes.Equal(x.value, entry) {
		return nil, x.corrupt(s, entry, "the index refers to a missing row")
	}
	return row, nil
}
