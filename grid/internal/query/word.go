package query

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
)

// word is a query token, not yet unescaped.
type word struct {
	raw    string
	at     int // byte offset in the query
	quoted bool
	has    class // the kinds of unescaped special characters in the word
}

// class is a bit set of the kinds of special characters.
type class uint8

const (
	space class = 1 << iota
	colon
	suffix
	quote
	escape
	wildcard
)

var classes = [256]class{' ': space, '\t': space, '\r': space, '\n': space, ':': colon,
	'^': suffix, '~': suffix, '"': quote, '\\': escape, '*': wildcard, '?': wildcard}

// word reads one token. A quoted token ends at its closing quote, and any other at the first
// character in one of the given classes.
func (s *scanner) word(ends class) (w word, err error) {
	w.at = s.at
	if w.quoted = s.take(`"`); w.quoted {
		ends = quote
	}
	from, at := s.at, s.at
	for ; at < len(s.text) && classes[s.text[at]]&ends == 0; at++ {
		c := classes[s.text[at]]
		if w.has |= c; c == escape {
			at++
		}
	}
	s.at = min(at, len(s.text))
	w.raw = s.text[from:s.at]
	if w.quoted && !s.take(`"`) {
		return w, s.wrong(w.at, "the quotes are not closed")
	}
	return w, nil
}

// reserved lists the characters that a backslash escapes. Before any other character the backslash
// is kept, for regular expressions.
const reserved = "+-=&|><!(){}[]^\"~*?:\\/ "

// each calls f with each character of the word and whether it was escaped.
func (w *word) each(f func(r rune, plain bool)) {
	escaped := false
	for _, r := range w.raw {
		switch {
		case escaped && !strings.ContainsRune(reserved, r):
			f('\\', true)
			f(r, true)
		case escaped:
			f(r, true)
		case r != '\\':
			f(r, false)
		}
		escaped = r == '\\' && !escaped
	}
	if escaped {
		f('\\', true)
	}
}

// text returns the word without its escapes.
func (w *word) text() string {
	if w.has&escape == 0 {
		return w.raw
	}
	var b strings.Builder
	w.each(func(r rune, _ bool) { b.WriteRune(r) })
	return b.String()
}

// pattern converts the word to a wildcard pattern, replacing unescaped * and ? with anyText and
// anyRune.
func (w *word) pattern() (all []rune) {
	w.each(func(r rune, plain bool) {
		switch {
		case !plain && r == '*':
			r = anyText
		case !plain && r == '?':
			r = anyRune
		}
		all = append(all, r)
	})
	return all
}

// compile returns an anchored regular expression and its matching cost per input byte.
func compile(text string) (r *regexp.Regexp, steps int, err error) {
	tree, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		var e *syntax.Error
		errors.As(err, &e)
		return nil, 0, fmt.Errorf("a regular expression cannot be read: %s: %q", e.Code, e.Expr)
	}
	if steps = stepsOf(tree); steps > RegexpStepsMax {
		return nil, steps, fmt.Errorf(
			"a regular expression of %d steps, as often as they are repeated: use up to %d",
			steps, RegexpStepsMax)
	}
	r, err = regexp.Compile(`\A(?s:` + text + `)\z`)
	return r, steps, err
}

// stepsOf returns about how large a regular expression becomes once it is compiled.
func stepsOf(r *syntax.Regexp) int {
	steps := 1
	if r.Op == syntax.OpLiteral {
		steps = len(r.Rune)
	}
	for _, sub := range r.Sub {
		steps += stepsOf(sub)
	}
	if r.Op == syntax.OpRepeat {
		steps *= max(r.Min, r.Max, 1)
	}
	return steps
}
