package record

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// Pebble's compactions cost time per key, and they rewrite an index many times because its new keys
// are scattered. A bulk table whose key ends in a number therefore has a coarse index. A block is
// the 256 rows whose keys differ only in their last byte, and Add writes one block entry for all
// rows of a block that have the same indexed values: for example, one for a sender's messages among
// 256 of a chat room. Later transactions repeat that key, which Pebble's next flush merges.
//
// Reads pay instead: they find the rows of a block entry by scanning its block. Put still writes an
// entry per row, so a row may be covered twice.

const blockRows = 256

// blockValue is the value of a block entry. The entry of a single row has no value.
var blockValue = []byte{1}

// endsInNumber reports whether a table's rows form blocks.
func endsInNumber(t *record.Table) bool { return t.Key[len(t.Key)-1].Type == record.TypeUint }

// blockOf returns the key of the block entry that covers a row's index entry.
func blockOf(entry []byte) []byte { return entry[: len(entry)-1 : len(entry)-1] }

// setEntries writes the sorted index entries of new rows.
func (x *tx) setEntries(s *shape, entries [][]byte) (err error) {
	var value []byte
	if s.Bulk && s.coarse {
		for i := range entries {
			entries[i] = blockOf(entries[i])
		}
		entries, value = slices.CompactFunc(entries, bytes.Equal), blockValue
	}
	for i := 0; i < len(entries) && err == nil; i++ {
		err = x.batch.Set(entries[i], value, nil)
	}
	return err
}

// expand returns the index entries of the rows that a block entry covers, up to a limit.
func (x *tx) expand(s *shape, index int, block []byte, limit int) (entries [][]byte, _ error) {
	_, key, err := record.DecodeTuple(block[indexHeadBytes:], s.columns[index], nil)
	if err != nil {
		return nil, x.corrupt(s, block, err.Error())
	}
	from, err := x.reader(s)
	if err != nil {
		return nil, err
	}
	var o pebble.IterOptions
	o.LowerBound = append(s.appendHead(nil, record.ByKey), key...)
	o.UpperBound = record.Successor(bytes.Clone(o.LowerBound))
	x.reads.addRange(o.LowerBound, o.UpperBound)
	it, err := from.NewIter(&o)
	if err != nil {
		return nil, x.unreadable(s, err)
	}
	var entry []byte
	it.Last() // backwards, because a caller that removes rows in order has not reached the last one
	err = x.scanRows(s, it, it.Prev, func(r *record.Row) bool {
		if entry = s.appendIndexKey(entry[:0], index, r); bytes.Equal(blockOf(entry), block) {
			entries = append(entries, bytes.Clone(entry))
		}
		return len(entries) < limit
	})
	if failed := errors.Join(it.Error(), it.Close()); failed != nil && err == nil {
		err = x.unreadable(s, failed)
	}
	return entries, err
}

// deleteEntry removes the index entry of a row that has been replaced or deleted. It also removes
// the block entry if that covers no other row, because its key may name a deleted user.
func (x *tx) deleteEntry(s *shape, index int, entry []byte) error {
	if err := x.batch.Delete(entry, nil); err != nil || !s.coarse {
		return err
	}
	from, err := x.reader(s)
	if err != nil {
		return err
	}
	x.reads.addKey(blockOf(entry))
	if has, err := hasKey(from, blockOf(entry)); err != nil {
		return x.unreadable(s, err)
	} else if !has {
		return nil
	}
	if others, err := x.expand(s, index, blockOf(entry), 1); err != nil || len(others) > 0 {
		return err
	}
	return x.batch.Delete(blockOf(entry), nil)
}

func hasKey(from pebble.Reader, key []byte) (bool, error) {
	_, err := readValue(from, key)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// blockStart returns the key from which to scan a coarse index, given the scan's lower bound. If
// the bound is inside a block, the block's entry comes before it.
func (s *shape) blockStart(b record.Bounds, low []byte) []byte {
	if _, rest, err := record.DecodeTuple(b.Low, s.Position(b.Index), nil); err == nil {
		return blockOf(low[:len(low)-len(rest)])
	}
	return low
}

// scanCoarse is like scanIndex for the entries of a coarse index, from the iterator's position on.
func (x *tx) scanCoarse(
	s *shape, it *pebble.Iterator, r *record.Range, b record.Bounds, add func(*record.Row) bool,
) error {
	low, high := s.bounds(b)
	step, order := it.Next, bytes.Compare
	if r.Backward {
		step, order = it.Prev, func(a, b []byte) int { return bytes.Compare(b, a) }
	}
	var entries [][]byte
	for ok := it.Valid(); ok && len(entries) <= r.Limit; {
		block, found := bytes.Clone(blockAt(it)), [][]byte(nil)
		for ; ok && bytes.Equal(blockAt(it), block); ok = step() {
			if len(it.Key()) > len(block) {
				found = append(found, bytes.Clone(it.Key()))
				continue
			}
			covered, err := x.expand(s, b.Index, block, blockRows)
			if err != nil {
				return err
			} else if len(covered) == 0 {
				return x.corrupt(s, block, "the index refers to missing rows")
			}
			found = append(found, covered...)
		}
		slices.SortFunc(found, order)
		for _, entry := range slices.CompactFunc(found, bytes.Equal) {
			if bytes.Compare(low, entry) <= 0 && bytes.Compare(entry, high) < 0 {
				entries = append(entries, entry)
			}
		}
	}
	return x.scanIndex(s, b.Index, entries[:min(len(entries), r.Limit+1)], add)
}

// blockAt returns the block of the index entry at the iterator.
func blockAt(it *pebble.Iterator) []byte {
	if value := it.LazyValue(); value.Len() > 0 {
		return it.Key()
	}
	return blockOf(it.Key())
}
