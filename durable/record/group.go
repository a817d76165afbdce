package record

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// Pebble's flushes and compactions cost time per key, and they rewrite an index many times because
// its new keys are scattered. Add therefore stores index entries that differ only in their last
// byte, such as a sender's messages in one room, as a group: the key is the lowest entry, and the
// value lists the last bytes of the others in ascending order. A plain entry is a group of one.
// Groups with the same stem may interleave, but each entry is in only one.

// groupLevel is the feature level from which groups are written.
const groupLevel = 4

// stem returns an index entry without its last byte.
func stem(entry []byte) []byte { return entry[: len(entry)-1 : len(entry)-1] }

// setEntries writes sorted index entries that do not exist yet.
func (x *tx) setEntries(s *shape, entries [][]byte) error {
	// An index build would overwrite a group with its lowest entry.
	groups := s.Bulk && s.grouped && s.built == s.kept && x.store.level.Load() >= groupLevel
	for len(entries) > 0 {
		key := entries[0]
		x.value, entries = x.value[:0], entries[1:]
		for groups && len(entries) > 0 && bytes.Equal(stem(entries[0]), stem(key)) {
			x.value, entries = append(x.value, entries[0][len(key)-1]), entries[1:]
		}
		if err := x.batch.Set(key, x.value, nil); err != nil {
			return err
		}
	}
	return nil
}

// appendGroup appends the last bytes of the entries in the group at the iterator.
func appendGroup(lasts []byte, it *pebble.Iterator) []byte {
	key := it.Key()
	others, _ := it.ValueAndErr() // it.Error reports a failure too
	return append(append(lasts, key[len(key)-1]), others...)
}

// deleteEntry removes an index entry, and keeps the rest of its group.
func (x *tx) deleteEntry(s *shape, entry []byte) error {
	if !s.grouped {
		return x.batch.Delete(entry, nil)
	}
	from, err := x.reader(s)
	if err != nil {
		return err
	}
	it, err := from.NewIter(&pebble.IterOptions{
		LowerBound: stem(entry), UpperBound: append(slices.Clip(entry), 0)})
	if err != nil {
		return x.unreadable(s, err)
	}
	for ok := it.Last(); ok; ok = it.Prev() {
		lasts := appendGroup(nil, it)
		if i := bytes.IndexByte(lasts, entry[len(entry)-1]); i >= 0 && len(it.Key()) == len(entry) {
			err = x.batch.Delete(it.Key(), nil)
			if lasts = slices.Delete(lasts, i, i+1); len(lasts) > 0 {
				err = errors.Join(err, x.batch.Set(append(stem(entry), lasts[0]), lasts[1:], nil))
			}
			break
		}
	}
	if failed := errors.Join(it.Error(), it.Close()); failed != nil {
		return x.unreadable(s, failed)
	}
	return err
}

// groupStart returns the key from which to iterate, given a scan's lower bound. If the bound is at
// an entry, groups with lower keys may hold entries in the range.
func (s *shape) groupStart(b record.Bounds, low []byte) []byte {
	if _, rest, err := record.DecodeTuple(b.Low, s.Position(b.Index), nil); err == nil {
		return stem(low[:len(low)-len(rest)])
	}
	return low
}

// copyGroups is copyKeys for an index that may have groups. It returns up to one entry more than
// r.Limit, from the range [low, high).
func copyGroups(
	it *pebble.Iterator, step func() bool, r *record.Range, low, high []byte,
) (entries [][]byte) {
	var lasts []byte
	for ok := it.Valid(); ok && len(entries) <= r.Limit; {
		shared := slices.Clip(bytes.Clone(stem(it.Key())))
		for lasts = lasts[:0]; ok && bytes.Equal(stem(it.Key()), shared); ok = step() {
			lasts = appendGroup(lasts, it)
		}
		if slices.Sort(lasts); r.Backward {
			slices.Reverse(lasts)
		}
		for _, last := range lasts {
			entry := append(shared, last)
			if bytes.Compare(low, entry) <= 0 && bytes.Compare(entry, high) < 0 {
				entries = append(entries, entry)
			}
		}
	}
	return entries[:min(len(entries), r.Limit+1)]
}
