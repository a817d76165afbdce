package sql

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid/record"
)

// Get implements record.Reader.
func (x *tx) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	rows, err := x.GetMany(t, key)
	if err != nil {
		return nil, err
	}
	return rows[0], nil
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
	out := make([]*record.Row, len(keys))
	var ask [][]record.Value
	var places []int // result index of each key that must be queried
	var kept *shape  // the table, if its buffered writes must be sent before the query
	for i, key := range keys {
		row, known := x.find(s, key)
		if out[i] = row; !known {
			if x.written(s, key) != nil {
				// The key has a buffered Add, which takes effect only if the row does not exist.
				// Send the buffered writes and let the database answer.
				kept = s
				x.forgetRanges(s)
			}
			x.useRow(s, key, false)
			ask, places = append(ask, key), append(places, i)
		}
	}
	if len(ask) == 0 {
		return out, nil
	}
	q := s.getMany(ask, func(r *record.Row, n int64) { out[places[n-1]] = r })
	if x.locksRows(s) {
		q.text += s.forUpdate()
	}
	if err := x.ask(kept, q); err != nil {
		return nil, err
	}
	return out, nil
}

// getMany returns the query for the given keys. The callback receives each row with the 1-based
// index of its key.
func (s *shape) getMany(keys [][]record.Value, take func(r *record.Row, n int64)) *query {
	q := &query{into: newTarget(s, s.columns[len(s.Key):]), more: s.readsAgain(keys)}
	if len(keys) == 1 {
		q.text, q.args = s.get, arguments(keys[0])
	} else {
		q.text, q.args = s.many, lists(s.Key, keys)
	}
	q.each = func(r *record.Row, n int64) {
		r.Key = cloned(keys[n-1])
		take(r, n)
	}
	return q
}

// readsAgain returns a flag that predicts whether a read-only transaction will make another read
// after looking up these keys. Each table has one flag for single-key lookups and one for multi-key
// lookups.
func (s *shape) readsAgain(keys [][]record.Value) *atomic.Bool {
	if len(keys) == 1 {
		return &s.more.get
	}
	return &s.more.many
}

// find looks up a key in the transaction's buffered writes and prefetched rows. It returns false if
// the database must be queried.
func (x *tx) find(s *shape, key []record.Value) (row *record.Row, known bool) {
	kept := x.own(s)
	if len(kept) == 0 && len(x.early[s]) == 0 {
		return nil, false
	}
	x.scratch = record.AppendTuple(x.scratch[:0], key...)
	if w := kept[string(x.scratch)]; w != nil {
		if w.adds {
			return nil, false
		}
		if w.row != nil {
			row = w.row.Clone()
		}
		return row, true
	}
	if e := x.early[s][string(x.scratch)]; e != nil && !e.left {
		return e.row, true
	}
	return nil, false
}

// cloned returns a deep copy of a key.
func cloned(key []record.Value) []record.Value { return (&record.Row{Key: key}).Clone().Key }
