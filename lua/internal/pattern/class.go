package pattern

import "strings"

// classEnd returns the end of the character class that starts at p.
func (m *Pattern) classEnd(p int) int {
	c := m.pattern[p]
	p++
	switch c {
	case '%':
		if p == len(m.pattern) {
			panic(Error("malformed pattern (ends with '%')"))
		}
		return p + 1
	case '[':
		if p < len(m.pattern) && m.pattern[p] == '^' {
			p++
		}
		for first := true; first || p >= len(m.pattern) || m.pattern[p] != ']'; first = false {
			if p >= len(m.pattern) {
				panic(Error("malformed pattern (missing ']')"))
			}
			if p++; m.pattern[p-1] == '%' {
				p++
			}
		}
		return p + 1
	}
	return p
}

// single reports whether text[s] matches the character class pattern[p:end].
func (m *Pattern) single(s, p, end int) bool {
	if s >= len(m.text) {
		return false
	}
	switch c := m.pattern[p]; c {
	case '.':
		return true
	case '%':
		return isOf(m.text[s], m.pattern[p+1])
	case '[':
		return m.set(m.text[s], p, end-1)
	default:
		return c == m.text[s]
	}
}

// set reports whether c matches a character set such as [a-z]. p and end are the offsets of the
// set's brackets in the pattern.
func (m *Pattern) set(c byte, p, end int) bool {
	is := true
	p++
	if m.pattern[p] == '^' {
		is = false
		p++
	}
	for ; p < end; p++ {
		switch {
		case m.pattern[p] == '%' && p+1 < end:
			p++
			if isOf(c, m.pattern[p]) {
				return is
			}
		case p+2 < end && m.pattern[p+1] == '-':
			if m.pattern[p] <= c && c <= m.pattern[p+2] {
				return is
			}
			p += 2
		case m.pattern[p] == c:
			return is
		}
	}
	return !is
}

// isOf reports whether c belongs to a class such as %a or %d, given the class's letter.
func isOf(c, class byte) bool {
	lower := class | 0x20
	is := false
	switch lower {
	case 'a':
		is = isLetter(c)
	case 'd':
		is = c >= '0' && c <= '9'
	case 'l':
		is = c >= 'a' && c <= 'z'
	case 's':
		is = c == ' ' || c >= '\t' && c <= '\r'
	case 'u':
		is = c >= 'A' && c <= 'Z'
	case 'w':
		is = isLetter(c) || c >= '0' && c <= '9'
	case 'x':
		is = strings.IndexByte("0123456789abcdefABCDEF", c) >= 0
	case 'p':
		is = c > ' ' && c < 0x7f && !isLetter(c) && (c < '0' || c > '9')
	case 'c':
		is = c < ' ' || c == 0x7f
	case 'z':
		is = c == 0
	default:
		return c == class
	}
	if class < 'a' { // an upper-case letter negates the class: %D matches any non-digit
		return !is
	}
	return is
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }
