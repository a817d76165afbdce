package sql

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/record"
)

// Scan implements record.Reader.
func (x *tx) Scan(t *record.Table, r record.Range) (page record.Page, err error) {
	s, bounds, err := x.bounds(t, &r)
	if err != nil || bounds.Empty() {
		return page, err
	}
	if x.needs != nil {
		return x.scanForUpdate(s, &r, &bounds)
	}
	if page, ok := x.pages[s.pageID(&r, &bounds)]; ok {
		return page, nil
	}
	return x.readPage(s, r, &bounds)
}

// readPage reads a page in a View. CockroachDB reads whole rows only to measure them, so there it
// first asks for about as many as the table's last full page had. The result is the same.
func (x *tx) readPage(s *shape, r record.Range, b *record.Bounds) (record.Page, error) {
	wanted := r.Limit
	if x.store.pool.cockroach.Load() {
		r.Limit = min(wanted, int(cmp.Or(s.pageRows.Load(), scanAhead)))
	}
	for {
		query, p := s.scan(&r, b)
		if err := x.ask(nil, query); err != nil {
			return record.Page{}, err
		}
		full := len(p.rows) < min(p.matches, r.Limit) // the page has reached its limit in bytes
		if full {
			s.pageRows.Store(int32(2 * len(p.rows)))
		}
		if full || r.Limit == wanted || p.matches <= r.Limit {
			return p.page(s.Table, b.Index), nil
		}
		r.Limit = min(wanted, 4*r.Limit)
		s.pageRows.Store(int32(r.Limit))
	}
}

// bounds validates a range, and returns it in encoded form with the table's layout.
func (x *tx) bounds(t *record.Table, r *record.Range) (s *shape, b record.Bounds, err error) {
	if s, err = x.shape(t); err != nil {
		return nil, b, err
	}
	if b, err = r.Bounds(t); err == nil && b.Index != record.ByKey {
		err = t.CheckIndex(s.version, b.Index)
	}
	if err != nil {
		err = x.Fail(err)
	}
	return s, b, err
}

// scanForUpdate reads a page in a write transaction, from earlier results if possible.
func (x *tx) scanForUpdate(s *shape, r *record.Range, b *record.Bounds) (_ record.Page, err error) {
	page, known := x.fetchedPage(s, r, b)
	if !known {
		x.forgetRanges(s)
		if err := x.ask(s, x.fetchRange(s, *r, b)); err != nil {
			return page, err
		}
		page, _ = x.fetchedPage(s, r, b)
	}
	if r.Loose && x.began == locking {
		delete(x.ranges[s], spanOf(r, b)) // no lock keeps it valid
		page.Rows, err = x.reread(s, b, page.Rows)
	}
	return page, err
}

// pager collects the rows of one page.
type pager struct {
	rows         []*record.Row
	limit, bytes int
	matches      int // rows in the range, up to limit+1
}

// add appends the next row, and reports whether it was within the page's limits.
func (p *pager) add(row *record.Row) bool {
	p.bytes += row.Bytes()
	fits := len(p.rows) == 0 || len(p.rows) < p.limit && p.bytes <= record.PageBytesMax
	if fits {
		p.rows = append(p.rows, row)
	}
	return fits
}

func (p *pager) page(t *record.Table, index int) record.Page {
	page := record.Page{Rows: p.rows}
	if n := len(p.rows); n < p.matches {
		page.Next = t.AppendPosition(nil, index, p.rows[n-1])
	}
	return page
}

// where builds a WHERE clause.
type where struct {
	text []string
	args []any
}

// compare adds a tuple comparison of columns with values.
func (w *where) compare(columns []record.Column, how string, values []record.Value) {
	if len(values) == 0 {
		return
	}
	var marks []string
	for _, v := range values {
		w.args = append(w.args, argument(v))
		marks = append(marks, fmt.Sprintf("$%d", len(w.args)))
	}
	w.text = append(w.text, fmt.Sprintf("(%s) %s (%s)",
		strings.Join(names(columns[:len(values)]), ", "), how, strings.Join(marks, ", ")))
}

