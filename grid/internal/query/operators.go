package query

import (
	"strings"

	"github.com/thronggrid/throng/grid"
)

// The right forms, for the errors of CheckOperators.
const (
	formOfAnd = "put + before each required term, as in +a:1 +b:2"
	formOfOr  = "write a:1 b:2 to require one of the terms, or +a:/one|two/ for one of the values"
	formOfNot = "put - before the term to exclude, as in -a:1"
	formOfAll = "write +a:1 +b:2 for both terms, a:1 b:2 for either, +a:/one|two/ for one of " +
		"the values, or +n:>=1 +n:<=5 for a range"
)

var operators = [...]struct{ word, form string }{
	{"AND", formOfAnd}, {"&&", formOfAnd}, {"OR", formOfOr}, {"||", formOfOr}, {"NOT", formOfNot},
}

// CheckOperators refuses the operators and brackets of other query languages. Parse takes them for
// text to find, so the query would silently match the wrong documents. Nakama accepts them, and so
// its API and runtime functions are exempt. Parse reports all other mistakes.
func CheckOperators(c *grid.Caller, text string) error {
	if c.Nakama || c.Script || len(text) > BytesMax {
		return nil
	}
	in := scanner{text: text}
	for in.skipSpace(); in.at < len(text); in.skipSpace() {
		_ = in.take("+") || in.take("-")
		w, _ := in.word(space | colon)
		if err := in.checkOperator(w); err != nil {
			return err
		}
		if !in.take(":") {
			continue
		}
		_ = in.take(">=") || in.take("<=") || in.take(">") || in.take("<")
		value, _ := in.word(space)
		if err := in.checkBrackets(value); err != nil {
			return err
		}
	}
	return nil
}

// checkOperator checks the word with which a term starts.
func (s *scanner) checkOperator(w word) error {
	if w.quoted {
		return nil
	}
	if strings.HasPrefix(w.raw, "!") {
		return s.wrong(w.at, "there is no operator !: %s", formOfNot)
	}
	isName := strings.HasPrefix(s.text[s.at:], ":")
	for _, o := range operators {
		if !isName && strings.EqualFold(w.raw, o.word) {
			return s.wrong(w.at, "there is no operator %s: %s", w.raw, o.form)
		}
	}
	return s.checkBrackets(w)
}

func (s *scanner) checkBrackets(w word) error {
	if w.quoted || isRegexp(w.raw) {
		return nil
	}
	for i := 0; i < len(w.raw); i++ {
		switch w.raw[i] {
		case '\\':
			i++
		case '(', ')', '[', ']', '{', '}':
			return s.wrong(w.at+i, "brackets do not group: %s; to find a bracket, put the value "+
				"in quotes", formOfAll)
		}
	}
	return nil
}

// isRegexp reports whether a word is a regular expression, possibly with a boost.
func isRegexp(raw string) bool {
	end := strings.LastIndexByte(raw, '/')
	if end <= 0 || raw[0] != '/' {
		return false
	}
	return end == len(raw)-1 || raw[end+1] == '^'
}
