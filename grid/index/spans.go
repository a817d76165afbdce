package index

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

// This file narrows a query down to the ranges of the index that can contain matches.

// span is the range [from, to) of positions in the index's sorted postings.
type span struct{ from, to int }

func (s span) size() int { return max(s.to-s.from, 0) }

// within clips s to the subtree that holds the positions [start, start+count). The result is
// relative to start.
func (s span) within(start, count int) span {
	return span{max(s.from-start, 0), min(s.to-start, count)}
}

// spans is a set of candidate objects, given by their postings. An object may occur repeatedly.
type spans []span

func (all spans) size() (n int) {
	for _, s := range all {
		n += s.size()
	}
	return n
}

// intersect returns the postings that are in both sets. It preserves ascending order.
func (all spans) intersect(other spans) (both spans) {
	for _, a := range all {
		for _, b := range other {
			if s := (span{max(a.from, b.from), min(a.to, b.to)}); s.size() > 0 {
				both = append(both, s)
			}
		}
	}
	return both
}

// smaller returns the set with fewer postings, or a if they are equally large.
func smaller(a, b spans) spans {
	if b.size() < a.size() {
		return b
	}
	return a
}

// lookUp returns, for each interval of values, the range of field f's postings with those values.
func (n *node) lookUp(f field, intervals ...query.Interval) (found spans) {
	rank := func(v query.Value) int {
		return n.rank(func(p posting) bool {
			c := p.field().compare(f)
			return c < 0 || c == 0 && p.value().Compare(v) < 0
		})
	}
	for _, in := range intervals {
		found = append(found, span{rank(in.From), rank(in.To)})
	}
	return found
}

// fieldSpans holds the objects that may satisfy some conditions on one field.
type fieldSpans struct {
	first  spans // candidates with a single value in the field, in ascending order
	arrays spans // candidates with several values in the field
}

func (f fieldSpans) all() spans { return slices.Concat(f.first, f.arrays) }

// plan is a query plan: the ranges of the index that can contain the query's matches.
type plan struct {
	conditions []query.Condition
	satisfying []spans              // for each condition, the objects that may satisfy it
	optional   int                  // number of conditions that are not required
	required   map[field]fieldSpans // the objects that may satisfy a field's required conditions
	everything spans                // every object once, oldest first
	candidates spans                // the smallest known set that contains all matches
}

func newPlan(root *node, q *query.Query, by *grid.Caller) plan {
	p := plan{conditions: q.Conditions(), required: map[field]fieldSpans{},
		everything: root.lookUp(field{section: updatedField}, query.AllValues())}
	p.candidates = p.everything
	for _, c := range p.conditions {
		if !c.Required {
			p.optional++
		}
		if c.Name == "" {
			p.satisfying = append(p.satisfying, p.everything)
			continue
		}
		f := fieldNamed(c.Name)
		found := fieldSpans{root.lookUp(f, c.Intervals...),
			root.lookUp(field{arrayValues, c.Name}, c.Intervals...)}
		p.satisfying = append(p.satisfying, found.all())
		if c.Required {
			p.require(f, found)
		}
	}
	if p.optional > 0 {
		p.candidates = smaller(p.candidates, slices.Concat(p.satisfying...))
	}
	if !by.Server {
		public := query.Value{Number: float64(storage.ByAll.Number())}
		own := query.TextValue(by.User.String())
		p.candidates = smaller(p.candidates, slices.Concat(
			root.lookUp(field{section: readField}, query.Exactly(public)),
			root.lookUp(field{section: ownerField}, query.Exactly(own))))
	}
	return p
}

// require narrows the plan by a required condition on a field. A single value must satisfy all of
// the field's conditions, whereas an array can satisfy each with a different element.
func (p *plan) require(f field, found fieldSpans) {
	if was, ok := p.required[f]; ok {
		found = fieldSpans{was.first.intersect(found.first), smaller(was.arrays, found.arrays)}
	}
	p.required[f], p.candidates = found, smaller(p.candidates, found.all())
}

// scores maps each possible relevance score to the objects that may have it. Its cost doubles with
// each optional condition of the query.
func (p *plan) scores(candidates spans) map[float64]spans {
	all := map[float64]spans{}
	for subset := range 1 << p.optional { // one bit for each optional condition that holds
		if subset == 0 && p.optional == len(p.conditions) {
			continue
		}
		score, objects := 0.0, candidates
		for i, c := range p.conditions {
			if c.Required || subset&1 != 0 {
				score, objects = score+c.Boost, smaller(objects, p.satisfying[i])
			}
			if !c.Required {
				subset >>= 1
			}
		}
		all[score] = smaller(candidates, slices.Concat(all[score], objects))
	}
	return all
}
