package commit

import (
	"slices"

	"github.com/thronggrid/throng/grid/record"
)

const (
	aheadRows  = 64      // rows per prefetch call
	aheadBytes = 4 << 20 // prefetching stops after this many bytes
)

// prefetch caches the rows prefetched for a group of writes. One large read is much cheaper than
// many small ones.
type prefetch struct {
	rows map[place]*record.Row // a nil value means that the row does not exist
	key  []byte                // reusable buffer for encoding keys

	tables []*record.Table // row i to prefetch is keys[i] in tables[i]
	keys   [][]record.Value
	shared int // number of leading keys whose rows are read by several writes
}

// place identifies a row by table and encoded key.
type place struct {
	table *record.Table
	key   string
}

// want adds a row to the rows to prefetch.
func (a *prefetch) want(t *record.Table, key ...record.Value) {
	a.tables, a.keys = append(a.tables, t), append(a.keys, key)
}

// wantShared schedules a prefetch of a row that several writes read, unless the row is already
// scheduled. Such rows are kept together at the front of the prefetch list, because consecutive
// rows of one table are fetched in one call.
func (a *prefetch) wantShared(t *record.Table, key ...record.Value) {
	for i := range a.shared {
		if a.tables[i] == t && slices.EqualFunc(a.keys[i], key, same) {
			return
		}
	}
	if a.shared == aheadRows { // cap the shared rows, so that the duplicate search stays fast
		a.want(t, key...)
		return
	}
	a.tables, a.keys = slices.Insert(a.tables, a.shared, t), slices.Insert(a.keys, a.shared, key)
	a.shared++
}

func same(a, b record.Value) bool { return a.Compare(b) == 0 }

// begin lists the rows to prefetch for a batch of writes. Each write declares them through Op.Reads
// and Op.SharedReads.
func (a *prefetch) begin(now int64, requests []request, bodies []byte, from int) {
	if a.rows == nil {
		a.rows = make(map[place]*record.Row)
	}
	clear(a.rows)
	clear(a.keys)
	a.tables, a.keys, a.shared = a.tables[:0], a.keys[:0], 0
	want, wantShared := a.want, a.wantShared // each method value is an allocation
	for i := range requests {
		r := &requests[i]
		if r.op.Reads != nil {
			r.op.Reads(bodies[from:r.end:r.end], want)
		}
		if r.op.SharedReads != nil {
			r.op.SharedReads(now, bodies[from:r.end:r.end], wantShared)
		}
		from = r.end
	}
}

// prefetcher is implemented by SQL transactions, which can prefetch rows from several tables in one
// round trip.
type prefetcher interface {
	Ahead(tables []*record.Table, keys [][]record.Value) error
}

// load prefetches the collected rows, up to aheadBytes. Writes read the rest on demand.
func (a *prefetch) load(tx record.Reader) error {
	tables, keys := a.tables, a.keys
	for size := 0; len(keys) > 0 && size < aheadBytes; {
		t, n := tables[0], 1
		for n < min(len(keys), aheadRows) && tables[n] == t {
			n++
		}
		rows, err := tx.GetMany(t, keys[:n]...)
		if err != nil {
			return err
		}
		for i, row := range rows {
			a.key = record.AppendTuple(a.key[:0], keys[i]...)
			a.rows[place{t, string(a.key)}] = row
			if row != nil {
				size += row.Bytes()
			}
		}
		tables, keys = tables[n:], keys[n:]
	}
	return nil
}

// find returns a prefetched row. It returns false if the row was not prefetched or has changed
// since.
func (a *prefetch) find(t *record.Table, key []record.Value) (row *record.Row, known bool) {
	a.key = record.AppendTuple(a.key[:0], key...)
	row, known = a.rows[place{t, string(a.key)}]
	return row, known
}

// forget invalidates a prefetched row.
func (a *prefetch) forget(t *record.Table, key []record.Value) {
	a.key = record.AppendTuple(a.key[:0], key...)
	delete(a.rows, place{t, string(a.key)})
}
