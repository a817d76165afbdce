package sandbox

import (
	"reflect"
	"time"
	"unsafe"

	"github.com/dlclark/regexp2/v2"
	"github.com/dop251/goja"
	"github.com/dop251/goja/unistring"

	"github.com/thronggrid/throng/grid/script/heap"
)

// This file declares the unexported parts of goja and regexp2 that the sandbox uses. The Go
// compiler cannot check them, so TestLinkedVersions fails when either library is upgraded.

type pointer = unsafe.Pointer

// instruction has the same method table as goja's interface of that name, so values of either can
// be stored in a program and executed. The argument is goja's interpreter, here called the machine.
type instruction interface{ exec(machine pointer) }

// template mirrors goja's objectTemplate, which creates a built-in object's properties on first
// use.
type template struct {
	_       []unistring.String
	names   map[unistring.String]factory
	symbols map[*goja.Symbol]factory
	_       []*goja.Symbol
	_       func(*goja.Runtime) *goja.Object
}

type (
	factory     = func(*goja.Runtime) goja.Value
	native      = func(goja.FunctionCall) goja.Value
	constructor = func(args []goja.Value, newTarget *goja.Object) *goja.Object
	nextValue   = func(goja.Value) (value goja.Value, ok bool)
	properties  = map[unistring.String]goja.Value
)

var (
	runtimeMachine = heap.FieldOf[pointer](&goja.Runtime{}, "vm")
	runtimeTracker = heap.FieldOf[goja.AsyncContextTracker](&goja.Runtime{}, "asyncContextTracker")
	machineRuntime = heap.FieldOf[*goja.Runtime](&goja.Runtime{}, "vm", "r")
	machineStack   = heap.FieldOf[[]goja.Value](&goja.Runtime{}, "vm", "stack")
	machineTop     = heap.FieldOf[int](&goja.Runtime{}, "vm", "sp")
	machineCounter = heap.FieldOf[int](&goja.Runtime{}, "vm", "pc")
	machineCalls   = heap.FieldOf[[]struct{}](&goja.Runtime{}, "vm", "callStack")
	objectValues   = heap.FieldOf[properties](self(goja.New().NewObject()), "values")
	arrayValues    = heap.FieldOf[[]goja.Value](self(goja.New().NewArray()), "values")

	regexpExecute  = heap.FieldOf[func(*regexp2.Runner) error](&regexp2.Regexp{}, "execute")
	regexpPool     = heap.FieldOf[pointer](&regexp2.Regexp{}, "runnerPool")
	runnerTimeout  = heap.FieldOf[time.Duration](&regexp2.Runner{}, "timeout")
	runnerUntimed  = heap.FieldOf[bool](&regexp2.Runner{}, "ignoreTimeout")
	runnerMatch    = heap.FieldOf[pointer](&regexp2.Runner{}, "runmatch")
	matchCounts    = heap.FieldOf[[]int](&regexp2.Match{}, "matchcount")
	matchIntervals = heap.FieldOf[[][]int](&regexp2.Match{}, "matches")
)

//go:linkname toNumeric github.com/dop251/goja.toNumeric
func toNumeric(goja.Value) goja.Value

//go:linkname toMethod github.com/dop251/goja.toMethod
func toMethod(goja.Value) native

//go:linkname newNative github.com/dop251/goja.(*Runtime).newNativeFunc
func newNative(r *goja.Runtime, f native, name unistring.String, length int) *goja.Object

//go:linkname regexpPrototype github.com/dop251/goja.(*Runtime).getRegExpPrototype
func regexpPrototype(*goja.Runtime) *goja.Object

//go:linkname matchHere github.com/dlclark/regexp2/v2.executeDefault
func matchHere(*regexp2.Runner) error

//go:linkname resetMatch github.com/dlclark/regexp2/v2.(*Runner).initMatch
func resetMatch(r *regexp2.Runner, text pointer)

