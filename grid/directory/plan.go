package directory

import (
	"math"
	"slices"

	"github.com/thronggrid/throng/grid/internal/query"
)

const (
	// lookUpValuesMax is how many different values one condition may read from the index. A wider
	// condition holds for so many entries that it is quicker to test them.
	lookUpValuesMax = 512
	// planWordsMax limits the words of bitmaps that a plan reads, to about a millisecond's worth.
	planWordsMax = 1 << 20
	// wordsPerValue is the cost of finding a value's rows, in words.
	wordsPerValue = 16
)

// plan narrows a search down to the rows that may match. It can leave out any condition, because
// each candidate is tested against the whole search afterwards.
type plan struct {
	index      *index
	candidates bitmap
	found      bitmap // the rows that satisfy the current condition
	words      int    // the work so far
}

// candidates returns a set of rows that includes all results of a search.
func (x *index) candidates(s *searchQuery, q *query.Query) bitmap {
	p := plan{index: x, candidates: newBitmap(len(x.entries)), found: newBitmap(len(x.entries))}
	p.collect(field{section: kinds}, query.Exactly(numberValue(int(s.sort))))
	copy(p.candidates, p.found)
	p.applyFilters(&s.Search)
	p.applyConditions(q.Conditions())
	for _, c := range q.Exclusions() {
		if p.begin() {
			p.collectCondition(c) // even a part of these rows can be left out
			p.candidates.subtract(p.found)
		}
	}
	return p.candidates
}

func (p *plan) applyFilters(s *Search) {
	if s.Open != nil {
		p.requireSetting(openness, query.Exactly(boolValue(*s.Open)))
	}
	if s.Authoritative != nil {
		p.requireSetting(authority, query.Exactly(boolValue(*s.Authoritative)))
	}
	if s.Label != nil {
		p.requireSetting(labelHashes, query.Exactly(hashValue(*s.Label)))
	}
	if s.Min > 0 || s.sizeMax() < math.MaxInt32 {
		end := numberValue(s.sizeMax() + 1)
		p.requireSetting(sizes, query.Interval{From: numberValue(s.Min), To: end})
	}
}

func (p *plan) applyConditions(all []query.Condition) {
	optional := func(c query.Condition) bool { return !c.Required }
	required := slices.DeleteFunc(slices.Clone(all), optional)
	for _, c := range required {
		p.requireCondition(c, required)
	}
	if len(required) == 0 && len(all) > 0 {
		p.requireAny(all)
	}
}

func (p *plan) requireSetting(s section, in query.Interval) {
	if p.begin() && p.collect(field{section: s}, in) {
		p.candidates.intersect(p.found)
	}
}

// requireCondition applies one of the required conditions. A single value must satisfy all
// conditions on its field, such as both ends of a range.
func (p *plan) requireCondition(c query.Condition, required []query.Condition) {
	if c.Name == "" || !p.begin() {
		return
	}
	narrowed := c.Intervals
	for _, other := range required {
		if other.Name == c.Name {
			narrowed = query.Intersect(narrowed, other.Intervals)
			p.words += wordsPerValue
		}
	}
	if p.collect(field{singleValues, c.Name}, narrowed...) &&
		p.collect(field{arrayValues, c.Name}, c.Intervals...) {
		p.candidates.intersect(p.found)
	}
}

// requireAny keeps the rows that satisfy at least one condition.
func (p *plan) requireAny(conditions []query.Condition) {
	if !p.begin() {
		return
	}
	for _, c := range conditions {
		if c.Name == "" || !p.collectCondition(c) {
			return
		}
	}
	p.candidates.intersect(p.found)
}

// begin empties p.found for the next condition. It returns false once planWordsMax is used up.
func (p *plan) begin() bool {
	if p.words > planWordsMax {
		return false
	}
	clear(p.found)
	p.words += 2 * len(p.found)
	return true
}

func (p *plan) collectCondition(c query.Condition) (complete bool) {
	return p.collect(field{singleValues, c.Name}, c.Intervals...) &&
		p.collect(field{arrayValues, c.Name}, c.Intervals...)
}

// collect adds the rows whose field has a value in one of the intervals to p.found.
func (p *plan) collect(f field, intervals ...query.Interval) (complete bool) {
	values := 0
	withinLimits := func() bool { return values <= lookUpValuesMax && p.words <= planWordsMax }
	for _, in := range intervals {
		p.index.lookUp(f, in, func(rows *rowSet) bool {
			p.found.add(rows)
			p.words += wordsPerValue + len(rows.words)
			values++
			return withinLimits()
		})
	}
	return withinLimits()
}
