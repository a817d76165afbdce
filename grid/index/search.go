package index

import (
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
)

// scoreName is the sort field that stands for how well an object matches.
const scoreName = "_score"

// largeEntryBytes is the object size above which a search avoids matching the same object twice.
// For smaller objects, matching again is cheaper than tracking them.
const largeEntryBytes = 2 << 10

var errSteps = fault.New(fault.ResourceExhausted, "the query takes too long for this index: "+
	"demand a value (+value.name:text), or use fewer wildcards and regular expressions")

// sortKey is one field of a query's sort order.
type sortKey struct {
	field
	backward bool
}

// hit is a matching object with the values by which it is sorted.
type hit struct {
	*entry
	keys []query.Value // one value per sortKey
}

// search finds one page of a query's results in a snapshot of an index.
type search struct {
	plan
	root    *node
	query   *query.Query
	by      *grid.Caller
	order   []sortKey // ties are broken by age, newest first
	builtIn []section // the built-in fields that the query reads

	after *hit // the last result of the previous page, or nil
	limit int
	best  *btree.BTreeG[hit] // the best matches so far, at most limit
	worst *hit               // the last of best; nil while best has fewer than limit matches

	visited  int // postings and tree nodes read
	steps    int // matching work, in the units of query.Query.Cost
	examined map[*entry]bool
	builder  query.Builder
	keys     []query.Value // buffer for a candidate's sort keys
}

func newSearch(root *node, q *query.Query, by *grid.Caller, order []string) *search {
	s := &search{plan: newPlan(root, q, by), root: root, query: q, by: by,
		examined: map[*entry]bool{}}
	s.best = btree.NewBTreeGOptions(func(a, b hit) bool { return s.compare(a, b) < 0 },
		btree.Options{NoLocks: true})
	if len(order) == 0 {
		order = []string{"-" + scoreName}
	}
	for _, name := range order {
		// Without optional terms, all matches have the same score.
		if name, backward := strings.CutPrefix(name, "-"); name != scoreName || s.optional > 0 {
			s.order = append(s.order, sortKey{fieldNamed(name), backward})
		}
	}
	// Ties are already broken newest first, so a final -update_time would only slow the search.
	if n := len(s.order); n > 0 && s.order[n-1] == (sortKey{field{section: updatedField}, true}) {
		s.order = s.order[:n-1]
	}
	for i, name := range builtIn {
		if q.Reads(name) {
			s.builtIn = append(s.builtIn, section(i))
		}
	}
	return s
}

// page returns the request's decoded cursor and the results that follow it. It returns one result
// more than the request's limit if there is another page. It can be called only once.
func (s *search) page(r *FindRequest) (from cursor, hits []hit, err error) {
	if from, err = parseCursor(r, len(s.order)); err != nil {
		return from, nil, err
	}
	s.after, s.limit = from.after, from.skip+r.Limit+1
	for e := range s.tied(nil, s.candidates) {
		if s.visited++; e != nil {
			s.examine(e)
		}
		if s.steps > StepsMax {
			return from, nil, errSteps
		}
	}
	return from, s.best.Items()[min(from.skip, s.best.Len()):], nil
}

// examine adds an object to s.best if it matches the query and sorts within the page. Examining an
// object twice is harmless.
func (s *search) examine(e *entry) {
	score, matches := s.match(e)
	if !matches {
		return
	}
	s.keys = s.keys[:0]
	for _, k := range s.order {
		if k.name == scoreName {
			s.keys = append(s.keys, query.Value{Number: score})
		} else {
			s.keys = append(s.keys, e.first(k.field))
		}
	}
	h := hit{e, s.keys}
	if s.after != nil && s.compare(h, *s.after) <= 0 || s.beyondPage(h) {
		return
	}
	if s.best.Set(hit{e, slices.Clone(s.keys)}); s.best.Len() > s.limit {
		s.best.PopMax()
	}
	if s.best.Len() == s.limit {
		worst, _ := s.best.Max()
		s.worst = &worst
	}
}

// match evaluates the query for an object. It returns false for an object that the caller may not
// read, for a large object that was examined before, and once the search has exceeded StepsMax.
func (s *search) match(e *entry) (score float64, matches bool) {
	if !e.ReadBy(s.by) || s.examined[e] {
		return 0, false
	}
	if e.bytes > largeEntryBytes {
		s.examined[e] = true
	}
	d := e.document
	if len(s.builtIn) > 0 {
		s.builder.Reset(d)
		for _, f := range s.builtIn {
			s.builder.Add(builtIn[f], e.first(field{section: f}))
		}
		d = s.builder.Document
	}
	if s.steps += s.query.Cost(d); s.steps > StepsMax {
		return 0, false
	}
	return s.query.Match(d)
}

// compare orders two results by the query's sort order. To stand for a group of results, a may have
// a nil entry and only the leading sort keys. It then equals any b that starts with those keys.
func (s *search) compare(a, b hit) int {
	for i, x := range a.keys {
		y := b.keys[i]
		// Objects without the field come last in both directions.
		if s.order[i].backward && x.Kind != query.Missing && y.Kind != query.Missing {
			x, y = y, x
		}
		if c := x.Compare(y); c != 0 {
			return c
		}
	}
	if a.entry == nil {
		return 0
	}
	return byAge(b.entry, a.entry)
}

// beyondPage reports whether the page is already full of results that sort before h.
func (s *search) beyondPage(h hit) bool { return s.worst != nil && s.compare(h, *s.worst) > 0 }

// resumesIn reports whether the previous page ended at a position with these leading sort keys.
func (s *search) resumesIn(keys []query.Value) bool {
	return s.after != nil && s.compare(hit{keys: keys}, *s.after) == 0
}
