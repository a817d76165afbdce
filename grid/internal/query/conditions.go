package query

import (
	"math"
	"regexp/syntax"
	"slices"
	search "sort"
	"strings"
	"time"
	"unicode/utf8"
)

// This file translates query terms to intervals, which an index of sorted values can look up.

// Interval holds the values that are at least From and less than To.
type Interval struct{ From, To Value }

// Exactly returns the interval that holds only v.
func Exactly(v Value) Interval { return Interval{v, Value{v.Kind, v.Number, v.Text + "\x00"}} }

// AllValues returns the interval that holds every value except Missing.
func AllValues() Interval { return Interval{Value{Number: math.Inf(-1)}, Value{Kind: Missing}} }

// Intersect returns the values that are in both lists of intervals.
func Intersect(some, others []Interval) (both []Interval) {
	for _, a := range some {
		for _, shared := range others {
			if a.From.Compare(shared.From) > 0 {
				shared.From = a.From
			}
			if a.To.Compare(shared.To) < 0 {
				shared.To = a.To
			}
			if shared.From.Compare(shared.To) < 0 {
				both = append(both, shared)
			}
		}
	}
	return both
}

// Condition describes a term of a query.
type Condition struct {
	Name     string  // the field; empty if the term applies to all fields
	Required bool    // whether every matching document satisfies the term
	Boost    float64 // what the term adds to the score
	// Intervals contain all values that can satisfy the term, and possibly others. They are
	// disjoint and in ascending order.
	Intervals []Interval
}

// Conditions returns the terms of the query in order, without the excluded terms. If there are
// conditions, a matching document satisfies at least one.
func (q *Query) Conditions() (all []Condition) {
	for i := range q.terms {
		if t := &q.terms[i]; t.sign != '-' {
			all = append(all, Condition{t.name, t.sign == '+', t.boost, t.intervals()})
		}
	}
	if len(all) == 1 {
		all[0].Required = true
	}
	return all
}

// Exclusions returns the excluded terms that name a field and have no pattern. Their intervals are
// exact, so no matching document has a value in them.
func (q *Query) Exclusions() (all []Condition) {
	for i := range q.terms {
		t := &q.terms[i]
		if t.sign == '-' && t.name != "" && t.test != like && t.test != matches {
			all = append(all, Condition{Name: t.name, Intervals: t.intervals()})
		}
	}
	return all
}

// Reads reports whether the result of Match can depend on the named field, or a field inside it.
func (q *Query) Reads(name string) bool {
	return slices.ContainsFunc(q.terms, func(t term) bool {
		return Within(t.name, name) || t.name == "" && t.test != anything
	})
}

// Within reports whether a dotted name refers to the given field, or to a field inside it.
func Within(name, field string) bool {
	rest, found := strings.CutPrefix(name, field)
	return found && (rest == "" || rest[0] == '.')
}

func (t *term) intervals() []Interval {
	from, to := math.Inf(-1), math.Inf(1)
	switch t.test {
	case anything:
		return []Interval{AllValues()}
	case equal:
		text := Exactly(TextValue(t.text))
		if t.sort == isNumber {
			return []Interval{Exactly(Value{Number: t.number}), text}
		}
		return []Interval{text}
	case like:
		return withPrefix(t.wild)
	case matches:
		return withPrefix(leadingLiteral(t.text[1 : len(t.text)-1]))
	case less:
		to = t.number
	case atMost:
		to = math.Nextafter(t.number, to)
	case more:
		from = math.Nextafter(t.number, to)
	case atLeast:
		from = t.number
	}
	kind := t.sort.kind()
	return []Interval{{Value{Kind: kind, Number: from}, Value{Kind: kind, Number: to}}}
}

// leadingLiteral returns the plain characters with which a valid regular expression begins.
func leadingLiteral(expression string) []rune {
	r, _ := syntax.Parse(expression, syntax.Perl)
	if r.Op == syntax.OpConcat {
		r = r.Sub[0]
	}
	if r.Op != syntax.OpLiteral || r.Flags&syntax.FoldCase != 0 {
		return nil
	}
	return r.Rune
}

// withPrefix returns intervals that hold every string that starts like the pattern, up to the
// pattern's first wildcard.
func withPrefix(pattern []rune) []Interval {
	// U+FFFD also ends the prefix, because it matches any invalid byte.
	ends := func(r rune) bool { return r < 0 || r == utf8.RuneError }
	if end := slices.IndexFunc(pattern, ends); end >= 0 {
		pattern = pattern[:end]
	}
	if len(pattern) == 0 {
		return []Interval{AllValues()}
	}
	prefix := string(pattern)
	end := []byte(prefix)
	end[len(end)-1]++ // cannot overflow, because UTF-8 never contains 0xff
	return append(timesWithPrefix(prefix),
		Interval{Value{Kind: Text, Text: prefix}, Value{Kind: Text, Text: string(end)}})
}

// timesWithPrefix returns an interval that holds every time whose text starts with the prefix, or
// nil if no time does. Times sort by instant, so the interval has a margin for time zones.
func timesWithPrefix(prefix string) []Interval {
	const days, margin = 3_652_425, 2 // days in the years 0 to 9999; days allowed for time zones
	day := func(n int) time.Time { return time.Date(0, 1, 1+n, 0, 0, 0, 0, time.UTC) }
	prefix = prefix[:min(len(prefix), len(time.DateOnly))]
	start := func(n int) string { return day(n).Format(time.DateOnly)[:len(prefix)] }
	from := search.Search(days, func(n int) bool { return start(n) >= prefix })
	to := search.Search(days, func(n int) bool { return start(n) > prefix })
	if from == to {
		return nil
	}
	at := func(n int) Value { return Value{Kind: Time, Number: float64(day(n).UnixMicro())} }
	return []Interval{{at(from - margin), at(to + margin)}}
}
