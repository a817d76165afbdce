package nk

import (
	"fmt"
	"math"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

// nestingMax limits how deeply calls of nk functions can nest. A getter or callback in an argument
// can call another nk function without growing JavaScript's own call stack.
const nestingMax = 16

// Call runs a script function with JavaScript arguments. The name appears in error messages. Like
// any native goja function, Call throws by panicking: a TypeError for an invalid argument, and a
// GoError for any other failure.
func (vm *VM) Call(name string, run func(nk.Call), args ...goja.Value) goja.Value {
	f := &frame{vm, name, args, goja.Undefined(), nil}
	if vm.nesting == nestingMax {
		f.RaiseError("%s: calls of nk functions are nested more than %d deep", name, nestingMax)
	}
	vm.ClaimMemory()
	vm.nesting++
	defer func() { vm.nesting-- }()
	run(nk.Call{Module: vm.Module, Frame: f})
	return f.result
}

// frame implements nk.Frame. As on Nakama, it never converts an argument to another type.
type frame struct {
	*VM
	name   string
	args   []goja.Value
	result goja.Value
	order  []int // JavaScript position of each argument; nil if the order is the same as in Lua
}

// Reorder adapts a function whose argument order differs in JavaScript. For example, the order {2,
// 1} swaps the first two arguments. A nil order changes nothing.
func Reorder(run func(nk.Call), order []int) func(nk.Call) {
	return func(c nk.Call) {
		c.Frame.(*frame).order = order
		run(c)
	}
}

func (f *frame) position(n int) int {
	if n >= 1 && n <= len(f.order) {
		return f.order[n-1]
	}
	return n
}

func (f *frame) ArgCount() int { return len(f.args) }

func (f *frame) Arg(n int) nk.Value {
	if n = f.position(n); n > len(f.args) {
		return nk.Value{}
	}
	return f.Wrap(f.args[n-1])
}

func (f *frame) CheckKind(n int, kind nk.Kind) nk.Value {
	v := f.Arg(n)
	if v.Kind != kind {
		want := kind.String()
		if kind == nk.KindTable {
			want = "a plain object or an array"
		}
		f.ArgError(n, "expects "+want)
	}
	return v
}

func (f *frame) CheckString(n int) string { return f.CheckKind(n, nk.KindString).Text() }
func (f *frame) CheckBool(n int) bool     { return f.CheckKind(n, nk.KindBool).Truthy }
func (f *frame) CheckFloat(n int) float64 { return f.CheckKind(n, nk.KindNumber).Number }
func (f *frame) CheckInt(n int) int       { return int(f.CheckInt64(n)) }

func (f *frame) CheckInt64(n int) int64 {
	x := f.CheckFloat(n)
	if x != math.Trunc(x) || math.Abs(x) >= 1<<63 {
		f.ArgError(n, "expects a whole number")
	}
	return int64(x)
}

// optional reads argument n, unless it is null or undefined.
func optional[T any](f *frame, n int, fallback T, read func(int) T) T {
	if f.Arg(n).Kind == nk.KindNil {
		return fallback
	}
	return read(n)
}

func (f *frame) OptString(n int, or string) string { return optional(f, n, or, f.CheckString) }
func (f *frame) OptInt(n, or int) int              { return optional(f, n, or, f.CheckInt) }
func (f *frame) OptInt64(n int, or int64) int64    { return optional(f, n, or, f.CheckInt64) }
func (f *frame) OptBool(n int, or bool) bool       { return optional(f, n, or, f.CheckBool) }
func (f *frame) ToFloat(n int) float64             { return float64(f.OptInt64(n, 0)) }

func (f *frame) Return(v any)          { f.result = f.mustConvert(v) }
func (f *frame) ReturnString(s string) { f.result = f.rt.ToValue(s) }
func (f *frame) ReturnInt(n int64)     { f.result = f.rt.ToValue(n) }

func (f *frame) mustConvert(v any) goja.Value {
	converted, err := f.ToValue(v)
	if err != nil {
		f.RaiseError("error decoding JSON: %s", err)
	}
	return converted
}

func (f *frame) Invoke(fn nk.Value, args ...any) nk.Value {
	call, _ := goja.AssertFunction(Unwrap(fn))
	converted := make([]goja.Value, len(args))
	for i, arg := range args {
		converted[i] = f.mustConvert(arg)
	}
	v, err := call(goja.Undefined(), converted...)
	if err != nil {
		panic(err) // rethrows an exception or an interrupt unchanged
	}
	return f.Wrap(v)
}

func (f *frame) ArgError(n int, message string) {
	panic(f.rt.NewTypeError("%s (argument %d of %s)", nk.JavaScriptMessage(message),
		f.position(n), f.name))
}

func (f *frame) RaiseError(format string, args ...any) {
	panic(f.rt.NewGoError(fmt.Errorf(format, args...)))
}

func (f *frame) Throw(e *fault.Error) {
	thrown := f.rt.NewGoError(fmt.Errorf("%s", e.Message))
	define(thrown, "code", f.rt.ToValue(int(e.Code)))
	panic(thrown)
}
