package commit

import (
	"errors"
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

	plan     record.Plan     // the plans of all writes, merged
	appender record.Appender // set if the only write appends, so that nothing is prefetched
}

// place identifies a row by table and encoded key.
type place struct {
	table *record.Table
	key   string
}

// share schedules a prefetch of a row that several writes read, unless it is already scheduled.
func (a *prefetch) share(t *record.Table, key ...record.Value) {
	rows := a.plan.Rows
	for _, r := range rows[:min(len(rows), aheadRows)] { // the cap keeps the search fast
		if r.Table == t && slices.EqualFunc(r.Key, key, same) {
			return
		}
	}
	a.plan.Share(t, key...)
}

func same(a, b record.Value) bool { return a.Compare(b) == 0 }

// begin merges the plans of a group's writes. The rows from Op.SharedReads come first, because
// consecutive rows of one table are fetched in one call.
func (a *prefetch) begin(now int64, requests []*request) {
	if a.rows == nil {
		a.rows = make(map[place]*record.Row)
	}
	clear(a.rows)
	clear(a.plan.Rows)
	a.plan, a.appender = record.Plan{Rows: a.plan.Rows[:0]}, nil
	share := a.share // each method value is an allocation
	for _, r := range requests {
		if r.op != nil && r.op.SharedReads != nil {
			r.op.SharedReads(now, r.body, share)
		}
	}
	for _, r := range requests {
		a.plan.Rows = append(a.plan.Rows, r.plan.Rows...)
		a.plan.Ranges = append(a.plan.Ranges, r.plan.Ranges...)
	}
}

// errWide splits a group that needs too many locks, because a database would hold up all other
// writes for it.
var errWide = errors.New("the group has too many owners")

// fetch lets a database prefetch the planned reads, and then the reads that depend on them.
func (a *prefetch) fetch(tx record.Tx, database record.Prefetcher, requests []*request) error {
	var next record.Plan
	wide := func() bool {
		return len(requests) > 1 && len(a.plan.Rows)+len(next.Rows) > groupWritesMax &&
			len(next.AppendOwners(a.plan.AppendOwners(nil, true), true)) > groupOwnersMax
	}
	if wide() {
		return errWide
	}
	if err := database.Prefetch(&a.plan); err != nil {
		return err
	}
	for _, r := range requests {
		if r.plan.Then != nil {
			planNext(tx, r, &next)
		}
	}
	if len(next.Rows) > 0 && wide() {
		return errWide
	}
	return database.Prefetch(&next)
}

// planNext calls Plan.Then. It ignores an error or panic, which the write itself will meet again.
func planNext(tx record.Tx, r *request, next *record.Plan) {
	defer func() { _ = recover() }()
	_ = r.plan.Then(tx, next)
}

// load prefetches the planned rows from an embedded store, up to aheadBytes. Writes read the rest
// on demand.
func (a *prefetch) load(tx record.Reader) error {
	var keys [][]record.Value
	for planned, size := a.plan.Rows, 0; len(planned) > 0 && size < aheadBytes; {
		t := planned[0].Table
		for keys = keys[:0]; len(planned) > 0 && len(keys) < aheadRows && planned[0].Table == t; {
			keys, planned = append(keys, planned[0].Key), planned[1:]
		}
		rows, err := tx.GetMany(t, keys...)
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
