package sql

import (
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/record"
)

// writes holds a table's buffered writes by encoded key. A write whose row is nil deletes the key.
type writes map[string]*write

type write struct {
	key  []record.Value
	row  *record.Row
	adds bool // insert only if absent
}

var _ record.Adder = (*tx)(nil)

// Put implements record.Tx.
func (x *tx) Put(t *record.Table, r *record.Row) error {
	s, err := x.mayPut(t, r)
	if err != nil {
		return err
	}
	r = r.Clone()
	x.keep(s, &write{key: r.Key, row: r})
	return nil
}

// Add implements record.Adder. It inserts rows without first querying whether they exist.
func (x *tx) Add(t *record.Table, rows ...*record.Row) error {
	s, err := x.mayPut(t, rows...)
	if err != nil {
		return err
	}
	switch {
	case len(rows) == 0:
	case len(x.kept[s]) > 0:
		x.addEach(s, rows)
	default:
		if x.added == nil {
			x.added = map[*shape][]*record.Row{}
		}
		x.added[s] = append(x.added[s], rows...)
	}
	return nil
}

// addEach buffers each row as an insert-if-absent, indexed by its key.
func (x *tx) addEach(s *shape, rows []*record.Row) {
	for _, r := range rows {
		was := x.written(s, r.Key)
		if was == nil || was.row == nil { // skip rows that this transaction has already written
			x.keep(s, &write{r.Key, r, was == nil})
		}
	}
}

// own returns a table's buffered writes by key. Rows passed to Add are buffered in a separate list,
// which own merges in first.
func (x *tx) own(s *shape) writes {
	if rows := x.added[s]; rows != nil {
		delete(x.added, s)
		x.addEach(s, rows)
	}
	return x.kept[s]
}

// mayPut validates rows for writing and returns the table's layout.
func (x *tx) mayPut(t *record.Table, rows ...*record.Row) (*shape, error) {
	s, err := x.shape(t)
	if err != nil {
		return nil, err
	}
	for _, r := range rows {
		if err := x.CheckPut(t, r); err != nil {
			return nil, err
		}
		if err := t.CheckVersion(s.version, r); err != nil {
			return nil, x.Fail(err)
		}
		x.useWritten(s, r.Key)
	}
	return s, nil
}

// written returns the buffered write for a key, or nil.
func (x *tx) written(s *shape, key []record.Value) *write {
	kept := x.own(s)
	if len(kept) == 0 {
		return nil
	}
	x.scratch = record.AppendTuple(x.scratch[:0], key...)
	return kept[string(x.scratch)]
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
	x.useWritten(s, key)
	x.keep(s, &write{key: cloned(key)})
	return nil
}

func (x *tx) keep(s *shape, w *write) {
	if x.kept == nil {
		x.kept = map[*shape]writes{}
	}
	if x.own(s) == nil {
		x.kept[s] = writes{}
	}
	x.scratch = record.AppendTuple(x.scratch[:0], w.key...)
	x.kept[s][string(x.scratch)] = w
}

// flush queues the statements for a table's buffered writes.
func (x *tx) flush(b *pgx.Batch, s *shape) {
	x.wrote = x.wrote || len(x.kept[s])+len(x.added[s]) > 0
	var rows, added []*record.Row
	var gone [][]record.Value
	// Write in key order, so that concurrent transactions lock rows in the same order and do not
	// deadlock.
	for _, key := range slices.Sorted(maps.Keys(x.kept[s])) {
		w := x.kept[s][key]
		switch {
		case w.row == nil:
			gone = append(gone, w.key)
		case w.adds:
			added = append(added, w.row)
		default:
			rows = append(rows, w.row)
		}
	}
	if all := x.added[s]; len(all) > 0 {
		slices.SortFunc(all, func(a, b *record.Row) int {
			return slices.CompareFunc(a.Key, b.Key, record.Value.Compare)
		})
		s.queue(b, s.add, all)
	}
	delete(x.kept, s)
	delete(x.added, s)
	for some := range slices.Chunk(gone, statementBytes/record.KeyBytesMax) {
		b.Queue(s.remove, lists(s.Key, some)...)
	}
	s.queue(b, s.put, rows)
	s.queue(b, s.add, added)
}

// statementBytes is the size of the encoded rows after which a statement ends. With one more row of
// jsonBytesMax, it stays below CockroachDB's limit of 16 MiB for a message.
const statementBytes = 4 << 20

// queue queues a statement that writes rows, as many times as their size requires.
func (s *shape) queue(b *pgx.Batch, statement string, rows []*record.Row) {
	const cellBytes = 12 // an array element's length, and a number
	texts, raws := make([][]byte, len(rows)), make([][]byte, len(rows))
	from, size := 0, 0
	for i, r := range rows {
		texts[i], raws[i] = document(r.Doc)
		size += r.Bytes() + max(0, len(texts[i])-len(r.Doc)) + cellBytes*(len(s.columns)+1)
		if to := i + 1; size >= statementBytes || to == len(rows) {
			b.Queue(statement, append(s.lists(rows[from:to]), texts[from:to], raws[from:to])...)
			from, size = to, 0
		}
	}
}

// keepPrefetched updates a table's prefetched rows, before its buffered writes are sent.
func (x *tx) keepPrefetched(s *shape) {
	for key, e := range x.early[s] {
		if w := x.own(s)[key]; w != nil {
			e.row, e.left = w.row, w.adds
		}
	}
}

// forgetRanges drops a table's fetched ranges if its buffered writes are about to be sent.
func (x *tx) forgetRanges(s *shape) {
	if len(x.kept[s])+len(x.added[s]) > 0 {
		delete(x.ranges, s)
	}
}
