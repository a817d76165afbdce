package envelope

import (
	"strconv"
	"unicode/utf8"
)

// scan is an allocation-free parser for the JSON that SDKs usually send. It fails on anything else,
// such as non-ASCII strings, and the caller falls back to encoding/json. Package jsonscan is
// not an option, because it needs valid JSON, and validating takes longer than this whole scan.
type scan struct {
	text   []byte
	at     int
	failed bool
}

// peek skips whitespace and returns the next byte, or 0 at the end.
func (s *scan) peek() byte {
	for ; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; c {
		case ' ', '\t', '\r', '\n':
		default:
			return c
		}
	}
	return 0
}

// take consumes c if it is next and reports whether it did.
func (s *scan) take(c byte) bool {
	if s.failed || s.peek() != c {
		return false
	}
	s.at++
	return true
}

// want consumes c or fails the scan.
func (s *scan) want(c byte) { s.failed = !s.take(c) }

// more reports whether an object or array has another element before its closing delimiter. It
// consumes the comma between elements. Set *first to true before the first call, when no comma is
// expected.
func (s *scan) more(first *bool, end byte) bool {
	if s.take(end) || s.failed {
		return false
	}
	if !*first {
		s.want(',')
	}
	*first = false
	return !s.failed
}

// name parses an object key and the colon after it.
func (s *scan) name() []byte {
	name := s.string()
	s.want(':')
	return name
}

// string parses a JSON string without escapes and returns its contents.
func (s *scan) string() []byte {
	if s.want('"'); s.failed {
		return nil
	}
	from := s.at
	for ; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; {
		case c == '"':
			s.at++
			return s.text[from : s.at-1]
		case c == '\\' || c < ' ' || c >= utf8.RuneSelf:
			s.failed = true
			return nil
		}
	}
	s.failed = true
	return nil
}

// int parses an integer, which may be quoted.
func (s *scan) int() int64 {
	if s.peek() == '"' {
		return s.parse(s.string())
	}
	from := s.at
	for s.at < len(s.text) && (s.text[s.at] == '-' || s.text[s.at] >= '0' && s.text[s.at] <= '9') {
		s.at++
	}
	return s.parse(s.text[from:s.at])
}

func (s *scan) parse(digits []byte) int64 {
	n, err := strconv.ParseInt(string(digits), 10, 64)
	s.failed = s.failed || err != nil
	return n
}

// bool parses true or false.
func (s *scan) bool() bool {
	s.peek()
	for _, word := range [...]string{"true", "false"} {
		if end := s.at + len(word); end <= len(s.text) && string(s.text[s.at:end]) == word {
			s.at = end
			return word == "true"
		}
	}
	s.failed = true
	return false
}
