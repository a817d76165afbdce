package protobuf

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"reflect"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

var (
	errGroup  = errors.New("groups are not supported in proto3")
	errNumber = errors.New("invalid field number")
	errUTF8   = errors.New("text that is not UTF-8")
)

// Value is one undecoded field of a message.
type Value struct {
	Number protowire.Number
	Type   protowire.Type
	Uint   uint64 // for numeric fields
	Bytes  []byte // for length-delimited fields; aliases the input
}

// Next returns the first field in b and the remaining bytes.
func Next(b []byte) (v Value, rest []byte, err error) {
	var n, size int
	if v.Number, v.Type, n = protowire.ConsumeTag(b); n < 0 {
		return v, nil, protowire.ParseError(n)
	}
	if !v.Number.IsValid() {
		return v, nil, errNumber
	}
	b = b[n:]
	switch v.Type {
	case protowire.VarintType:
		v.Uint, size = protowire.ConsumeVarint(b)
	case protowire.Fixed64Type:
		v.Uint, size = protowire.ConsumeFixed64(b)
	case protowire.Fixed32Type:
		_, size = protowire.ConsumeFixed32(b)
	case protowire.BytesType:
		v.Bytes, size = protowire.ConsumeBytes(b)
	default:
		return v, nil, errGroup
	}
	if size < 0 {
		return v, nil, protowire.ParseError(size)
	}
	return v, b[size:], nil
}

// Read decodes b into *p, which must have the codec's struct type. It does not retain b.
func (c *Codec) Read(b []byte, p any) error { return c.read(b, reflect.ValueOf(p).Elem()) }

func (c *Codec) read(b []byte, to reflect.Value) error {
	for len(b) > 0 {
		v, rest, err := Next(b)
		if err != nil {
			return err
		}
		b = rest
		if f := c.find(v.Number); f != nil {
			if err := f.read(&v, to.FieldByIndex(f.index)); err != nil {
				return fmt.Errorf("field %d: %w", v.Number, err)
			}
		}
	}
	return nil
}

// read decodes v into the target value. It ignores v if the wire type is wrong.
func (s *shape) read(v *Value, to reflect.Value) error {
	wire := s.wire
	if s.wrapped {
		wire = protowire.BytesType
	}
	if v.Type != wire {
		return nil
	}
	if to.Kind() == reflect.Pointer {
		if to.IsNil() {
			to.Set(reflect.New(to.Type().Elem()))
		}
		to = to.Elem()
	}
	switch {
	case s.wrapped:
		inner := shape{form: s.form, wire: s.wire}
		return readEach(v.Bytes, func(x *Value) error {
			if x.Number != wrappedNumber {
				return nil
			}
			return inner.read(x, to)
		})
	case s.form == message:
		return s.message.read(v.Bytes, to)
	case s.form == instant:
		return readTime(v.Bytes, to.Addr().Interface().(*time.Time))
	case s.form == object:
		return readObject(v.Bytes, to.Addr().Interface().(*map[string]any))
	case s.form == timeText:
		var t time.Time
		err := readTime(v.Bytes, &t)
		to.SetString(t.Format(time.RFC3339Nano))
		return err
	case s.form == list && s.limit > 0 && to.Len() == s.limit:
		return fmt.Errorf("more than %d objects: %w", s.limit, ErrLongList)
	case s.form == list:
		one := reflect.New(to.Type().Elem()).Elem()
		if err := s.element.read(v, one); err != nil {
			return err
		}
		to.Set(reflect.Append(to, one))
		return nil
	case s.form == dictionary:
		return s.readEntry(v.Bytes, to)
	}
	return s.readScalar(v, to)
}

func readEach(b []byte, take func(*Value) error) error {
	for len(b) > 0 {
		v, rest, err := Next(b)
		if err == nil {
			err = take(&v)
		}
		if err != nil {
			return err
		}
		b = rest
	}
	return nil
}

func (s *shape) readEntry(b []byte, to reflect.Value) error {
	key, value := reflect.New(to.Type().Key()).Elem(), reflect.New(to.Type().Elem()).Elem()
	err := readEach(b, func(x *Value) error {
		switch x.Number {
		case keyNumber:
			return keyShape.read(x, key)
		case valueNumber:
			return s.element.read(x, value)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if to.IsNil() {
		to.Set(reflect.MakeMap(to.Type()))
	}
	to.SetMapIndex(key, value)
	return nil
}

func readTime(b []byte, to *time.Time) error {
	seconds, nanos := int64(0), int64(0)
	err := readEach(b, func(x *Value) error {
		switch {
		case x.Type != protowire.VarintType:
		case x.Number == secondsNumber:
			seconds = int64(x.Uint)
		case x.Number == nanosNumber:
			nanos = int64(int32(x.Uint))
		}
		return nil
	})
	*to = time.Unix(seconds, nanos).UTC()
	return err
}

func (s *shape) readScalar(v *Value, to reflect.Value) error {
	switch s.form {
	case octets:
		to.SetBytes(bytes.Clone(v.Bytes))
	case truth:
		to.SetBool(v.Uint != 0)
	case signed:
		to.SetInt(int64(v.Uint))
	case unsigned:
		to.SetUint(v.Uint)
	case double:
		to.SetFloat(math.Float64frombits(v.Uint))
	default:
		if !utf8.Valid(v.Bytes) {
			return errUTF8
		}
		to.SetString(string(v.Bytes))
	}
	return nil
}
