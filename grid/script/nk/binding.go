package nk

import (
	"context"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/limit"
)

// StringBytesMax is the longest string that a function may create.
const StringBytesMax = limit.StringLengthMax

// VM is a script interpreter that runs one call at a time.
type VM interface {
	// CallContext returns a context that is cancelled when the current script call ends.
	CallContext() context.Context
	// Spend charges work done in Go to the script's instruction budget, and raises an error at the
	// limit. Other calls may run meanwhile.
	Spend(steps int)
	// Wait runs a function that blocks, and lets other scripts run meanwhile.
	Wait(block func())

	// Convert creates a script value from nil, a bool, int, int64, float64, string, []byte, []any,
	// Record, Dictionary, JSON or ByLanguage. An existing script value (Value.Native) is passed
	// through. Convert can fail only if v contains JSON.
	Convert(v any) (Value, error)
	// DecodeJSON decodes JSON that the script supplied, within the script call's resource limits.
	DecodeJSON(text string) (Value, error)
	// EncodeJSON encodes a value as JSON, with an approximate size limit in bytes. If the strict
	// flag is set, a function value is an error. Otherwise a function is encoded as a string, as on
	// Nakama.
	EncodeJSON(v Value, limit int, strict bool) ([]byte, error)
	// Save serializes a value, up to the given size in bytes. Unlike JSON, the format preserves key
	// types and binary strings.
	Save(v Value, limit int) ([]byte, error)
	// Restore recreates a value that Save serialized.
	Restore(saved []byte) (Value, error)
	// SetField sets a field of a script's table, even if the script has stored the table in a
	// shared variable. v must not contain a value of type JSON.
	SetField(table Value, name string, v any)
}

// Frame is the call frame through which a Go function reads a script's arguments, numbered from 1,
// and returns results. The function must read all arguments before it adds a result. Methods that
// raise an error do not return.
type Frame interface {
	ArgCount() int
	Arg(n int) Value

	// The Check methods read a required argument and the Opt methods an optional one. They apply
	// the language's coercion rules, and raise an error for any other type.
	CheckString(n int) string
	CheckInt(n int) int
	CheckInt64(n int) int64
	CheckFloat(n int) float64
	CheckBool(n int) bool
	CheckKind(n int, kind Kind) Value
	OptString(n int, fallback string) string
	OptInt(n int, fallback int) int
	OptInt64(n int, fallback int64) int64
	OptBool(n int, fallback bool) bool
	// ToFloat reads an optional number. Lua also converts a numeric string, and returns 0 for any
	// other type.
	ToFloat(n int) float64

	// Return adds one result, of a type that VM.Convert accepts. JavaScript has only one result.
	Return(v any)
	// ReturnString and ReturnInt are like Return, but avoid an allocation.
	ReturnString(s string)
	ReturnInt(n int64)
	// Invoke calls a script function and returns its first result. Errors propagate to the script.
	Invoke(fn Value, args ...any) Value

	ArgError(n int, message string)
	RaiseError(format string, args ...any)
	// Throw raises an error whose code reaches the client unless the script catches it.
	Throw(e *fault.Error)
	// Position returns the "file:line" of the calling script.
	Position() string
}

// Table is read access to a script's object or array. Two Tables are equal if they refer to the
// same object.
type Table interface {
	// Field returns the named field, which is nil if missing.
	Field(name string) Value
	// IsArray reports whether the table is an array. An empty Lua table is not an array.
	IsArray() bool
	// Len returns the length of an array, or 0 for an object.
	Len() int
	// Index returns an array element, counted from 0.
	Index(i int) Value
	// Next returns the entry after a key, in the script's iteration order. Pass a nil key to get
	// the first entry. The returned key is nil after the last entry.
	Next(after Value) (key, v Value)
	// AppendValues appends all values in unspecified order. It is faster than Next.
	AppendValues(to []Value) []Value
}
