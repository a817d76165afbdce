// Package nk binds the script functions in grid/script/nk to JavaScript, as the "nk" object and a
// match's dispatcher. It only converts values and throws errors.
//
// Reading a script's object can run its getters and can throw, so a VM and its values must be used
// only inside a sandboxed call. Conversions charge their work to that call.
package nk

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Sandbox enforces the limits of the call in progress. nk.VM describes its methods.
type Sandbox interface {
	CallContext() context.Context
	Spend(steps int)
	Wait(block func())
	// ClaimMemory charges the call's memory to the node's shared budget, and stops the call if it
	// does not fit.
	ClaimMemory()
}

// Saver serializes script values. nk.VM describes its methods.
type Saver interface {
	Save(v goja.Value, limit int) ([]byte, error)
	Restore(saved []byte) (goja.Value, error)
}

// VM implements nk.VM for one goja runtime.
type VM struct {
	Sandbox
	Module *nk.Module
	// Intercept, if set, wraps every call to a function of the "nk" object. The real function runs
	// only if Intercept invokes call.
	Intercept func(name string, args []goja.Value, call func() goja.Value) goja.Value

	rt      *goja.Runtime
	saver   Saver
	nesting int               // the depth of nested nk calls
	names   map[string]string // results of camelCase
}

// New binds the script functions to a runtime.
func New(rt *goja.Runtime, s Sandbox, saver Saver, h *nk.Host) *VM {
	vm := &VM{Sandbox: s, rt: rt, saver: saver, names: make(map[string]string)}
	vm.Module = nk.New(vm, h)
	vm.Module.JavaScript = true
	return vm
}

// Convert implements nk.VM.
func (vm *VM) Convert(v any) (nk.Value, error) { return vm.wrapResult(vm.ToValue(v)) }

// Save implements nk.VM.
func (vm *VM) Save(v nk.Value, limit int) ([]byte, error) { return vm.saver.Save(Unwrap(v), limit) }

// Restore implements nk.VM.
func (vm *VM) Restore(b []byte) (nk.Value, error) { return vm.wrapResult(vm.saver.Restore(b)) }

func (vm *VM) wrapResult(v goja.Value, err error) (nk.Value, error) {
	if err != nil {
		return nk.Value{}, err
	}
	return vm.Wrap(v), nil
}

// SetField implements nk.VM. It has no effect on an object that the script has frozen.
func (vm *VM) SetField(object nk.Value, name string, v any) {
	converted, _ := vm.ToValue(v)
	define(object.Native.(*goja.Object), nakama.CamelCase(name), converted)
}

// Position returns the "file:line" of the running script.
func (vm *VM) Position() string {
	const depth = 4 // enough to skip built-in callers such as Array.prototype.forEach
	for _, f := range vm.rt.CaptureCallStack(depth, nil) {
		if at := f.Position(); at.Line > 0 {
			return fmt.Sprintf("%s:%d", at.Filename, at.Line)
		}
	}
	return "?"
}

// Object creates the "nk" object that handlers receive.
func (vm *VM) Object() *goja.Object { return vm.Lazy(nk.JavaScriptFunctions) }

// Dispatcher creates the dispatcher that match handlers receive. Call Module.AttachMatch first.
func (vm *VM) Dispatcher() *goja.Object { return vm.Lazy(nk.JavaScriptDispatcher) }

// Lazy creates an object that has the given functions as its methods.
func (vm *VM) Lazy(functions map[string]nk.Function) *goja.Object {
	return vm.rt.NewDynamicObject(&lazyObject{vm, functions, make(map[string]goja.Value)})
}

// lazyObject is a goja.DynamicObject that creates each function on first use, which keeps a VM
// small.
type lazyObject struct {
	vm        *VM
	functions map[string]nk.Function
	members   map[string]goja.Value // created functions, and values that the script has assigned
}

func (o *lazyObject) Get(name string) goja.Value {
	if v, ok := o.members[name]; ok {
		return v
	}
	f, ok := o.functions[name]
	if !ok {
		if f, ok = nk.JavaScriptStub(name); !ok {
			return nil
		}
	}
	fn := o.vm.rt.ToValue(func(call goja.FunctionCall) goja.Value {
		if o.vm.Intercept != nil && nk.JavaScriptFunctions[name].Run != nil {
			return o.vm.Intercept(name, call.Arguments, func() goja.Value {
				return o.vm.Call(name, f.Run, call.Arguments...)
			})
		}
		return o.vm.Call(name, f.Run, call.Arguments...)
	}).(*goja.Object)
	// Without a name, stack traces would show the name of the Go closure.
	_ = fn.DefineDataProperty("name", o.vm.rt.ToValue(name),
		goja.FLAG_FALSE, goja.FLAG_TRUE, goja.FLAG_FALSE)
	o.members[name] = fn
	return fn
}

func (o *lazyObject) Set(name string, v goja.Value) bool { o.members[name] = v; return true }
func (o *lazyObject) Delete(name string) bool            { delete(o.members, name); return true }
func (o *lazyObject) Has(name string) bool               { return o.Get(name) != nil }

func (o *lazyObject) Keys() []string { return slices.Sorted(maps.Keys(o.functions)) }
