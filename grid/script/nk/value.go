package nk

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// Kind is the type of a script value.
type Kind uint8

// The kinds of values.
const (
	KindNil Kind = iota
	KindBool
	KindNumber
	KindString
	KindTable // an object or an array
	KindFunction
	KindOther // any other type, such as a Lua coroutine
)

// String returns the kind's name for error messages.
func (k Kind) String() string {
	return [...]string{"nil", "boolean", "number", "string", "table", "function", "thread"}[k]
}

// Value is a script's value as Go code reads it. It is valid only during the current call.
type Value struct {
	Kind   Kind
	Truthy bool         // whether the value counts as true in a condition
	Number float64      // set for KindNumber
	Table  Table        // set for KindTable
	Native fmt.Stringer // the value in the interpreter's own representation
}

// Text returns a string's content or a formatted number, and "" for other kinds.
func (v Value) Text() string {
	if v.Kind != KindString && v.Kind != KindNumber {
		return ""
	}
	return v.Native.String()
}

// Bytes returns the content of a JavaScript ArrayBuffer or Uint8Array, without copying it. It
// returns false for any other value.
func (v Value) Bytes() ([]byte, bool) {
	if b, ok := v.Native.(interface{ Bytes() []byte }); ok {
		return b.Bytes(), true
	}
	return nil, false
}

// IsArray reports whether the value is an array. An empty Lua table is not an array.
func (v Value) IsArray() bool { return v.Kind == KindTable && v.Table.IsArray() }

// entries iterates over a table in the script's order. A nil value has no entries.
func (v Value) entries(yield func(key, v Value) bool) {
	if v.Kind != KindTable {
		return
	}
	for key, x := v.Table.Next(Value{}); key.Kind != KindNil && yield(key, x); {
		key, x = v.Table.Next(key)
	}
}

func (v Value) isEmpty() bool {
	for range v.entries {
		return false
	}
	return true
}

// Field is one member of a Record or Dictionary.
type Field struct {
	Name  string
	Value any
}

// Record is an object whose field names are defined by the API, spelled as in Lua. JavaScript gets
// the names in camelCase. A nil field is left out. Scripts iterate over the fields in slice order.
type Record []Field

// Dictionary is an object whose keys are game data, which a binding must not rename.
type Dictionary []Field

// JSON is JSON text that is decoded before a script receives it. The empty string stands for an
// empty object.
type JSON string

// ByLanguage is a value that differs between the languages.
type ByLanguage struct{ Lua, JavaScript any }

// Null is the value of a Record field that is null in JavaScript, instead of being left out. Lua
// gets nil.
var Null any = ByLanguage{JavaScript: JSON("null")}

// NewDictionary converts a map to a Dictionary that is sorted by key.
func NewDictionary[V any](m map[string]V) Dictionary {
	d := make(Dictionary, 0, len(m))
	for name, v := range m {
		d = append(d, Field{name, v})
	}
	slices.SortFunc(d, func(a, b Field) int { return strings.Compare(a.Name, b.Name) })
	return d
}

// list converts each item, and skips the items for which convert returns nil.
func list[T any](items []T, convert func(*T) Record) []any {
	out := make([]any, 0, len(items))
	for i := range items {
		if r := convert(&items[i]); r != nil {
			out = append(out, r)
		}
	}
	return out
}

// nilIfZero returns nil for the zero value, and otherwise v.
func nilIfZero[T comparable](v T) any {
	if v == *new(T) {
		return nil
	}
	return v
}

// nullIfZero returns Null for the zero value, and otherwise v.
func nullIfZero[T comparable](v T) any {
	if v == *new(T) {
		return Null
	}
	return v
}

func seconds(micros int64) int64 { return micros / 1_000_000 }

// clamp converts a number to an int64 without overflow.
func clamp(n float64) int64 { return int64(max(math.MinInt64+1025, min(n, math.MaxInt64-1024))) }
