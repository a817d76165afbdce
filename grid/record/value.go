package record

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"
	"uuid"

	"github.com/thronggrid/throng/grid/core/invariant"
)

// Type is the type of a column. Its values are part of the stored format.
type Type uint8

// The types of columns.
const (
	TypeBytes  Type = 1 // raw bytes, sorted bytewise
	TypeString Type = 2 // UTF-8 without NUL, sorted bytewise
	TypeUint   Type = 3 // 0 to UintMax
	TypeInt    Type = 4 // signed 64-bit integer
	TypeUUID   Type = 5 // 16 bytes
)

var typeNames = [...]string{"nothing", "bytes", "text", "a uint", "an int", "a UUID"}

func (t Type) String() string {
	if int(t) < len(typeNames) {
		return typeNames[t]
	}
	return fmt.Sprintf("type %d", uint8(t))
}

// Value is the value of one column. The zero Value is invalid for every column type.
type Value struct {
	typ  Type
	num  uint64
	data []byte
}

// Bytes returns a bytes value. It does not copy b.
func Bytes(b []byte) Value { return Value{typ: TypeBytes, data: b} }

// String returns a string value.
func String(s string) Value { return Value{typ: TypeString, data: []byte(s)} }

// Uint returns an unsigned integer value.
func Uint(n uint64) Value { return Value{typ: TypeUint, num: n} }

// Int returns a signed integer value.
func Int(n int64) Value { return Value{typ: TypeInt, num: uint64(n)} }

// UUID returns a UUID value, for example from a grid.ID.
func UUID(id [16]byte) Value { return Value{typ: TypeUUID, data: id[:]} }

// Type returns the value's type.
func (v Value) Type() Type { return v.typ }

// Bytes returns the value of a bytes column without copying it.
func (v Value) Bytes() []byte { return v.as(TypeBytes).data }

// Text returns the value of a text column.
func (v Value) Text() string { return string(v.as(TypeString).data) }

// Uint returns the value of a uint column.
func (v Value) Uint() uint64 { return v.as(TypeUint).num }

// Int returns the value of an int column.
func (v Value) Int() int64 { return int64(v.as(TypeInt).num) }

// UUID returns the value of a UUID column.
func (v Value) UUID() (id [16]byte) {
	copy(id[:], v.as(TypeUUID).data)
	return id
}

// as returns v if it has type t. Any other type is a programming error and gives the zero Value.
func (v Value) as(t Type) Value {
	invariant.Check(v.typ == t, "a value of %v is read as %v", v.typ, t)
	if v.typ != t {
		return Value{}
	}
	return v
}

// Compare compares two values in column order. Values of different types are ordered by Type.
func (v Value) Compare(w Value) int {
	switch {
	case v.typ != w.typ:
		return cmp.Compare(v.typ, w.typ)
	case v.typ == TypeInt:
		return cmp.Compare(int64(v.num), int64(w.num))
	case v.typ == TypeUint:
		return cmp.Compare(v.num, w.num)
	}
	return bytes.Compare(v.data, w.data)
}

// clone returns a deep copy.
func (v Value) clone() Value {
	v.data = bytes.Clone(v.data)
	return v
}

// String formats the value for messages.
func (v Value) String() string {
	switch v.typ {
	case TypeUint:
		return strconv.FormatUint(v.num, 10)
	case TypeInt:
		return strconv.FormatInt(int64(v.num), 10)
	case TypeString:
		return strconv.Quote(string(v.data))
	case TypeUUID:
		return uuid.UUID(v.UUID()).String()
	}
	return fmt.Sprintf("%x", v.data)
}
