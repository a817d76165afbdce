package sql

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"github.com/thronggrid/throng/grid/pack"
)

// errJSON means that a stored document has unsupported values. The message gives no byte offset,
// because the database guarantees valid JSON syntax.
var errJSON = errors.New("the document is not a JSON object or contains a non-integer number")

// fromJSON converts a JSON object to a msgpack document with sorted keys.
func fromJSON(text []byte) ([]byte, error) {
	in := parser{rest: text}
	if in.next() != '{' {
		return nil, errJSON
	}
	b := in.value(make([]byte, 0, len(text)))
	if in.next() != 0 || in.bad {
		return nil, errJSON
	}
	return b, nil
}

// parser converts JSON to msgpack. It is hand-written because encoding/json is ten times slower,
// and would take half of the time of reading a row.
type parser struct {
	rest  []byte
	bad   bool
	depth int
}

// depthMax is the maximum nesting depth.
const depthMax = 1000

// next skips whitespace and returns the next byte, or 0 at the end.
func (p *parser) next() byte {
	for len(p.rest) > 0 {
		switch c := p.rest[0]; c {
		case ' ', '\t', '\n', '\r':
			p.rest = p.rest[1:]
		default:
			return c
		}
	}
	return 0
}

// take consumes the next byte if it equals c, and reports whether it did.
func (p *parser) take(c byte) bool {
	if p.next() != c {
		return false
	}
	p.rest = p.rest[1:]
	return true
}

// value appends the next value as msgpack.
func (p *parser) value(b []byte) []byte {
	switch c := p.next(); c {
	case '{':
		return p.object(b)
	case '[':
		return p.array(b)
	case '"':
		return pack.AppendString(b, p.text())
	default:
		return p.word(b)
	}
}

// word appends an integer, true, false or null.
func (p *parser) word(b []byte) []byte {
	n := bytes.IndexAny(p.rest, " \t\n\r,]}")
	if n < 0 {
		n = len(p.rest)
	}
	word := string(p.rest[:n])
	p.rest = p.rest[n:]
	switch word {
	case "null":
		return pack.AppendNil(b)
	case "true", "false":
		return pack.AppendBool(b, word == "true")
	}
	if n, err := strconv.ParseInt(word, 10, 64); err == nil {
		return pack.AppendInt(b, n)
	}
	whole, err := strconv.ParseUint(word, 10, 64)
	p.bad = p.bad || err != nil
	return pack.AppendUint(b, whole)
}

// text reads a string, without copying unless it has escapes.
func (p *parser) text() []byte {
	if !p.take('"') {
		p.bad = true
		return nil
	}
	escaped := false
	for i := 0; i < len(p.rest); i++ {
		switch p.rest[i] {
		case '\\':
			escaped = true
			i++
		case '"':
			text := p.rest[:i]
			p.rest = p.rest[i+1:]
			if escaped {
				return p.unescape(text)
			}
			return text
		}
	}
	p.bad, p.rest = true, nil
	return nil
}

// unescape decodes the escape sequences in a JSON string.
func (p *parser) unescape(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for from := text; ; {
		n := bytes.IndexByte(from, '\\')
		if n < 0 {
			return append(out, from...)
		}
		out = append(out, from[:n]...)
		switch c := from[n+1]; c {
		case '"', '\\', '/':
			out, from = append(out, c), from[n+2:]
		case 'n':
			out, from = append(out, '\n'), from[n+2:]
		default: // leave rare escapes to encoding/json
			var all string
			err := json.Unmarshal(slices.Concat([]byte{'"'}, text, []byte{'"'}), &all)
			p.bad = p.bad || err != nil
			return []byte(all)
		}
	}
}

// items runs the callback for each element of an array or object, and returns the number of
// elements.
func (p *parser) items(b []byte, end byte, item func([]byte) []byte) (out []byte, n int) {
	p.depth++
	defer func() { p.depth-- }()
	p.rest = p.rest[1:]
	for ; !p.take(end); n++ {
		if p.bad || p.depth > depthMax || n > 0 && !p.take(',') {
			p.bad = true
			return b, n
		}
		b = item(b)
	}
	return b, n
}

func (p *parser) array(b []byte) []byte {
	start := len(b)
	b, n := p.items(b, ']', p.value)
	return slices.Insert(b, start, pack.AppendArray(nil, n)...)
}

// member is an object member's name and its byte range in the output.
type member struct {
	name     []byte
	from, to int
}

func (p *parser) object(b []byte) []byte {
	start := len(b)
	all := make([]member, 0, 8)
	byName := func(a, b member) int { return bytes.Compare(a.name, b.name) }
	b, n := p.items(b, '}', func(b []byte) []byte {
		m := member{name: p.text(), from: len(b)}
		p.bad = p.bad || !p.take(':')
		b = p.value(pack.AppendString(b, m.name))
		m.to = len(b)
		all = append(all, m)
		return b
	})
	if !slices.IsSortedFunc(all, byName) {
		was := bytes.Clone(b[start:])
		slices.SortStableFunc(all, byName)
		b = b[:start]
		for _, m := range all {
			b = append(b, was[m.from-start:m.to-start]...)
		}
	}
	return slices.Insert(b, start, pack.AppendMap(nil, n)...)
}
