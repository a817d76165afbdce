package sql

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// early holds the result of prefetching one row.
type early struct {
	key  []record.Value
	row  *record.Row // nil if the row does not exist
	left bool        // the row was too large to prefetch
}

// span identifies a range, whatever its limit.
type span struct {
	index     int
	low, high string
	backward  bool
	loose     bool
}

func spanOf(r *record.Range, b *record.Bounds) span {
	return span{b.Index, pack.View(b.Low), pack.View(b.High), r.Backward, r.Loose}
}

// scanAhead is the least number of rows that a write transaction reads from a range. A batch of
// writes that each delete the range's first row then needs few round trips.
const scanAhead = 32

var _ record.Prefetcher = (*tx)(nil)

// Prefetch implements record.Prefetcher. It skips large rows.
func (x *tx) Prefetch(p *record.Plan) error {
	type lookups struct {
		*shape
		lock bool
	}
	wanted, rows := map[lookups][]*early{}, p.Rows
	if x.store.pool.cockroach.Load() { // lock in one order, to avoid deadlocks
		rows = slices.SortedStableFunc(slices.Values(rows), func(a, b record.PlannedRow) int {
			if a.Table != b.Table {
				return cmp.Compare(a.Table.Name, b.Table.Name)
			}
			return slices.CompareFunc(a.Key, b.Key, record.Value.Compare)
		})
	}
	var order []lookups
	for _, r := range rows {
		s, err := x.shape(r.Table)
		if err != nil {
			return err
		}
		x.useRow(s, r.Key, r.Shared)
		if e := x.expect(s, r.Key); e != nil {
			of := lookups{s, !r.Shared && x.locksRows(s)}
			if wanted[of] == nil {
				order = append(order, of)
			}
			wanted[of] = append(wanted[of], e)
		}
	}
	var all []*query
	room := earlyBytesMax
	for _, s := range order {
		for some := range slices.Chunk(wanted[s], record.RowsMax) {
			q := s.ahead(some, max(earlyRowBytes, earlyBytes/len(p.Rows)), &room)
			if all = append(all, q); s.lock {
				q.text += s.forUpdate()
			}
		}
	}
	for _, r := range p.Ranges {
		s, bounds, err := x.bounds(r.Table, &r.Range)
		if err != nil {
			return err
		}
		if !bounds.Empty() && x.ranges[s][spanOf(&r.Range, &bounds)] == nil {
			all = append(all, x.fetchRange(s, r.Range, &bounds))
		}
	}
	if len(all) == 0 {
		return nil
	}
	return x.ask(nil, all...)
}

// expect returns a new place for a prefetched row, or nil if the row already has one.
func (x *tx) expect(s *shape, key []record.Value) *early {
	x.scratch = record.AppendTuple(x.scratch[:0], key...)
	if x.early[s][string(x.scratch)] != nil {
		return nil
	}
	e := &early{key: key}
	tableMap(&x.early, s, 0)[string(x.scratch)] = e
	return e
}

// tableMap returns (*m)[s], and creates the maps if necessary.
func tableMap[K comparable, V any](m *map[*shape]map[K]V, s *shape, size int) map[K]V {
	if *m == nil {
		*m = map[*shape]map[K]V{}
	}
	if (*m)[s] == nil {
		(*m)[s] = make(map[K]V, size)
	}
	return (*m)[s]
}

// ahead returns the query that prefetches rows of up to rowBytes each. It deducts their size from
// *room, and keeps none once that is used up.
func (s *shape) ahead(all []*early, rowBytes int, room *int) *query {
	keys := make([][]record.Value, len(all))
	for i, e := range all {
		keys[i] = e.key
	}
	args := append(lists(s.Key, keys), int64(rowBytes))
	return &query{text: s.early, args: args, more: &s.more.many,
		into: newTarget(s, s.columns[len(s.Key):]),
		each: func(r *record.Row, n int64) {
			if *room -= len(r.Doc); n < 0 || *room < 0 {
				all[max(n, -n)-1].left = true
				return
			}
			r.Key = cloned(keys[n-1])
			all[n-1].row = r
		}}
}

// fetchRange returns the query that stores the start of a range in x.ranges.
func (x *tx) fetchRange(s *shape, r record.Range, b *record.Bounds) *query {
	x.useRange(s, &r)
	r.Limit = max(r.Limit, scanAhead)
	q, p := s.scan(&r, b)
	tableMap(&x.ranges, s, 0)[spanOf(&r, b)] = p
	return q
}

// fetchedPage returns a page of a fetched range, with the transaction's buffered writes applied. It
// returns false if the fetched rows are not enough.
func (x *tx) fetchedPage(s *shape, r *record.Range, b *record.Bounds) (record.Page, bool) {
	fetched, kept := x.ranges[s][spanOf(r, b)], x.own(s)
	if fetched == nil {
		return record.Page{}, false
	}
	position := func(row *record.Row) []byte { return s.AppendPosition(nil, b.Index, row) }
	compare := func(a, b *record.Row) int {
		if r.Backward {
			a, b = b, a
		}
		return bytes.Compare(position(a), position(b))
	}
	rows := slices.DeleteFunc(slices.Clone(fetched.rows),
		func(row *record.Row) bool { return x.written(s, row.Key) != nil })
	more := len(fetched.rows) < fetched.matches
	for _, w := range kept {
		if w.adds {
			return record.Page{}, false // only the database knows whether the row is new
		}
		if w.row == nil {
			continue
		}
		x.scratch = s.AppendPosition(x.scratch[:0], b.Index, w.row)
		if b.Contains(x.scratch) &&
			(!more || compare(w.row, fetched.rows[len(fetched.rows)-1]) <= 0) {
			i, _ := slices.BinarySearchFunc(rows, w.row, compare)
			rows = slices.Insert(rows, i, w.row)
		}
	}
	p := pager{limit: r.Limit, matches: len(rows)}
	for _, row := range rows[:min(len(rows), r.Limit)] {
		p.add(row.Clone())
	}
	if more && len(kept) == 0 && fetched.limit >= r.Limit {
		p.matches++
	} else if more && len(p.rows) == len(rows) {
		return record.Page{}, false
	}
	return p.page(s.Table, b.Index), true
}

// reread locks the rows of a loose scan and reads them again. It drops the rows that have left the
// range since they were scanned.
func (x *tx) reread(s *shape, b *record.Bounds, rows []*record.Row) ([]*record.Row, error) {
	keys := make([][]record.Value, len(rows))
	for i, row := range rows {
		keys[i] = row.Key
	}
	rows, err := x.GetMany(s.Table, keys...)
	return slices.DeleteFunc(rows, func(row *record.Row) bool {
		return row == nil || !b.Contains(s.AppendPosition(nil, b.Index, row))
	}), err
}
