// Package pattern implements Lua's pattern matching with a work budget. Some patterns take high
// polynomial time, and gopher-lua's own matcher cannot be interrupted.
package pattern

import (
	"slices"
	"strings"
)

// capturesMax is how many captures a pattern may have.
const capturesMax = 32

// depthMax limits the matcher's recursion. Only patterns with very many items reach it.
const depthMax = 200

// stepsAtOnce is how many matching steps are counted before they are reported to the callback given
// to New.
const stepsAtOnce = 1024

// Capture locates a captured substring by its Start and End offsets. If IsPosition is set, it comes
// from an empty capture "()", which captures only a position.
type Capture struct {
	Start, End int
	IsPosition bool
}

// Match holds the position of a match and its captures.
type Match struct {
	Start, End int
	Captures   []Capture
}

// Error describes an invalid pattern.
type Error string

func (e Error) Error() string { return string(e) }

// Pattern matches one Lua pattern against one string.
type Pattern struct {
	text, pattern string
	anchored      bool
	work          func(steps int)
	steps, depth  int
	captures      [capturesMax]Capture
	open          [capturesMax]bool // the capture has no end yet
	count         int               // the number of captures
}

// New returns a matcher for a pattern and a text. The matcher periodically reports its step count
// to the callback, which may panic to abort the match.
func New(text, pattern string, work func(steps int)) *Pattern {
	p := &Pattern{text: text, pattern: pattern, work: work}
	p.pattern, p.anchored = strings.CutPrefix(pattern, "^")
	return p
}

// Next returns the first match that starts at or after the given offset, or nil.
func (m *Pattern) Next(from int) (found *Match, err error) {
	defer func() {
		switch e := recover().(type) {
		case nil:
		case Error:
			found, err = nil, e
		default:
			panic(e)
		}
	}()
	for at := from; at <= len(m.text); at++ {
		m.count, m.depth = 0, 0
		if end := m.match(at, 0); end >= 0 {
			if slices.Contains(m.open[:m.count], true) {
				panic(Error("unfinished capture"))
			}
			return &Match{at, end, append([]Capture(nil), m.captures[:m.count]...)}, nil
		}
		if m.anchored {
			break
		}
	}
	return nil, nil
}

func (m *Pattern) step() {
	if m.steps++; m.steps%stepsAtOnce == 0 {
		m.work(stepsAtOnce)
	}
}

// match matches pattern[p:] against text[s:]. It returns the end of the match, or -1.
func (m *Pattern) match(s, p int) int {
	if m.depth++; m.depth > depthMax {
		panic(Error("pattern too complex"))
	}
	defer func() { m.depth-- }()
	for {
		m.step()
		if p == len(m.pattern) {
			return s
		}
		switch c := m.pattern[p]; {
		case c == '(' && p+1 < len(m.pattern) && m.pattern[p+1] == ')':
			return m.begin(s, p+2, true)
		case c == '(':
			return m.begin(s, p+1, false)
		case c == ')':
			return m.end(s, p+1)
		case c == '$' && p+1 == len(m.pattern):
			if s == len(m.text) {
				return s
			}
			return -1
		case c == '%' && p+1 < len(m.pattern):
			next, end, is := m.special(s, p+1)
			if !is {
				break
			}
			if next < 0 {
				return -1
			}
			s, p = next, end
			continue
		}
		end := m.classEnd(p)
		item := byte(0)
		if end < len(m.pattern) {
			item = m.pattern[end]
		}
		switch item {
		case '?':
			if m.single(s, p, end) {
				if at := m.match(s+1, end+1); at >= 0 {
					return at
				}
			}
			p = end + 1
		case '*':
			return m.most(s, p, end, 0)
		case '+':
			return m.most(s, p, end, 1)
		case '-':
			return m.least(s, p, end)
		default:
			if !m.single(s, p, end) {
				return -1
			}
			s, p = s+1, end
		}
	}
}

// special matches the escapes %b, %f and %1 to %9. It returns the next positions in the text (-1 if
// there is no match) and in the pattern. The boolean result is false for any other escape.
func (m *Pattern) special(s, p int) (at, end int, is bool) {
	switch c := m.pattern[p]; {
	case c == 'b':
		if p+2 >= len(m.pattern) {
			panic(Error("missing arguments to '%b'"))
		}
		return m.balance(s, m.pattern[p+1], m.pattern[p+2]), p + 3, true
	case c == 'f':
		p++
		if p == len(m.pattern) || m.pattern[p] != '[' {
			panic(Error("missing '[' after '%f' in pattern"))
		}
		end = m.classEnd(p)
		before, now := byte(0), byte(0)
		if s > 0 {
			before = m.text[s-1]
		}
		if s < len(m.text) {
			now = m.text[s]
		}
		if m.set(before, p, end-1) || !m.set(now, p, end-1) {
			return -1, end, true
		}
		return s, end, true
	case c >= '0' && c <= '9':
		i := int(c - '1')
		if i < 0 || i >= m.count || m.open[i] {
			panic(Error("invalid capture index"))
		}
		text := m.text[m.captures[i].Start:m.captures[i].End]
		if m.captures[i].IsPosition || !strings.HasPrefix(m.text[s:], text) {
			return -1, p + 1, true
		}
		return s + len(text), p + 1, true
	}
	return 0, 0, false
}

// balance implements %b. It returns the end of the balanced substring at s, or -1.
func (m *Pattern) balance(s int, begin, end byte) int {
	if s >= len(m.text) || m.text[s] != begin {
		return -1
	}
	depth := 1
	for s++; s < len(m.text); s++ {
		m.step()
		switch m.text[s] {
		case end:
			if depth--; depth == 0 {
				return s + 1
			}
		case begin:
			depth++
		}
	}
	return -1
}

// begin opens a capture and matches the rest of the pattern.
func (m *Pattern) begin(s, p int, position bool) int {
	if m.count == capturesMax {
		panic(Error("too many captures"))
	}
	m.captures[m.count], m.open[m.count] = Capture{s, s, position}, !position
	m.count++
	at := m.match(s, p)
	if at < 0 {
		m.count--
	}
	return at
}

// end closes the innermost open capture and matches the rest of the pattern.
func (m *Pattern) end(s, p int) int {
	i := m.count - 1
	for i >= 0 && !m.open[i] {
		i--
	}
	if i < 0 {
		panic(Error("invalid pattern capture"))
	}
	m.open[i], m.captures[i].End = false, s
	at := m.match(s, p)
	if at < 0 {
		m.open[i] = true
	}
	return at
}

// most matches as many repetitions of a character class as possible (* and +), followed by the rest
// of the pattern. The least argument is the minimum number of repetitions.
func (m *Pattern) most(s, p, end, least int) int {
	n := 0
	for m.single(s+n, p, end) {
		m.step()
		n++
	}
	for ; n >= least; n-- {
		if at := m.match(s+n, end+1); at >= 0 {
			return at
		}
	}
	return -1
}

// least matches as few repetitions of a character class as possible (-), followed by the rest of
// the pattern.
func (m *Pattern) least(s, p, end int) int {
	for {
		if at := m.match(s, end+1); at >= 0 {
			return at
		}
		if !m.single(s, p, end) {
			return -1
		}
		s++
	}
}