// conditions returns the WHERE conditions for a non-empty range, in a form that both PostgreSQL and
// CockroachDB turn into an index seek. The prefix columns are compared for equality, and the
// following columns get at most one lower and one upper bound. Given two lower bounds, PostgreSQL
// may seek to the weaker one and only filter by the other.
func conditions(r *record.Range, b *record.Bounds, columns []record.Column) *where {
	w, n := &where{}, len(r.Prefix)
	w.compare(columns, "=", r.Prefix)
	if b.Index != record.ByKey {
		w.preferIndex(columns[:n])
	}
	// The pagination cursor replaces r.From (or r.To in a backward scan) only if the cursor is the
	// tighter bound. Such a cursor always starts with the range's prefix.
	if len(r.After) > 0 && !r.Backward && bytes.Equal(b.Low, append(slices.Clip(r.After), 0)) {
		w.cursor(r, columns, ">")
	} else {
		w.compare(columns[n:], ">=", r.From)
	}
	if r.Backward && len(r.After) > 0 && bytes.Equal(b.High, r.After) &&
		bytes.HasPrefix(r.After, record.AppendTuple(nil, r.Prefix...)) {
		w.cursor(r, columns, "<")
	} else {
		w.compare(columns[n:], "<=", r.To)
	}
	return w
}

// preferIndex steers PostgreSQL towards the index that starts with the prefix columns. For each
// condition "column = x" it adds "column BETWEEN x AND x", which the planner assumes to match few
// rows. Otherwise, for a column with few distinct values, the planner may choose another index and
// read the whole table to find a rare value.
//
// The prefix values must be the first elements of w.args.
func (w *where) preferIndex(prefix []record.Column) {
	for i, name := range names(prefix) {
		w.text = append(w.text, fmt.Sprintf("%s BETWEEN $%d AND $%[2]d", name, i+1))
	}
}

// cursor adds the condition that resumes a scan after the range's pagination cursor. It compares
// only the columns after the prefix.
//
// A cursor holds the indexed columns followed by the primary key, so a column can occur twice. The
// SQL index has each column once, so the repeat is skipped.
func (w *where) cursor(r *record.Range, columns []record.Column, how string) {
	after, _, _ := record.DecodeTuple(r.After, columns, nil) // Range.Bounds validated the cursor
	var distinct []record.Column
	var values []record.Value
	for i := len(r.Prefix); i < len(columns); i++ {
		if !slices.Contains(columns[:i], columns[i]) {
			distinct, values = append(distinct, columns[i]), append(values, after[i])
		}
	}
	if len(values) == 0 { // the prefix selects a single row, which the cursor has passed
		w.text = append(w.text, "FALSE")
	}
	w.compare(distinct, how, values)
}

// source returns the clauses that select the first Limit+1 rows of a range, starting with FROM. It
// also returns the ORDER BY clause separately.
func (s *shape) source(r *record.Range, b *record.Bounds) (from, order string, args []any) {
	columns := s.Position(b.Index)
	w := conditions(r, b, columns)
	direction := ""
	if r.Backward {
		direction = " DESC"
	}
	condition := ""
	if len(w.text) > 0 {
		condition = " WHERE " + strings.Join(w.text, " AND ")
	}
	order = " ORDER BY " + strings.Join(names(columns), direction+", ") + direction
	from = " FROM " + quote(s.Name) + condition + order + " LIMIT " + strconv.Itoa(r.Limit+1)
	return from, order, w.args
}

// scan returns the query for one page of a range, and the pager that receives it. The last column
// of each result row is the number of matching rows, capped at Limit+1. Rows beyond the page's byte
// limit are omitted.
func (s *shape) scan(r *record.Range, b *record.Bounds) (*query, *pager) {
	from, order, args := s.source(r, b)
	text := fmt.Sprintf(`SELECT %s, _rows FROM (SELECT *, count(*) OVER () AS _rows, `+
		`sum(coalesce(pg_column_size(doc), 0) + coalesce(octet_length(_doc), 0)) OVER (%s `+
		`ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS _before FROM (SELECT *%s) `+
		`AS p) AS q WHERE coalesce(_before, 0) <= %d%s`, s.list, order[1:],
		from, record.PageBytesMax, order)
	p := &pager{limit: r.Limit}
	return &query{text: text, args: args, into: newTarget(s, s.columns), more: &s.more.scan,
		each: func(row *record.Row, matches int64) {
			p.add(row)
			p.matches = int(matches)
		}}, p
}
