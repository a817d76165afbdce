package index

import (
	"iter"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/internal/query"
)

// A walk yields objects for a search to examine, and ends once no other object can belong on the
// page. Yielding extra objects is harmless. A walk yields nil for work that produced no object, so
// that the length of a walk measures its cost.
type walk = iter.Seq[*entry]

const (
	// longTie is the number of equal values after which a walk stops reading them one by one, and
	// searches among them by the next sort key.
	longTie = 8
	// fewOptional limits the optional terms of a query for which a search enumerates all possible
	// scores. With more terms, it scans all candidates.
	fewOptional = 6
)

// tied returns a walk that finds the results whose leading sort values equal keys. The candidates
// must include all of those results.
//
// There are two strategies. Scanning all candidates is cheap if there are few, and reading the
// index in sort order is cheap if many objects match. The number of matches is not known in
// advance, so tied alternates between the two.
func (s *search) tied(keys []query.Value, candidates spans) walk {
	group := hit{keys: keys}
	switch {
	case s.beyondPage(group), s.after != nil && s.compare(group, *s.after) < 0:
		return s.scan(nil)
	case candidates.size() <= s.limit:
		return s.scan(candidates)
	case len(keys) == len(s.order) && slices.Equal(candidates, s.everything):
		return s.byUpdate(keys)
	case len(keys) == len(s.order):
		return race(s.newestFirst(keys, candidates), s.byUpdate(keys))
	case s.order[len(keys)].name != scoreName:
		return race(s.scan(candidates), s.byField(keys, candidates))
	case s.optional <= fewOptional:
		return race(s.scan(candidates), s.byScore(keys, candidates))
	}
	return s.scan(candidates)
}

// race alternates between two walks that cover the same matches, and ends when either does. It
// therefore costs at most twice as much as the cheaper one.
func race(a, b walk) walk {
	return func(yield func(*entry) bool) {
		next, stop := iter.Pull(b)
		defer stop()
		for e := range a {
			if !yield(e) {
				return
			}
			if e, more := next(); !more || !yield(e) {
				return
			}
		}
	}
}

// include passes each object of a nested walk to yield. It returns false if yield asked to stop.
func include(part walk, yield func(*entry) bool) bool {
	for e := range part {
		if !yield(e) {
			return false
		}
	}
	return yield(nil)
}

// scan yields all candidates.
func (s *search) scan(candidates spans) walk {
	return func(yield func(*entry) bool) {
		for _, part := range candidates {
			if !s.root.each(part, true, func(p posting) bool { return yield(p.of) }) {
				return
			}
		}
	}
}

// byScore returns a walk over the results whose leading sort values equal keys, in order of score.
// The next sort key must be the score.
func (s *search) byScore(keys []query.Value, candidates spans) walk {
	return func(yield func(*entry) bool) {
		objects := s.scores(candidates)
		scores := slices.Sorted(maps.Keys(objects))
		if s.order[len(keys)].backward {
			slices.Reverse(scores)
		}
		for _, score := range scores {
			group := append(slices.Clip(keys), query.Value{Number: score})
			if !include(s.tied(group, objects[score]), yield) {
				return
			}
		}
	}
}

// byField returns a walk over the results whose leading sort values equal keys. It reads the index
// in the order of the next sort field.
func (s *search) byField(keys []query.Value, candidates spans) walk {
	return func(yield func(*entry) bool) {
		key := s.order[len(keys)]
		all := s.root.lookUp(key.field, query.AllValues())
		parts := all
		// Skip the values that the query rules out. Arrays are sorted by their first element but
		// can match on any element, so they must then be scanned separately.
		allowed, required := s.required[key.field]
		if required && allowed.all().size() < all.size() {
			if parts = allowed.first; !include(s.scan(allowed.arrays), yield) {
				return
			}
		}
		if parts = parts.intersect(spans{s.remaining(keys)}); key.backward {
			slices.Reverse(parts)
		}
		for _, part := range parts {
			if !include(s.inOrder(keys, part, candidates), yield) {
				return
			}
		}
		if !required && all.size() < s.everything.size() {
			missing := append(slices.Clip(keys), query.Value{Kind: query.Missing})
			include(s.tied(missing, candidates), yield)
		}
	}
}

// remaining returns the range of the index that is left to read for the next sort field, skipping
// the values that earlier pages covered. The keys are the values of the preceding sort fields.
func (s *search) remaining(keys []query.Value) span {
	if !s.resumesIn(keys) {
		return span{0, s.root.count}
	}
	key, last := s.order[len(keys)], s.after.keys[len(keys)]
	switch equal := s.root.lookUp(key.field, query.Exactly(last))[0]; {
	case last.Kind == query.Missing:
		return span{}
	case key.backward:
		return span{0, equal.to}
	default:
		return span{equal.from, s.root.count}
	}
}

// inOrder reads a span of the next sort key's postings in sort order, until the page is complete.
func (s *search) inOrder(keys []query.Value, part span, candidates spans) walk {
	return func(yield func(*entry) bool) {
		key, group := s.order[len(keys)], append(slices.Clip(keys), query.Value{})
		value := &group[len(keys)]
		for {
			ties := 0
			s.root.each(part, key.backward, func(p posting) bool {
				if v := p.value(); v != *value {
					*value, ties = v, 0
				}
				ties++
				return ties < longTie && !s.beyondPage(hit{keys: group}) && yield(p.of)
			})
			if ties < longTie {
				return
			}
			equal := s.root.lookUp(key.field, query.Exactly(*value))
			if !include(s.tied(group, smaller(candidates, equal)), yield) {
				return
			}
			if key.backward {
				part.to = equal[0].from
			} else {
				part.from = equal[0].to
			}
		}
	}
}
