package query

import (
	"regexp"
	"unicode/utf8"
)

// Query is a parsed query string.
type Query struct {
	terms []term
	one   bool // at least one optional term must match
	steps int  // cost of wildcards and regular expressions per byte of a document's strings
}

// term is one condition in a query.
type term struct {
	source string  // original text, without the sign and boost
	name   string  // field name; empty matches any field
	boost  float64 // added to the score on a match
	sign   byte    // '+' if required, '-' if excluded, or 0 if optional
	test

	sort   sort    // type of the operand: string, number or time
	text   string  // string operand
	number float64 // numeric or time operand
	wild   []rune  // wildcard pattern
	regexp *regexp.Regexp
	steps  int // cost of the pattern per byte of a string
}

// test is a term's comparison operator.
type test uint8

const (
	anything test = iota // a lone *, which matches even an empty document
	equal
	less
	atMost
	more
	atLeast
	like
	matches
)

// Match reports whether d matches the query. score is the sum of the matching terms' boosts.
func (q *Query) Match(d Document) (score float64, is bool) {
	some := !q.one
	for i := range q.terms {
		t := &q.terms[i]
		switch holds := t.holds(&d); {
		case holds && t.sign == '-', !holds && t.sign == '+':
			return 0, false
		case holds:
			score += t.boost
			some = true
		}
	}
	return score, some
}

// Cost estimates the work that Match does for a document, in abstract steps.
func (q *Query) Cost(d Document) int { return cost(len(q.terms), q.steps, d.bytes) }

// FieldCost is slower and more exact than Cost. It counts only the values that each term reads.
func (q *Query) FieldCost(d Document) int {
	steps := 1 + len(q.terms)
	for i := range q.terms {
		t := &q.terms[i]
		for _, v := range d.named(t.name) {
			if t.name != "" && v.name != t.name {
				break
			}
			steps += 1 + t.steps*len(v.text)
		}
	}
	return steps
}

// Steps measures the query's complexity. It is the estimated cost of matching a document that has
// one byte of text.
func (q *Query) Steps() int { return cost(len(q.terms), q.steps, 1) }

func cost(terms, perByte, bytes int) int { return 1 + terms + perByte*bytes }

func (t *term) holds(d *Document) bool {
	if t.test == anything {
		return true
	}
	all := d.named(t.name)
	for i := range all {
		v := &all[i]
		if t.name != "" && v.name != t.name {
			return false
		}
		if t.is(v) {
			return true
		}
	}
	return false
}

func (t *term) is(v *value) bool {
	switch t.test {
	case equal:
		if v.sort == isNumber {
			return t.sort == isNumber && t.number == v.number
		}
		return t.text == v.text
	case like:
		return fits(t.wild, v.text) // a number has empty text, so only * matches it
	case matches:
		return v.sort != isNumber && t.regexp.MatchString(v.text)
	}
	if v.sort != t.sort {
		return false
	}
	switch t.test {
	case less:
		return v.number < t.number
	case atMost:
		return v.number <= t.number
	case more:
		return v.number > t.number
	}
	return v.number >= t.number
}

// Wildcards in term.wild. They are negative, so they cannot collide with real runes.
const (
	anyText rune = -1 - iota
	anyRune
)

// fits reports whether a string matches a wildcard pattern. On a mismatch it backtracks only to the
// latest *, which then consumes one more character.
func fits(pattern []rune, of string) bool {
	next, at := 0, 0
	star, taken := -1, 0 // pattern and text positions to backtrack to
	for at < len(of) {
		r, size := utf8.DecodeRuneInString(of[at:])
		switch {
		case next < len(pattern) && pattern[next] == anyText:
			next++
			star, taken = next, at
		case next < len(pattern) && (pattern[next] == r || pattern[next] == anyRune):
			next++
			at += size
		case star >= 0:
			_, size = utf8.DecodeRuneInString(of[taken:])
			taken += size
			next, at = star, taken
		default:
			return false
		}
	}
	for next < len(pattern) && pattern[next] == anyText {
		next++
	}
	return next == len(pattern)
}
