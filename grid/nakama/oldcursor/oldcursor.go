// Package oldcursor reads the pagination cursors that a Nakama server issued, so that cursors which
// a game saved keep working after an import.
//
// Such a cursor is a small struct in Go's gob encoding, wrapped in base64. Package encoding/gob is
// not designed for untrusted input, so this package reads only the part of the format that cursors
// use. Its time and memory are linear in the length of the text, which is limited.
package oldcursor

import (
	"encoding/base64"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
)

// longestText is the length in bytes above which a text cannot be one of Nakama's cursors.
const longestText = 4 << 10

// Cursor holds a cursor's fields by name. A missing field reads as zero, because gob omits zero
// values.
type Cursor map[string]any

// Parse decodes a cursor whose struct type has the given name in Nakama, such as "edgeListCursor".
// It returns false for any other text, including Throng's own cursors.
func Parse(text, typeName string) (Cursor, bool) {
	return Decode(Bytes(text), typeName)
}

// Bytes removes the base64 from any of Nakama's cursors. It returns nil for other text.
func Bytes(text string) []byte {
	if len(text) > longestText {
		return nil
	}
	b, err := base64.RawURLEncoding.DecodeString(strings.Map(urlAlphabet, text))
	if c, _ := decode(b); c == nil || err != nil {
		return nil
	}
	return b
}

// Decode is like Parse, for a cursor without its base64.
func Decode(b []byte, typeName string) (Cursor, bool) {
	if len(b) > longestText || len(b) < len(typeName) {
		return nil, false
	}
	c, name := decode(b)
	return c, name == typeName
}

// urlAlphabet maps every variant of base64 to the URL variant without padding. A space is a plus
// sign that the client did not escape in a query string.
func urlAlphabet(r rune) rune {
	switch r {
	case '+', ' ':
		return '-'
	case '/':
		return '_'
	case '=':
		return -1
	}
	return r
}

// Int returns a signed or unsigned integer field.
func (c Cursor) Int(field string) int64 {
	n, _ := c[field].(int64)
	return n
}

// Bool returns a boolean field.
func (c Cursor) Bool(field string) bool { return c.Int(field) != 0 }

// Text returns a string or byte slice field.
func (c Cursor) Text(field string) string {
	text, _ := c[field].(string)
	return text
}

// ID returns a field that holds a UUID, as 16 bytes or as text. Any other value gives the zero id.
func (c Cursor) ID(field string) grid.ID {
	text := c.Text(field)
	if len(text) == len(grid.ID{}) {
		return grid.ID([]byte(text))
	}
	id, _ := grid.ParseID(text)
	return id
}

// Time returns a field that holds a time.Time or a protobuf Timestamp. Any other value gives the
// zero time.
func (c Cursor) Time(field string) (t time.Time) {
	if stamp, ok := c[field].(Cursor); ok {
		return time.Unix(stamp.Int("Seconds"), stamp.Int("Nanos"))
	}
	if t.UnmarshalBinary([]byte(c.Text(field))) != nil {
		return time.Time{}
	}
	return t
}
