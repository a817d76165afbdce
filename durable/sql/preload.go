package sql

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/record"
)

// joinedBytesMax limits the documents of the rows that are joined to one page.
const joinedBytesMax = 4 << 20

// pageID identifies a page within a transaction.
type pageID struct {
	span
	of    *shape
	limit int
}

func (s *shape) pageID(r *record.Range, b *record.Bounds) pageID {
	return pageID{spanOf(r, b), s, r.Limit}
}

// Preload implements record.Preload. It skips invalid reads, which fail when they are made.
func (x *tx) Preload(reads ...record.Read) {
	if x.needs != nil || x.Begin() != nil {
		return
	}
	var lookups []wanted
	var scans []*pageRead
	keys := 0
	for _, read := range reads {
		s := x.shapes.of[read.Table]
		if s != nil && len(read.Keys) > 0 && s.CheckKeys(read.Keys) == nil {
			lookups = append(lookups, wanted{shape: s, all: newLookups(s, read.Keys)})
			keys += len(read.Keys)
		}
		if p := x.pageRead(&read); p != nil {
			scans, keys = append(scans, p), keys+scanKeys
		}
	}
	if keys == 0 {
		return
	}
	add := func(r *round) {
		for _, w := range lookups {
			r.add(w.shape, w.all)
		}
		for _, p := range scans {
			r.scans = append(r.scans, &p.query)
		}
	}
	if x.reads > 0 || x.long { // the View needs a transaction of its own
		r := new(round)
		if add(r); x.ask(nil, r.queries()...) == nil {
			x.remember(lookups, scans)
		}
		return
	}
	rounds := x.store.rounds.Next()
	if err := rounds.wait(x.ctx, rounds.join(keys, add)); err != nil {
		_ = x.fail(err) // the next read returns it
	} else if x.remember(lookups, scans) {
		x.reads, x.more = 1, new(atomic.Bool) // the snapshot has ended; see errReadAgain
	} else {
		x.early, x.pages = nil, nil // the View reads its large rows in a snapshot of its own
	}
}

// remember keeps the results of a Preload, and reports whether they are complete.
func (x *tx) remember(lookups []wanted, scans []*pageRead) (complete bool) {
	if complete = true; x.pages == nil {
		x.pages = map[pageID]record.Page{}
	}
	for _, w := range lookups {
		rows := tableMap(&x.early, w.shape, len(w.all))
		for _, l := range w.all {
			e := &early{row: l.row, left: l.large}
			if l.row != nil && l.shared {
				e.row = l.row.Clone()
			}
			rows[l.encoded], complete = e, complete && !e.left
		}
	}
	for _, p := range scans {
		if complete = complete && !p.large; p.large {
			continue
		}
		x.pages[p.id] = p.page(p.id.of.Table, p.id.index)
		for i, j := range p.joins {
			rows, key := tableMap(&x.early, x.shapes.of[j.Table], len(p.rows)), []record.Value(nil)
			for n, from := range p.rows {
				e := &p.joined[n*len(p.joins)+i]
				if key = j.Key(key[:0], from); e.row != nil {
					e.row.Key = slices.Clone(key)
				}
				x.scratch = record.AppendTuple(x.scratch[:0], key...)
				rows[string(x.scratch)], complete = e, complete && !e.left
			}
		}
	}
	return complete
}

// pageRead is the query for one page in a round, and its result. It limits the size of each row
// instead of their running total, which halves the database's work.
type pageRead struct {
	query
	pager
	id     pageID
	large  bool // the page has a row that exceeds its share
	joins  []record.Join
	joined []early // for each row, one entry per join
}

// pageRead returns the query for a scan, or nil if the scan is invalid or its range is empty.
func (x *tx) pageRead(read *record.Read) *pageRead {
	s, r := x.shapes.of[read.Table], &read.Range
	if s == nil || r.Limit == 0 {
		return nil
	}
	b, err := r.Bounds(s.Table)
	if err == nil && b.Index != record.ByKey {
		err = s.CheckIndex(s.version, b.Index)
	}
	if err != nil || b.Empty() {
		return nil
	}
	from, _, args := s.source(r, &b)
	p := &pageRead{args: args, into: newTarget(s, s.columns),
		limit: r.Limit, id: s.pageID(r, &b)}
	table := " FROM " + quote(s.Name)
	columns, joins := "", ""
	for i, j := range read.Joins {
		if to := x.shapes.of[j.Table]; to != nil {
			columns, joins = fmt.Sprintf("%s, _%d.*", columns, i), joins+p.join(i, to, j)
		}
	}
	p.text = "SELECT " + strings.Join(names(s.columns), ", ") + ", " +
		smallDocument(strconv.Itoa(record.PageBytesMax/r.Limit), "1::BIGINT") +
		columns + table + joins + from[len(table):]
	for i, arg := range p.args {
		if b, ok := arg.([]byte); ok {
			p.args[i] = bytes.Clone(b) // the round may outlive the caller
		}
	}
	room := joinedBytesMax
	p.each = func(row *record.Row, n int64) {
		p.matches++
		p.large = p.add(row) && n < 0 || p.large
		for _, j := range p.into.joins {
			if j.row != nil {
				room -= len(j.row.Doc)
			}
			if j.left || j.row != nil && room < 0 {
				j.early = early{left: true}
			}
			p.joined = append(p.joined, j.early)
		}
	}
	return p
}

// join adds the scan's i-th join and returns its SQL. The joined columns are renamed, so that the
// scan's own conditions stay unambiguous. LIMIT makes PostgreSQL look up each row by its key, even
// without plannerSettings.
func (p *pageRead) join(i int, to *shape, j record.Join) string {
	from, selected := p.id.of, to.columns[len(to.Key):]
	var key, aliases []string
	for _, v := range j.Prefix {
		p.args = append(p.args, argument(v))
		key = append(key, "$"+strconv.Itoa(len(p.args)))
	}
	for _, column := range j.Columns {
		key = append(key, quote(from.Name)+"."+quote(from.Key[column].Name))
	}
	for n := range len(selected) + trailingCells {
		aliases = append(aliases, "_c"+strconv.Itoa(n))
	}
	p.joins = append(p.joins, j)
	p.into.joins = append(p.into.joins, joined{target: newTarget(to, selected)})
	return fmt.Sprintf(" LEFT JOIN LATERAL (SELECT %s FROM %s AS _to WHERE (%s) = (%s) LIMIT 1) "+
		"AS _%d (%s) ON TRUE", strings.Join(append(names(selected),
		smallDocument(strconv.Itoa(roundBytesMax/p.limit), "1::BIGINT")), ", "), quote(to.Name),
		strings.Join(names(to.Key), ", "), strings.Join(key, ", "), i, strings.Join(aliases, ", "))
}
