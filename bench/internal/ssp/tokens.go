package ssp

import (
	"bufio"
	"bytes"
	"io"
)

// Tokens counts four-digit numbers on "%Elo" lines, except years. These numbers are ratings. Tokens
// does not use the parser, so comparing the two counts shows whether Read silently dropped any.
func Tokens(r io.Reader) (int, error) {
	s := bufio.NewScanner(r)
	s.Buffer(make([]byte, 64<<10), LineBytesMax)
	n, line := 0, 0
	for ; s.Scan(); line++ {
		if i := bytes.Index(s.Bytes(), []byte("%Elo")); i >= 0 {
			n += tokens(s.Bytes()[i:])
		}
	}
	if err := s.Err(); err != nil {
		return n, unreadable("count ratings", line, err)
	}
	return n, nil
}

func tokens[T string | []byte](text T) int {
	n, digits := 0, 0
	for i := range len(text) {
		if c := text[i]; c >= '0' && c <= '9' {
			digits++
			continue
		} else if digits == 4 && c != ':' {
			n++
		}
		digits = 0
	}
	if digits == 4 {
		n++
	}
	return n
}