//go:linkname startTimeout github.com/dlclark/regexp2/v2.(*Runner).startTimeoutWatch
func startTimeout(*regexp2.Runner)

// of returns the VM that owns a runtime.
func of(r *goja.Runtime) *VM { return (*runtimeTracker.In(pointer(r))).(promises).vm }

// operands returns the top n values of the interpreter's stack, or all if there are fewer.
func (vm *VM) operands(n int) []goja.Value {
	top := *machineTop.In(vm.machine)
	return (*machineStack.In(vm.machine))[max(top-n, 0):top]
}

// depth returns the height of the interpreter's call stack.
func (vm *VM) depth() int { return len(*machineCalls.In(vm.machine)) }

// self returns a pointer to the struct that implements an object, or nil if v is not an object.
func self(v goja.Value) any {
	if o, _ := v.(*goja.Object); o != nil {
		return *(*interface{ className() string })(pointer(o)) // the first field
	}
	return nil
}

// intrinsics returns the table in which goja records each built-in object that it has created. The
// table is a struct whose fields after the first are all pointers.
func intrinsics(r *goja.Runtime) (objects []pointer, table reflect.Type) {
	v := heap.Find(r, "global")
	return unsafe.Slice((*pointer)(v.Field(1).Addr().UnsafePointer()), v.NumField()-1), v.Type()
}

// ownedByVM reports whether structs of type t hold script values. Compiled code and the server's
// own data are shared between VMs, and are not measured.
func ownedByVM(t reflect.Type) bool {
	return t == reflect.TypeFor[proxyHandler]() ||
		t.PkgPath() == "github.com/dop251/goja" && t.Name() != "Program" &&
			t.Name() != "objectTemplate" && t.Name() != "objectGoMapSimple"
}

// symbolEntry mirrors the start of goja's mapEntry, which links an object's symbol properties.
type symbolEntry struct {
	key, value goja.Value
	_, next    *symbolEntry
}

// kindOf returns the name of the Go type that implements an object, or "" for any other value.
func kindOf(v goja.Value) string {
	if s := self(v); s != nil {
		return reflect.TypeOf(s).String()
	}
	return ""
}

// plainProperties returns the properties of a plain object, or nil for any other value.
func plainProperties(v goja.Value) properties {
	if kindOf(v) != "*goja.baseObject" {
		return nil
	}
	return *objectValues.In(reflect.ValueOf(self(v)).UnsafePointer())
}

// setUnlisted adds a hidden property, which does not appear among the object's keys. It works even
// on a frozen object.
func setUnlisted(object goja.Value, name string, v goja.Value) {
	(*heap.Lookup[properties](self(object), "values"))[unistring.String(name)] = v
}

// shallowBytes returns the size of an array or buffer, or zero for any other object.
func shallowBytes(o *goja.Object) int {
	switch kindOf(o) {
	case "*goja.arrayObject":
		return elementBytes * len(*arrayValues.In(reflect.ValueOf(self(o)).UnsafePointer()))
	case "*goja.typedArrayObject":
		return *heap.Lookup[int](self(o), "length") * *heap.Lookup[int](self(o), "elemSize")
	case "*goja.arrayBufferObject":
		return len(*heap.Lookup[[]byte](self(o), "data"))
	}
	return 0
}

// shallowLength returns the length of a string, String object or typed array, without running
// script code. It returns zero for any other value.
func shallowLength(v goja.Value) int {
	if kind := kindOf(v); kind == "*goja.typedArrayObject" || kind == "*goja.stringObject" {
		return *heap.Lookup[int](self(v), "length")
	}
	return textLength(v)
}

// callable returns v as a Go function, which panics if v throws. It returns nil for other values.
func callable(v goja.Value) native {
	if _, ok := goja.AssertFunction(v); !ok {
		return nil
	}
	return toMethod(v)
}

// function returns f as a script value. Unlike ToValue, it skips the slow lookup of f's name.
func (vm *VM) function(f native) goja.Value { return newNative(vm.Runtime, f, "", 0) }
