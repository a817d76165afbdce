package protobuf

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// Append appends the encoding of *p, which must have the codec's struct type.
func (c *Codec) Append(b []byte, p any) []byte { return c.append(b, reflect.ValueOf(p).Elem()) }

func (c *Codec) append(b []byte, v reflect.Value) []byte {
	for i := range c.fields {
		f := &c.fields[i]
		if x := v.FieldByIndex(f.index); !f.omitted || !x.IsZero() {
			b = f.append(b, f.number, x)
		}
	}
	return b
}

// append encodes v as field n, once per element for lists and maps.
func (s *shape) append(b []byte, n protowire.Number, v reflect.Value) []byte {
	if v.Kind() == reflect.Pointer {
		if v.IsNil() {
			return b
		}
		v = v.Elem()
	}
	start := 0
	switch {
	case s.form == list:
		for i := range v.Len() {
			b = s.element.append(b, n, v.Index(i))
		}
		return b
	case s.form == dictionary:
		for _, key := range sortedKeys(v) {
			b, start = begin(b, n)
			b = keyShape.append(b, keyNumber, key)
			b = end(s.element.append(b, valueNumber, v.MapIndex(key)), start)
		}
		return b
	case s.wrapped:
		if b, start = begin(b, n); !v.IsZero() {
			b = s.appendScalar(b, wrappedNumber, v)
		}
	case s.form == message:
		b, start = begin(b, n)
		b = s.message.append(b, v)
	case s.form == instant:
		b, start = begin(b, n)
		b = appendTime(b, v.Addr().Interface().(*time.Time))
	case s.form == object && v.IsNil():
		return b
	case s.form == object:
		b, start = begin(b, n)
		b = appendObject(b, v.Interface().(map[string]any))
	case s.form == timeText:
		t, _ := time.Parse(time.RFC3339, v.String()) // invalid text becomes the zero time
		b, start = begin(b, n)
		b = appendTime(b, &t)
	default:
		return s.appendScalar(b, n, v)
	}
	return end(b, start)
}

func sortedKeys(v reflect.Value) []reflect.Value {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int {
		return cmp.Compare(a.String(), b.String())
	})
	return keys
}

// Field numbers in protobuf's wrapper, map entry and Timestamp messages.
const (
	wrappedNumber = 1
	keyNumber     = 1
	valueNumber   = 2
	secondsNumber = 1
	nanosNumber   = 2
)

func (s *shape) appendScalar(b []byte, n protowire.Number, v reflect.Value) []byte {
	b = protowire.AppendTag(b, n, s.wire)
	switch s.form {
	case octets:
		return protowire.AppendBytes(b, v.Bytes())
	case truth:
		return protowire.AppendVarint(b, protowire.EncodeBool(v.Bool()))
	case signed:
		return protowire.AppendVarint(b, uint64(v.Int()))
	case unsigned:
		return protowire.AppendVarint(b, v.Uint())
	case double:
		return protowire.AppendFixed64(b, math.Float64bits(v.Float()))
	}
	if utf8.ValidString(v.String()) { // much faster than ToValidUTF8
		return protowire.AppendString(b, v.String())
	}
	return protowire.AppendString(b, strings.ToValidUTF8(v.String(), "\uFFFD"))
}

func appendTime(b []byte, t *time.Time) []byte {
	if seconds := t.Unix(); seconds != 0 {
		b = protowire.AppendTag(b, secondsNumber, protowire.VarintType)
		b = protowire.AppendVarint(b, uint64(seconds))
	}
	if nanos := t.Nanosecond(); nanos != 0 {
		b = protowire.AppendTag(b, nanosNumber, protowire.VarintType)
		b = protowire.AppendVarint(b, uint64(nanos))
	}
	return b
}

// begin starts a nested message, reserving one byte for its length.
func begin(b []byte, n protowire.Number) (_ []byte, start int) {
	b = append(protowire.AppendTag(b, n, protowire.BytesType), 0)
	return b, len(b)
}

// end fills in the length of the message at start, shifting the message if the length needs more
// bytes.
func end(b []byte, start int) []byte {
	n := len(b) - start
	if more := protowire.SizeVarint(uint64(n)) - 1; more > 0 {
		var room [9]byte
		b = append(b, room[:more]...)
		copy(b[start+more:], b[start:start+n])
	}
	protowire.AppendVarint(b[:start-1], uint64(n))
	return b
}
