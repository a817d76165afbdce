package jsonscan

import (
	"bytes"
	"unicode/utf8"
)

// Tokens is the unread part of a valid JSON document. Unlike a recursive use of the function Next,
// it reads nested values in one pass.
type Tokens []byte

// Next returns the next bracket, key or scalar value. The token is empty at the end.
func (t *Tokens) Next() (token []byte) {
	b, end := *t, 1
	for len(b) > 0 && (b[0] <= ' ' || b[0] == ',' || b[0] == ':') {
		b = b[1:]
	}
	if len(b) == 0 {
		return nil
	}
	if b[0] != '{' && b[0] != '[' && !Closes(b) {
		end = endOf(b)
	}
	*t = b[end:]
	return b[:end]
}

// Closes reports whether a token ends an object or array.
func Closes(token []byte) bool { return token[0] == '}' || token[0] == ']' }

// Unquote returns the content of a string token. Invalid UTF-8 becomes U+FFFD.
func Unquote(token []byte) string {
	if bytes.IndexByte(token, '\\') < 0 && utf8.Valid(token) {
		return string(token[1 : len(token)-1])
	}
	text, _ := unmarshal(token) // the token is valid
	return text
}
