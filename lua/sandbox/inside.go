package sandbox

import (
	"iter"
	"reflect"
	"unsafe"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
)

// All access to gopher-lua's unexported fields is in this file. The fields are looked up by name
// and type, so an incompatible gopher-lua version causes a panic at startup.

// field is the offset of a field of type T in a struct.
type field[T any] uintptr

func (f field[T]) of(p unsafe.Pointer) *T { return (*T)(unsafe.Add(p, f)) }

// fieldOf follows a path of field names from lua.LState, and returns the last field's offset within
// its struct.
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
	keepsUpvalues = fieldOf[bool]("hasErrorFunc") // if set, a Lua error leaves upvalues open
	firstUpvalue  = fieldOf[*lua.Upvalue]("uvcache")
	nextUpvalue   = fieldOf[*lua.Upvalue]("uvcache", "next")
	upvalueIndex  = fieldOf[int]("uvcache", "index")
	currentFrame  = fieldOf[unsafe.Pointer]("currentFrame")
	frameCaller   = fieldOf[unsafe.Pointer]("currentFrame", "Parent")
	frameFunction = fieldOf[*lua.LFunction]("currentFrame", "Fn")
	frameCounter  = fieldOf[int]("currentFrame", "Pc")
	frameBase     = fieldOf[int]("currentFrame", "LocalBase")
	frameTailed   = fieldOf[int]("currentFrame", "TailCall") // number of tail calls in the frame
	threadStack   = fieldOf[unsafe.Pointer]("reg")
	stackValues   = fieldOf[[]lua.LValue]("reg", "array")

	tableArray    = fieldOf[[]lua.LValue]("Env", "array")
	tableByString = fieldOf[map[string]lua.LValue]("Env", "strdict")
	tableByOther  = fieldOf[map[lua.LValue]lua.LValue]("Env", "dict")
	tableKeys     = fieldOf[[]lua.LValue]("Env", "keys") // hash keys in iteration order
	tableKeyIndex = fieldOf[map[lua.LValue]int]("Env", "k2i")
)

// frameOf returns a thread's current call frame.
func frameOf(l *lua.LState) unsafe.Pointer { return *currentFrame.of(unsafe.Pointer(l)) }

// closeUpvalues closes the open upvalues that refer to registers at or above base.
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

// calledThroughGo reports whether any active call in a thread was made from Go: by a Go function,
// or by the VM for a metamethod or iterator.
func calledThroughGo(l *lua.LState) bool {
	for at := *frameCaller.of(frameOf(l)); at != nil; at = *frameCaller.of(at) {
		f := *frameFunction.of(at)
		if f.IsG {
			return true
		}
		op := instructionOf(at).Op()
		if op != lua.OP_CALL && op != lua.OP_TAILCALL {
			return true
		}
	}
	return false
}

// openUpvalues iterates over the upvalues that refer to registers of a thread.
func openUpvalues(l *lua.LState) iter.Seq[*lua.Upvalue] {
	return func(yield func(*lua.Upvalue) bool) {
		u := *firstUpvalue.of(unsafe.Pointer(l))
		for u != nil && yield(u) {
			u = *nextUpvalue.of(unsafe.Pointer(u))
		}
	}
}

// registersOf returns the registers of all calls in a thread. Unused ones are nil.
func registersOf(l *lua.LState) []lua.LValue {
	return *stackValues.of(*threadStack.of(unsafe.Pointer(l)))
}

// activation returns the function that a thread is executing, and its registers.
func activation(l *lua.LState) (*lua.LFunction, []lua.LValue) {
	frame := frameOf(l)
	return *frameFunction.of(frame), registersOf(l)[*frameBase.of(frame):]
}

type instruction = compile.Instruction

// instructionOf returns the VM instruction that a Lua call frame is executing.
func instructionOf(frame unsafe.Pointer) instruction {
	return instruction((*frameFunction.of(frame)).Proto.Code[*frameCounter.of(frame)-1])
}

// operand returns the value of an instruction's B or C operand, which refers to a constant or a
// register.
func operand(f *lua.LFunction, registers []lua.LValue, n int) lua.LValue {
	const constant = 1 << 8
	if n&constant != 0 {
		return f.Proto.Constants[n&^constant]
	}
	return registers[n]
}

// arrayLength returns how many elements a table has room for in its array part.
func arrayLength(t *lua.LTable) int { return len(*tableArray.of(unsafe.Pointer(t))) }

// dropDeletedKeys removes deleted keys from a table's key list once they are the majority.
// gopher-lua keeps them forever, so a long-lived table of sessions would only grow.
//
// A script may delete a key while iterating and then pass that key to next. Therefore, call
// dropDeletedKeys only when a key is added, which is also when Lua rehashes. A deleted key is kept
// if a suspended call may still need it to continue iterating.
func (h *Shared) dropDeletedKeys(t *lua.LTable) {
	listed, live := countKeys(t)
	if listed%1024 == 0 && listed > 2*live {
		keepLiveKeys(t, h.suspendedValues())
	}
}

// ForgetDeletedKeys makes a table iterate as a copy of it would, even if a deleted key is added
// again. gopher-lua would give that key its old position. No call may be iterating over the table.
func ForgetDeletedKeys(t *lua.LTable) {
	if listed, live := countKeys(t); listed > live {
		keepLiveKeys(t, nil)
	}
}

// countKeys returns the length of a table's key list, and how many of those keys have values.
func countKeys(t *lua.LTable) (listed, live int) {
	p := unsafe.Pointer(t)
	return len(*tableKeys.of(p)), len(*tableByString.of(p)) + len(*tableByOther.of(p))
}

func keepLiveKeys(t *lua.LTable, inUse map[lua.LValue]bool) {
	p := unsafe.Pointer(t)
	_, live := countKeys(t)
	keys, index := make([]lua.LValue, 0, live), make(map[lua.LValue]int, live)
	for _, key := range *tableKeys.of(p) {
		if t.RawGetH(key) != lua.LNil || inUse[key] {
			index[key] = len(keys)
			keys = append(keys, key)
		}
	}
	*tableKeys.of(p), *tableKeyIndex.of(p) = keys, index
}

// NewObject returns an empty table with room for n string keys. CreateTable sizes only one of the
// three structures that hold a key.
func NewObject(l *lua.LState, n int) *lua.LTable {
	t := l.CreateTable(0, 0)
	if n > 0 {
		reserveKeys(unsafe.Pointer(t), n)
	}
	return t
}

// reserveKeys makes room for n string keys in a table that has no key list yet.
func reserveKeys(t unsafe.Pointer, n int) {
	if values := tableByString.of(t); *values == nil {
		*values = make(map[string]lua.LValue, n)
	}
	*tableKeys.of(t), *tableKeyIndex.of(t) = make([]lua.LValue, 0, n), make(map[lua.LValue]int, n)
}

// SetMember is a faster RawSet for a key that is a string. RawSet would copy the key to the heap
// twice, and give an empty table room for 32 keys.
func SetMember(t *lua.LTable, key, v lua.LValue) {
	p, name := unsafe.Pointer(t), string(key.(lua.LString))
	keys := tableKeys.of(p)
	if *keys == nil {
		reserveKeys(p, 4)
	}
	values := *tableByString.of(p)
	if v == lua.LNil || values == nil || len(values) != len(*keys) {
		t.RawSetString(name, v) // the key list has deleted keys, or keys of other types
	} else if values[name] = v; len(values) > len(*keys) {
		(*tableKeyIndex.of(p))[key] = len(*keys)
		*keys = append(*keys, key)
	}
}
