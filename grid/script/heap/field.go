package heap

import (
	"fmt"
	"reflect"
	"unsafe"
)

// Field is the offset of a field of type T in another package's struct. It gives fast access to a
// script engine's unexported fields.
type Field[T any] uintptr

// In returns the field's address in the struct at p.
func (f Field[T]) In(p unsafe.Pointer) *T { return (*T)(unsafe.Add(p, f)) }

// FieldOf follows a path of field names from a pointer to a struct, and returns the last field's
// offset within its struct. T is the field's type, or unsafe.Pointer for any pointer. FieldOf
// panics if there is no such field, so an incompatible engine version fails at startup.
func FieldOf[T any](root any, path ...string) Field[T] {
	t, offset := reflect.TypeOf(root), uintptr(0)
	for _, name := range path {
		t, offset = t.Elem(), 0
		f, ok := t.FieldByName(name)
		if !ok {
			panic(fmt.Sprintf("%v has no field %s", t, name))
		}
		for _, i := range f.Index {
			t, offset = t.Field(i).Type, offset+t.Field(i).Offset
		}
	}
	if want := reflect.TypeFor[T](); !t.AssignableTo(want) && !opaque(t, want) {
		panic(fmt.Sprintf("field %v of %T has type %v, not %v", path, root, t, want))
	}
	return Field[T](offset)
}

// opaque reports whether a field of type t can be accessed as the placeholder type want. An
// unsafe.Pointer matches any pointer. A []struct{} matches any slice, but then only the length is
// usable.
func opaque(t, want reflect.Type) bool {
	return t.Kind() == reflect.Pointer && want.Kind() == reflect.UnsafePointer ||
		t.Kind() == reflect.Slice && want == reflect.TypeFor[[]struct{}]()
}

// Find follows a path of field names from p, through pointers to structs. It returns the zero Value
// if a field is missing or a pointer is nil.
func Find(p any, path ...string) reflect.Value {
	v := reflect.ValueOf(p)
	for _, name := range path {
		if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
			return reflect.Value{}
		}
		v = fieldByName(v.Elem(), name)
	}
	return v
}

// fieldByName returns the named field of a struct, or of the struct that it embeds first. For
// embedded fields it is much faster than reflect's FieldByName.
func fieldByName(v reflect.Value, name string) reflect.Value {
	t := v.Type()
	for i := range t.NumField() {
		if t.Field(i).Name == name {
			return v.Field(i)
		}
	}
	if t.NumField() > 0 && v.Field(0).Kind() == reflect.Struct && t.Field(0).Anonymous {
		return fieldByName(v.Field(0), name)
	}
	return reflect.Value{}
}

// Lookup follows a path of field names from p, and returns the last field's address or nil. Use it
// for structs whose type is known only at run time. It does not check that the field has type T.
func Lookup[T any](p any, path ...string) *T {
	if f := Find(p, path...); f.IsValid() {
		return (*T)(unsafe.Pointer(f.UnsafeAddr()))
	}
	return nil
}
