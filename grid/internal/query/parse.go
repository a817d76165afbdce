package query

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/fault"
)

// Parse parses a query string. Its errors are suitable for clients.
func Parse(text string) (*Query, error) {
	q := &Query{one: true, terms: make([]term, 0, min(1+strings.Count(text, " "), TermsMax))}
	err := eachTerm(text, func(t term, steps int) {
		t.steps = steps
		q.terms = append(q.terms, t)
		q.steps += steps
	})
	if err != nil {
		return nil, err
	}
	plain := 0
	for i := range q.terms {
		switch q.terms[i].sign {
		case '+':
			q.one = false
		case 0:
			plain++
		}
	}
	q.one = q.one && plain > 0
	return q, nil
}

// Check validates a query and returns its matching cost (see Query.Steps), without building a
// Query.
func Check(text string) (steps int, err error) {
	var terms, perByte int
	err = eachTerm(text, func(_ term, more int) { terms, perByte = terms+1, perByte+more })
	return cost(terms, perByte, 1), err
}

// eachTerm parses text and calls f with each term and its matching cost per input byte.
func eachTerm(text string, f func(t term, steps int)) error {
	switch {
	case len(text) > BytesMax:
		return fault.OverLimit("a query of %d bytes: use up to %d", len(text), BytesMax)
	case !utf8.ValidString(text):
		return fault.New(fault.InvalidArgument, "the query %q is not UTF-8: send text", text)
	}
	in, n, total := scanner{text: text}, 0, 0
	for in.skipSpace(); in.at < len(text); in.skipSpace() {
		if n++; n > TermsMax {
			return in.overLimit(in.at, "there are more than %d terms", TermsMax)
		}
		t, steps, err := in.term()
		if err != nil {
			return err
		}
		if total += steps; total > stepsMax {
			return in.wrong(in.at, "the patterns have more than %d steps together", stepsMax)
		}
		f(t, steps)
	}
	return nil
}

// scanner tracks the parser's position in a query.
type scanner struct {
	text string
	at   int
}

// wrong returns a syntax error at the given byte offset.
func (s *scanner) wrong(at int, format string, args ...any) error {
	e := fault.New(fault.InvalidArgument, format, args...)
	e.Message = "the query is wrong at character " +
		strconv.Itoa(1+utf8.RuneCountInString(s.text[:at])) + ": " + e.Message
	return e
}

// overLimit is like wrong, for a query that is too large.
func (s *scanner) overLimit(at int, format string, args ...any) error {
	return fault.OverLimit("%s", fault.Of(s.wrong(at, format, args...)).Message)
}

func (s *scanner) skipSpace() {
	for s.at < len(s.text) && classes[s.text[s.at]]&space != 0 {
		s.at++
	}
}

// take consumes prefix if it comes next, and reports whether it did.
func (s *scanner) take(prefix string) bool {
	is := strings.HasPrefix(s.text[s.at:], prefix)
	if is {
		s.at += len(prefix)
	}
	return is
}

// term parses one term and returns it with its matching cost per input byte.
func (s *scanner) term() (t term, steps int, err error) {
	t.boost = 1
	if c := s.text[s.at]; c == '+' || c == '-' {
		t.sign = c
		s.at++
	}
	from := s.at
	w, err := s.word(space | colon | suffix)
	if err == nil && s.take(":") {
		if t.name = w.text(); t.name == "" {
			return t, 0, s.wrong(from, "a name is missing before the colon")
		}
		steps, err = s.value(&t)
	} else if err == nil {
		steps, err = t.find(s, w)
	}
	if err != nil {
		return t, 0, err
	}
	t.source = s.text[from:s.at]
	return t, steps, s.boost(&t)
}

// value parses the part of a term after the colon.
func (s *scanner) value(t *term) (steps int, err error) {
	compares := equal
	switch {
	case s.take(">="):
		compares = atLeast
	case s.take(">"):
		compares = more
	case s.take("<="):
		compares = atMost
	case s.take("<"):
		compares = less
	}
	w, err := s.word(space | suffix)
	if err != nil {
		return 0, err
	}
	if compares == equal {
		return t.find(s, w)
	}
	t.test = compares
	is := false
	if w.quoted {
		t.sort = isTime
		t.number, is = parseTime(w.text())
	} else {
		t.sort = isNumber
		t.number, is = numberOf(w.raw)
	}
	if !is {
		return 0, s.wrong(w.at, `%q is no number, nor a date in quotes like "2026-01-31"`, w.raw)
	}
	return 0, nil
}

// find sets up the term to match the word w as a literal, wildcard pattern or regular expression.
func (t *term) find(s *scanner, w word) (steps int, err error) {
	t.text, t.test = w.text(), equal
	if number, is := numberOf(t.text); is {
		t.number, t.sort = number, isNumber
	}
	switch {
	case w.quoted:
	case t.text == "":
		return 0, s.wrong(w.at, `something to look for is missing; for no text write ""`)
	case w.raw == "*" && t.name == "":
		t.test = anything
	case len(t.text) > 1 && t.text[0] == '/' && t.text[len(t.text)-1] == '/':
		t.test = matches
		t.regexp, steps, err = compile(t.text[1 : len(t.text)-1])
		if steps > RegexpStepsMax {
			return 0, s.overLimit(w.at, "%v", err)
		} else if err != nil {
			return 0, s.wrong(w.at, "%v", err)
		}
	case w.has&wildcard != 0:
		t.test, t.wild = like, w.pattern()
		steps = 1 + len(t.wild)/4 // wildcards are cheaper than regular expressions
	}
	return steps, nil
}

// boost parses a term's optional ^ suffix.
func (s *scanner) boost(t *term) error {
	from := s.at
	switch {
	case s.take("~"):
		return s.wrong(from, `~ for similar texts is not known here: use * and ?, or write \~`)
	case s.take("^"):
		end := strings.IndexAny(s.text[s.at:]+" ", " \t\r\n")
		number, is := numberOf(s.text[s.at : s.at+end])
		if !is || number < 0 {
			return s.wrong(from, `a ^ is followed by what the term counts, like ^2; or write \^`)
		}
		t.boost = number
		s.at += end
	case s.at < len(s.text) && classes[s.text[s.at]]&space == 0:
		return s.wrong(s.at, "a space is missing between two terms")
	}
	return nil
}

func numberOf(text string) (float64, bool) {
	if text == "" || text[0] > '9' { // most inputs are words, and a ParseFloat error allocates
		return 0, false
	}
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil && !math.IsInf(n, 0) && !math.IsNaN(n)
}
