package event

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Value is the value of an event field. It is a struct instead of an interface to avoid
// allocations.
type Value struct {
	sort   sort
	number int64
	text   string
	id     [16]byte
}

type sort uint8

const (
	aNull sort = iota
	aText
	anInt
	anID
	aTime
	asItIs
)

// Text returns a string value. Invalid UTF-8 becomes U+FFFD.
func Text(s string) Value { return Value{sort: aText, text: s} }

// Int returns an integer value.
func Int[T ~int | ~int64 | ~uint64](n T) Value { return Value{sort: anInt, number: int64(n)} }

// Bool returns a boolean value.
func Bool(b bool) Value { return Value{sort: asItIs, text: strconv.FormatBool(b)} }

// ID returns a UUID value, or null for the zero id.
func ID(id [16]byte) Value {
	if id == [16]byte{} {
		return Value{}
	}
	return Value{sort: anID, id: id}
}

// lastTime is the end of the year 9999, the limit of RFC 3339, in Unix microseconds.
const lastTime = 253402300800*1_000_000 - 1

// Time returns an RFC 3339 value for a Unix time in microseconds, or null for 0. A time outside the
// years 1970 to 9999 becomes the nearest one within them.
func Time(micros int64) Value {
	if micros == 0 {
		return Value{}
	}
	return Value{sort: aTime, number: min(max(micros, 0), lastTime)}
}

// Map returns a JSON object value. It allocates, so check Batch.Wants first.
func Map[V string | int64](m map[string]V) Value {
	if len(m) == 0 {
		return Value{sort: asItIs, text: "{}"}
	}
	b, _ := json.Marshal(withValidNames(m)) // cannot fail for these types
	return Value{sort: asItIs, text: string(jsonscan.Printable(b))}
}

// withValidNames replaces invalid UTF-8 in the names of m. Names that would become equal are
// extended, because strict JSON parsers reject an object with duplicate names.
func withValidNames[V any](m map[string]V) map[string]V {
	var invalid []string
	for name := range m {
		if !utf8.ValidString(name) {
			invalid = append(invalid, name)
		}
	}
	if invalid == nil {
		return m
	}
	m = maps.Clone(m)
	slices.Sort(invalid)
	for i, name := range invalid {
		valid := string([]rune(name))
		for _, taken := m[valid]; taken; _, taken = m[valid] {
			valid += strconv.Itoa(i)
		}
		m[valid] = m[name]
		delete(m, name)
	}
	return m
}

func (v *Value) append(b []byte) []byte {
	switch v.sort {
	case aText:
		return appendText(b, v.text)
	case anInt:
		return strconv.AppendInt(b, v.number, 10)
	case anID:
		b = append(hex.AppendEncode(append(b, '"'), v.id[:4]), '-')
		for i := 4; i < 10; i += 2 {
			b = append(hex.AppendEncode(b, v.id[i:i+2]), '-')
		}
		return append(hex.AppendEncode(b, v.id[10:]), '"')
	case aTime:
		return appendTime(b, v.number)
	case asItIs:
		return append(b, v.text...)
	}
	return append(b, "null"...)
}

// appendTime appends a quoted timestamp. It adds the microseconds separately, because package time
// has a fast path for plain RFC3339.
func appendTime(b []byte, micros int64) []byte {
	t := time.UnixMicro(micros).UTC()
	b = t.AppendFormat(append(b, '"'), time.RFC3339)
	dot := len(b) - 1
	b = strconv.AppendInt(b[:dot], int64(1_000_000+t.Nanosecond()/1000), 10)
	b[dot] = '.' // replace the leading 1, which was added only to get zero padding
	return append(b, 'Z', '"')
}

// appendText appends s as a JSON string, escaping line breaks and other control characters.
func appendText(b []byte, s string) []byte {
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case (r < ' ' || r > '~') && jsonscan.Unsafe(r):
			b = jsonscan.AppendEscape(b, r)
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}
