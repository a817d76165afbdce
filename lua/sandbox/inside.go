package sandbox

import (
	"reflect"
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// What protect.go needs of gopher-lua and that does not export. Fields are found by their names and
// kinds: with a version that has others, the process ends as it starts.

// field is where a T lies in a struct.
type field[T any] uintptr

func (f field[T]) of(p unsafe.Pointer) *T { return (*T)(unsafe.Add(p, f)) }

// fieldOf finds the last field of a path, whose others are pointers to structs.
func fieldOf[T any](path ...string) field[T] {
	f := reflect.StructField{Type: reflect.TypeFor[*lua.LState]()}
	for _, name := range path {
		var is bool
		if f, is = f.Type.Elem().FieldByName(name); !is {
			panic("sandbox: gopher-lua has no field " + name)
		}
	}
	want := reflect.TypeFor[T]()
	opaque := want.Kind() == reflect.UnsafePointer && f.Type.Kind() == reflect.Pointer
	if f.Type != want && !opaque {
		panic("sandbox: gopher-lua has another type for its field " + f.Name)
	}
	return field[T](f.Offset)
}

var (
	keepsUpvalues = fieldOf[bool]("hasErrorFunc") // an error closes none if it is set
	firstUpvalue  = fieldOf[*lua.Upvalue]("uvcache")
	nextUpvalue   = fieldOf[*lua.Upvalue]("uvcache", "next")
	upvalueIndex  = fieldOf[int]("uvcache", "index")
	currentFrame  = fieldOf[unsafe.Pointer]("currentFrame")
	frameCaller   = fieldOf[unsafe.Pointer]("currentFrame", "Parent")
	frameFunction = fieldOf[*lua.LFunction]("currentFrame", "Fn")
	frameCounter  = fieldOf[int]("currentFrame", "Pc")
	frameBase     = fieldOf[int]("currentFrame", "LocalBase")
)

// frameOf returns the call that a thread is in.
func frameOf(l *lua.LState) unsafe.Pointer { return *currentFrame.of(unsafe.Pointer(l)) }

// closeUpvalues closes those of the registers from base on. The open ones are listed in order.
func closeUpvalues(l *lua.LState, base int) {
	for link := firstUpvalue.of(unsafe.Pointer(l)); *link != nil; {
		u := *link
		next := nextUpvalue.of(unsafe.Pointer(u))
		if *upvalueIndex.of(unsafe.Pointer(u)) < base {
			link = next
			continue
		}
		u.Close()
		*link, *next = *next, nil
	}
}

// calledThroughGo says whether any call under way in a thread was made by Go: by a function, or by
// an instruction for a metamethod or an iterator.
func calledThroughGo(l *lua.LState) bool {
	const opcodeShift = 26
	for at := *frameCaller.of(frameOf(l)); at != nil; at = *frameCaller.of(at) {
		f := *frameFunction.of(at)
		if f.IsG {
			return true
		}
		op := int(f.Proto.Code[*frameCounter.of(at)-1] >> opcodeShift)
		if op != lua.OP_CALL && op != lua.OP_TAILCALL {
			return true
		}
	}
	return false
}
