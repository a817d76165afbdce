package pack

import (
	"fmt"
	"reflect"
)

// Codec holds the generated functions that encode and decode a message of type T. They take and
// return values, and Parse takes bytes, because a pointer that is passed to a function value
// escapes to the heap.
type Codec[T any] struct {
	Append func(b []byte, v T) []byte         // appends v as one array
	Parse  func(b []byte) (T, error)          // decodes the array at the start of b
	Read   func(in *Cursor, n int) (T, error) // decodes a request's n fields
}

// CodecOf returns the codec of T, which is struct{} or has a generated Codec method. It panics for
// any other type, so call it when declaring an operation, not when serving one.
func CodecOf[T any]() Codec[T] {
	switch v := any(*new(T)).(type) {
	case interface{ Codec() Codec[T] }:
		return v.Codec()
	case struct{}:
		return Codec[T]{
			Append: func(b []byte, _ T) []byte { return AppendArray(b, 0) },
			Parse: func(b []byte) (empty T, _ error) {
				in := NewCursor(b)
				return empty, in.End(in.Fields(0))
			},
		}
	}
	panic(fmt.Sprintf("%v has no codec: see go doc ./cmd/internal/gen/codec", reflect.TypeFor[T]()))
}
