package directory

import (
	"iter"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
)

var errLabelSteps = fault.OverLimit("the search could not finish, because its patterns take too " +
	"long for one of the labels: use fewer or shorter wildcards and regular expressions")

// walk collects one slot's page of results. It takes one entry more than the page size, to detect
// whether there is another page.
type walk struct {
	page   Page
	bytes  int // the size of the page's labels
	steps  int // the work so far; see StepsMax
	listed int // entries whose keys were read, to find the candidates in order
	tested int // candidates that were compared with the search
}

// walk tests the index's candidates in the order of their ids, until the page is full.
func (d *Directory) walk(s *searchQuery) (w walk, _ error) {
	q, err := query.Parse(s.Query)
	if err != nil {
		return w, err
	}
	candidates := d.index.candidates(s, q)
	for e := range w.inOrder(d, s, candidates) {
		w.steps++
		if candidates.has(e.row) {
			if err := w.test(e, s, q); err != nil {
				return walk{}, err
			}
		}
		if w.steps >= StepsMax || w.bytes >= PageBytesMax || len(w.page.Entries) > s.limit() {
			w.page.Next = []byte(e.key[1:])
			break
		}
	}
	return w, nil
}

// test adds an entry to the page if it matches the search.
func (w *walk) test(e *entry, s *searchQuery, q *query.Query) error {
	w.tested++
	if !s.matches(&e.Entry) {
		return nil
	}
	cost := q.FieldCost(e.document)
	if cost > LabelStepsMax {
		return errLabelSteps
	}
	w.steps += cost
	if _, matches := q.Match(e.document); matches {
		w.page.Entries = append(w.page.Entries, e.Entry)
		w.bytes += len(e.Label)
	}
	return nil
}

// inOrder yields the candidates after the search's cursor, by id. It sorts them if they are few.
// Otherwise it yields all entries, because the first ones will fill the page.
func (w *walk) inOrder(d *Directory, s *searchQuery, candidates bitmap) iter.Seq[*entry] {
	after := string(grid.AppendKey(nil, s.sort, s.Cursor))
	count := candidates.count()
	entriesPerPage := (s.limit() + 1) * d.byKey.Len() / max(count, 1)
	if count <= entriesPerPage {
		w.listed += count
		return slices.Values(d.index.sorted(candidates, after))
	}
	return func(yield func(*entry) bool) {
		d.byKey.Ascend(after, func(key string, e *entry) bool {
			w.listed++
			if key == after {
				return true
			}
			if e.kind() != s.sort {
				return false
			}
			return yield(e)
		})
	}
}

// sorted returns the entries of the given rows that come after a key, in order.
func (x *index) sorted(rows bitmap, after string) (all []*entry) {
	for row := range rows.rows() {
		if e := x.entries[row]; e.key > after {
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b *entry) int { return strings.Compare(a.key, b.key) })
	return all
}
