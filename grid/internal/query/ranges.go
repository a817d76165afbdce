package query

import (
	"iter"
	"math"
	"slices"
)

// This file supports indexes that sort documents by numeric fields.

// Values yields, for each of the document's values, a hash of its field name and value, and whether
// the value is a string.
func (d Document) Values() iter.Seq2[uint64, bool] {
	return func(yield func(uint64, bool) bool) {
		for i := range d.values {
			v := &d.values[i]
			if !yield(keyOf(v.name, v.text, v.number, v.sort), v.sort != isNumber) {
				return
			}
		}
	}
}

// Numbers returns the values that are numbers, with their names.
func (d Document) Numbers() iter.Seq2[string, float64] {
	return func(yield func(string, float64) bool) {
		for i := range d.values {
			if v := &d.values[i]; v.sort == isNumber && !yield(v.name, v.number) {
				return
			}
		}
	}
}

// Counts returns how many of the document's values are strings, and how many are numbers.
func (d Document) Counts() (texts, numbers int) {
	for range d.Numbers() {
		numbers++
	}
	return len(d.values) - numbers, numbers
}

// Range is an inclusive range of values for a numeric field.
type Range struct {
	Name     string
	Min, Max float64
}

// Ranges returns the allowed range of each numeric field that the query constrains. A document
// without arrays can match only if its values lie within these ranges.
func (q *Query) Ranges() (all []Range) {
	for i := range q.terms {
		t := &q.terms[i]
		if !q.bounds(t) {
			continue
		}
		at := slices.IndexFunc(all, func(r Range) bool { return r.Name == t.name })
		if at < 0 {
			at, all = len(all), append(all, Range{t.name, math.Inf(-1), math.Inf(1)})
		}
		switch r := &all[at]; t.test {
		case less:
			r.Max = min(r.Max, math.Nextafter(t.number, math.Inf(-1)))
		case atMost:
			r.Max = min(r.Max, t.number)
		case more:
			r.Min = max(r.Min, math.Nextafter(t.number, math.Inf(1)))
		default:
			r.Min = max(r.Min, t.number)
		}
	}
	return all
}

// bounds reports whether t is a numeric comparison that must match, such as +level:>4.
func (q *Query) bounds(t *term) bool {
	return less <= t.test && t.test <= atLeast && t.sort == isNumber && q.demands(t)
}

// demands reports whether t must match for the query to match.
func (q *Query) demands(t *term) bool { return t.sign == '+' || t.sign == 0 && len(q.terms) == 1 }
