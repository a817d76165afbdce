package envelope

import (
	"encoding/hex"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// idBytes is the length of a UUID in text form.
const idBytes = 36

// idParts gives the text offset and byte count of each group in a UUID.
var idParts = [...]struct{ text, digits int }{{0, 4}, {9, 2}, {14, 2}, {19, 2}, {24, 6}}

// appendID appends an id as grid.ID.String writes it.
func appendID(b []byte, id grid.ID) []byte {
	from := 0
	for i, part := range idParts {
		if i > 0 {
			b = append(b, '-')
		}
		b = hex.AppendEncode(b, id[from:from+part.digits])
		from += part.digits
	}
	return b
}

// readID reads an id from a client. Some engines print UUIDs in upper case, which Nakama accepts.
func readID(text string) (grid.ID, error) {
	if id, is := parseID([]byte(text)); is {
		return id, nil
	}
	return grid.ParseID(strings.ToLower(text))
}

// parseID is grid.ParseID without allocations.
func parseID(text []byte) (id grid.ID, is bool) {
	if len(text) != idBytes {
		return id, false
	}
	from := 0
	for i, part := range idParts {
		if i > 0 && text[part.text-1] != '-' {
			return grid.ID{}, false
		}
		for n := range part.digits {
			high, low := digit(text[part.text+2*n]), digit(text[part.text+2*n+1])
			if high|low > 0xf {
				return grid.ID{}, false
			}
			id[from+n] = high<<4 | low
		}
		from += part.digits
	}
	return id, true
}

// digit returns the value of a lower-case hexadecimal digit, or 0xff.
func digit(c byte) byte {
	switch {
	case c >= '0' && c <= '9':
		return c - '0'
	case c >= 'a' && c <= 'f':
		return c - 'a' + 10
	}
	return 0xff
}
