package importer

import (
	"encoding/json"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/nakama/alias"
)

// Limits that keep JSON well within what PostgreSQL's jsonb can parse.
const (
	jsonDepthMax          = 2000
	jsonNumberBytesMax    = 6000
	jsonExponentDigitsMax = 4
)

const badCharacter = "has a character that PostgreSQL cannot store, such as U+0000"

// fitJSON is fitText for a jsonb column. Any player can store such text, and PostgreSQL would fail
// the whole export for it.
func fitJSON(text string) (fitted, problem string) {
	if !utf8.ValidString(text) {
		text, problem = strings.ToValidUTF8(text, "\ufffd"), badCharacter
	}
	b := []byte(text)
	if !json.Valid(b) {
		b, problem = []byte(alias.Object(text)), `is not JSON, and becomes {"text": …}`
	}
	depth, quoted := 0, false
	for i := 0; i < len(b); i++ {
		switch c := b[i]; {
		case c == '\\':
			size, storable := escapeAt(b[i:])
			if !storable {
				copy(b[i:], `\ufffd`)
				problem = badCharacter
			}
			i += size - 1
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[' || c == '{':
			if depth++; depth > jsonDepthMax {
				return "", "is nested too deeply for PostgreSQL"
			}
		case c == ']' || c == '}':
			depth--
		case c >= '0' && c <= '9':
			size, storable := numberAt(b[i:])
			if i += size - 1; !storable {
				return "", "has a number that is too large or too precise for PostgreSQL"
			}
		}
	}
	if problem != "" {
		text = string(b)
	}
	return text, problem
}

// escapeAt returns the length of the escape at the start of valid JSON text. PostgreSQL cannot
// store U+0000, or half of a surrogate pair.
func escapeAt(b []byte) (size int, storable bool) {
	const unit = len(`\u0000`)
	code := func(b []byte) rune {
		if len(b) < unit || b[0] != '\\' || b[1] != 'u' {
			return -1
		}
		n, _ := strconv.ParseUint(string(b[2:unit]), 16, 16)
		return rune(n)
	}
	switch r := code(b); {
	case r < 0:
		return 2, true
	case utf16.DecodeRune(r, code(b[unit:])) != utf8.RuneError:
		return 2 * unit, true
	default:
		return unit, r != 0 && !utf16.IsSurrogate(r)
	}
}

// numberAt returns the length of the number at the start of valid JSON text.
func numberAt(b []byte) (size int, storable bool) {
	exponent := -1 // its digits
	for ; size < len(b) && strings.IndexByte("0123456789.eE+-", b[size]) >= 0; size++ {
		if c := b[size]; c == 'e' || c == 'E' || exponent >= 0 && c >= '0' {
			exponent++
		}
	}
	return size, size <= jsonNumberBytesMax && exponent <= jsonExponentDigitsMax
}
