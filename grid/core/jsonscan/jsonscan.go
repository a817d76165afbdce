// Package jsonscan scans JSON that is known to be valid, without allocating. It does not validate:
// invalid JSON gives meaningless tokens or an early end.
//
// The standard encoding/json/jsontext validates the text again, and needs a decoder for each
// document. Even with a reused decoder, it takes twice as long to find an object's members, and 1.7
// times as long to read all tokens (see bench_test.go).
package jsonscan

import (
	"bytes"
	"encoding/json"

	"github.com/thronggrid/throng/grid/pack"
)

// Next returns the next object key, object value or array element in b, and the remaining input. b
// must start after the opening bracket. value is nil at the end.
func Next(b []byte) (value, rest []byte) {
	i := 0
	for i < len(b) && (b[i] <= ' ' || b[i] == ',' || b[i] == ':') {
		i++
	}
	if b = b[i:]; len(b) > 0 {
		if end := endOf(b); end > 0 {
			return b[:end], b[end:]
		}
	}
	return nil, b
}

// endOf returns the length of the JSON value at the start of b, or 0 if b does not start with a
// complete value.
func endOf(b []byte) int {
	switch b[0] {
	case '"':
		return endOfText(b, 0)
	case '{', '[':
		depth := 0
		for i := 0; i < len(b); i++ {
			switch b[i] {
			case '"':
				if i = endOfText(b, i) - 1; i < 0 {
					return 0
				}
			case '{', '[':
				depth++
			case '}', ']':
				if depth--; depth == 0 {
					return i + 1
				}
			}
		}
		return 0
	}
	i := 0 // the value is a number, true, false or null
	for i < len(b) && b[i] > ' ' && b[i] != ',' && b[i] != '}' && b[i] != ']' {
		i++
	}
	return i
}

func endOfText(b []byte, i int) int {
	for i++; i < len(b); i++ {
		if b[i] == '"' {
			return i + 1
		} else if b[i] == '\\' {
			i++
		}
	}
	return 0
}

// escapes maps the character after a backslash to the byte that it represents.
var escapes = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r',
	't': '\t'}

// Text unquotes a JSON string. It returns "" for null and passes invalid UTF-8 through.
func Text(value []byte) (string, error) {
	if value[0] != '"' {
		return unmarshal(value)
	}
	inner := value[1 : len(value)-1]
	var out []byte
	for {
		i := bytes.IndexByte(inner, '\\')
		switch {
		case i < 0 && out == nil:
			return string(inner), nil
		case i < 0:
			return pack.View(append(out, inner...)), nil
		case escapes[inner[i+1]] == 0: // leave \uXXXX escapes to encoding/json
			return unmarshal(value)
		}
		if out == nil {
			out = make([]byte, 0, len(inner))
		}
		out = append(append(out, inner[:i]...), escapes[inner[i+1]])
		inner = inner[i+2:]
	}
}

// unmarshal is a separate function because it allocates its result on the heap.
func unmarshal(value []byte) (text string, err error) {
	err = json.Unmarshal(value, &text)
	return text, err
}
