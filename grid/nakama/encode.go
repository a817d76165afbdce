package nakama

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// EncodeJSON appends the JSON of a reply to buf, exactly as encoding/json would write it. A reply
// with an AppendJSON method encodes itself.
func EncodeJSON(buf []byte, reply any) ([]byte, error) {
	if r, ok := reply.(interface{ AppendJSON([]byte) []byte }); ok {
		return r.AppendJSON(buf), nil
	}
	if encode := replyEncoders[reflect.TypeOf(reply)]; encode != nil {
		if b := encode(buf, reflect.ValueOf(reply)); b != nil {
			return b, nil
		}
	}
	b, err := json.Marshal(reply)
	return append(buf, b...), err
}

// encoder appends a value as JSON. It returns nil if the value must be left to encoding/json.
type encoder func(b []byte, v reflect.Value) []byte

// replyEncoders holds an encoder for each method's reply type. They are several times faster than
// encoding/json, which allocates and validates every timestamp.
var replyEncoders = func() map[reflect.Type]encoder {
	all := make(map[reflect.Type]encoder)
	for _, m := range Methods {
		all[m.Reply] = newEncoder(m.Reply, false)
	}
	return all
}()

// newEncoder returns the encoder of a type. Set quoted for a field with the "string" option.
func newEncoder(t reflect.Type, quoted bool) encoder {
	switch reflect.New(t).Interface().(type) {
	case *time.Time:
		return encodeTime
	case json.Marshaler, encoding.TextMarshaler:
		return encodeUnsupported
	}
	switch kind := t.Kind(); {
	case reflect.Zero(t).CanInt() && quoted:
		return func(b []byte, v reflect.Value) []byte {
			return append(strconv.AppendInt(append(b, '"'), v.Int(), 10), '"')
		}
	case quoted:
	case reflect.Zero(t).CanInt():
		return func(b []byte, v reflect.Value) []byte { return strconv.AppendInt(b, v.Int(), 10) }
	case kind == reflect.String:
		return func(b []byte, v reflect.Value) []byte { return AppendString(b, v.String()) }
	case kind == reflect.Bool:
		return func(b []byte, v reflect.Value) []byte { return strconv.AppendBool(b, v.Bool()) }
	case kind == reflect.Struct:
		return structEncoder(t)
	case kind == reflect.Slice:
		return orNull(sliceEncoder(t))
	case kind == reflect.Pointer:
		encode := newEncoder(t.Elem(), false)
		return orNull(func(b []byte, v reflect.Value) []byte { return encode(b, v.Elem()) })
	}
	return encodeUnsupported
}

func encodeUnsupported([]byte, reflect.Value) []byte { return nil }

func encodeTime(b []byte, v reflect.Value) []byte {
	t, _ := reflect.TypeAssert[time.Time](v)
	b, err := t.AppendText(append(b, '"'))
	if err != nil {
		return nil
	}
	return append(b, '"')
}

func orNull(encode encoder) encoder {
	return func(b []byte, v reflect.Value) []byte {
		if v.IsNil() {
			return append(b, "null"...)
		}
		return encode(b, v)
	}
}

func sliceEncoder(t reflect.Type) encoder {
	encode := newEncoder(t.Elem(), false)
	return func(b []byte, v reflect.Value) []byte {
		b = append(b, '[')
		for i := range v.Len() {
			if i > 0 {
				b = append(b, ',')
			}
			if b = encode(b, v.Index(i)); b == nil {
				return nil
			}
		}
		return append(b, ']')
	}
}

func structEncoder(t reflect.Type) encoder {
	type member struct {
		prefix  string // a comma, the quoted name and a colon
		index   []int
		omitted func(reflect.Value) bool // may be nil
		encode  encoder
	}
	var members []member
	for _, f := range FieldsOf(t) {
		options := strings.Split(f.Tag.Get("json"), ",")[1:]
		members = append(members, member{`,"` + f.Name + `":`, f.Index, omitRule(f.Type, options),
			newEncoder(f.Type, slices.Contains(options, "string"))})
	}
	return func(b []byte, v reflect.Value) []byte {
		start := len(b)
		for i := range members {
			m, field := &members[i], v
			for _, at := range m.index {
				field = field.Field(at)
			}
			if m.omitted != nil && m.omitted(field) {
				continue
			}
			if b = m.encode(append(b, m.prefix...), field); b == nil {
				return nil
			}
		}
		if len(b) == start {
			return append(b, "{}"...)
		}
		b[start] = '{'
		return append(b, '}')
	}
}

// omitRule returns a function that reports whether a field with the given json options is left
// out, or nil if it never is.
func omitRule(t reflect.Type, options []string) func(reflect.Value) bool {
	empty, zero := slices.Contains(options, "omitempty"), slices.Contains(options, "omitzero")
	switch kind := t.Kind(); {
	case empty && (kind == reflect.String || kind == reflect.Slice || kind == reflect.Map):
		return func(v reflect.Value) bool { return v.Len() == 0 }
	case zero && t == reflect.TypeFor[time.Time]():
		return func(v reflect.Value) bool {
			t, _ := reflect.TypeAssert[time.Time](v)
			return t.IsZero()
		}
	case zero, empty && kind != reflect.Struct:
		return reflect.Value.IsZero
	}
	return nil
}

// unescaped marks the ASCII characters that encoding/json copies unchanged.
var unescaped = func() (table [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		table[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return table
}()

// AppendString appends text as a JSON string, exactly as encoding/json would.
func AppendString(b []byte, text string) []byte {
	start, done := len(b), 0
	b = append(b, '"')
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case unescaped[c]:
		case c == '"' || c == '\\': // handle these inline, because values often contain JSON
			b, done = append(append(b, text[done:i]...), '\\'), i
		default:
			r, size := utf8.DecodeRuneInString(text[i:])
			if size == 1 || r == '\u2028' || r == '\u2029' {
				quoted, _ := json.Marshal(text) // a string always encodes
				return append(b[:start], quoted...)
			}
			i += size - 1
		}
	}
	return append(append(b, text[done:]...), '"')
}
