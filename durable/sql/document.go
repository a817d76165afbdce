package sql

import (
	"bytes"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// jsonBytesMax limits a document's JSON. Only unusual control characters can make it that long.
const jsonBytesMax = 2*record.DocumentBytesMax + 1<<20

// document encodes a document as JSON for the doc column. If JSONB cannot represent it, document
// returns it as msgpack for the _doc column instead.
func document(doc []byte) (text, raw []byte) {
	if len(doc) == 0 {
		return nil, nil
	}
	text, ok := appendAsJSON(make([]byte, 0, len(doc)+len(doc)/4+16), doc)
	if !ok {
		return nil, doc
	}
	return text, nil
}

// appendAsJSON appends a document as JSON. It returns false if JSONB cannot represent it.
func appendAsJSON(b, doc []byte) (out []byte, ok bool) {
	in := pack.NewCursor(doc)
	out, ok = appendJSON(b, &in)
	return out, ok && in.Done() == nil && len(out)-len(b) <= jsonBytesMax
}

// appendJSON appends the next value as JSON. It returns false if JSONB cannot represent it.
func appendJSON(b []byte, in *pack.Cursor) (out []byte, ok bool) {
	switch in.Kind() {
	case pack.KindNil:
		return append(b, "null"...), in.Nil()
	case pack.KindBool:
		return strconv.AppendBool(b, in.Bool()), true
	case pack.KindNumber:
		probe := *in
		if n := probe.Int(); probe.Err() == nil {
			*in = probe
			return strconv.AppendInt(b, n, 10), true
		}
		return strconv.AppendUint(b, in.Uint(), 10), true
	case pack.KindString:
		return appendText(b, in.String())
	case pack.KindArray:
		b = append(b, '[')
		for i := range in.Array() {
			if i > 0 {
				b = append(b, ',')
			}
			if b, ok = appendJSON(b, in); !ok {
				return b, false
			}
		}
		return append(b, ']'), true
	case pack.KindMap:
		return appendObject(b, in)
	}
	return b, false
}

func appendObject(b []byte, in *pack.Cursor) (out []byte, ok bool) {
	b = append(b, '{')
	for i := range in.Map() {
		if i > 0 {
			b = append(b, ',')
		}
		if in.Kind() != pack.KindString {
			return b, false
		}
		if b, ok = appendText(b, in.String()); !ok {
			return b, false
		}
		if b, ok = appendJSON(append(b, ':'), in); !ok {
			return b, false
		}
	}
	return append(b, '}'), true
}

// appendText appends a JSON string. It returns false for invalid UTF-8 or NUL, which JSONB rejects.
func appendText(b, text []byte) ([]byte, bool) {
	if !utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0 {
		return b, false
	}
	b = append(b, '"')
	from := 0
	for i, c := range text {
		if c >= ' ' && c != '"' && c != '\\' {
			continue
		}
		b = append(b, text[from:i]...)
		switch from = i + 1; c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\t':
			b = append(b, `\t`...)
		case '\n':
			b = append(b, `\n`...)
		case '\r':
			b = append(b, `\r`...)
		default:
			b = fmt.Appendf(b, "\\u%04x", c)
		}
	}
	return append(append(b, text[from:]...), '"'), true
}
