package sql

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
)

// errJSON means that a stored document has unsupported values. The message gives no byte offset,
// because the database guarantees valid JSON syntax.
var errJSON = errors.New("the document is not a JSON object or contains a non-integer number")

// fromJSON converts a JSON object to a msgpack document with sorted keys.
func fromJSON(text []byte) ([]byte, error) {
	p := parser{tokens: text}
	first := p.next()
	b := p.value(make([]byte, 0, len(text)), first, 0)
	if p.bad || first[0] != '{' || len(p.tokens.Next()) > 0 {
		return nil, errJSON
	}
	return b, nil
}

// parser converts JSON to msgpack. With encoding/json, reading a row would take twice as long.
type parser struct {
	tokens jsonscan.Tokens
	bad    bool
}

// depthMax is the maximum nesting depth.
const depthMax = 1000

// next returns the next token. After an error, it closes every open array and object.
func (p *parser) next() []byte {
	token := p.tokens.Next()
	if p.bad = p.bad || len(token) == 0; p.bad {
		return []byte("}")
	}
	return token
}

// value appends the value that starts with the given token.
func (p *parser) value(b, token []byte, depth int) []byte {
	p.bad = p.bad || depth > depthMax
	switch token[0] {
	case '{':
		return p.object(b, depth)
	case '[':
		start, n := len(b), 0
		for token := p.next(); !jsonscan.Closes(token); token = p.next() {
			b, n = p.value(b, token, depth+1), n+1
		}
		return slices.Insert(b, start, pack.AppendArray(nil, n)...)
	case '"':
		return pack.AppendString(b, p.text(token))
	case 'n':
		return pack.AppendNil(b)
	case 't', 'f':
		return pack.AppendBool(b, token[0] == 't')
	}
	if n, err := strconv.ParseInt(pack.View(token), 10, 64); err == nil {
		return pack.AppendInt(b, n)
	}
	whole, err := strconv.ParseUint(pack.View(token), 10, 64)
	p.bad = p.bad || err != nil
	return pack.AppendUint(b, whole)
}

// text unquotes a string, without copying unless it has escapes.
func (p *parser) text(token []byte) string {
	if token[0] == '"' && bytes.IndexByte(token, '\\') < 0 {
		return pack.View(token[1 : len(token)-1])
	}
	text, err := jsonscan.Text(token)
	p.bad = p.bad || err != nil
	return text
}

// member is an object member's name and its byte range in the output.
type member struct {
	name     string
	from, to int
}

func (p *parser) object(b []byte, depth int) []byte {
	start := len(b)
	all := make([]member, 0, 8)
	for key := p.next(); !jsonscan.Closes(key); key = p.next() {
		name, from := p.text(key), len(b)
		b = p.value(pack.AppendString(b, name), p.next(), depth+1)
		all = append(all, member{name, from, len(b)})
	}
	byName := func(a, b member) int { return strings.Compare(a.name, b.name) }
	if !slices.IsSortedFunc(all, byName) {
		was := bytes.Clone(b[start:])
		slices.SortStableFunc(all, byName)
		b = b[:start]
		for _, m := range all {
			b = append(b, was[m.from-start:m.to-start]...)
		}
	}
	return slices.Insert(b, start, pack.AppendMap(nil, len(all))...)
}
