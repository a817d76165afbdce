package sandbox

import (
	"go/token"
	"slices"
	"strings"

	"github.com/dop251/goja"
	"github.com/dop251/goja/unistring"

	"github.com/thronggrid/throng/grid/script/heap"
)

// builtinSteps is the number of instructions that a call of a built-in function counts as.
const builtinSteps = 4

// builtinCall describes a running built-in function. Its unfinished result is in Go variables,
// which cannot be measured, so the sandbox accounts for the values that go into the result.
type builtinCall struct {
	nesting int     // the number of running built-ins, including this one
	depth   int     // the height of the call stack when it began
	held    int     // the length of VM.held when it began
	keeps   bool    // it collects the values that callbacks and iterators return
	joins   bool    // it copies those values into a string
	length  float64 // the length of that string so far
	matches int     // the groups that its regular expression has captured so far

	// A replacement adds perMatch characters for each match, and references to groups such as $1.
	perMatch, references float64
}

// enter begins a built-in's call. It returns the enclosing call, which must be passed to leave.
func (vm *VM) enter(keeps bool) (outer builtinCall) {
	vm.Spend(builtinSteps)
	if outer = vm.builtin; outer.nesting >= nestingMax {
		vm.stop(ErrDepth)
	}
	vm.builtin = builtinCall{
		nesting: outer.nesting + 1, depth: vm.depth(), held: len(vm.held), keeps: keeps}
	return outer
}

func (vm *VM) leave(outer builtinCall) {
	clear(vm.held[vm.builtin.held:])
	vm.held, vm.builtin = vm.held[:vm.builtin.held], outer
}

// receive accounts for a value that a callback or iterator has returned to the running built-in.
func (vm *VM) receive(v goja.Value) {
	if vm.builtin.joins {
		if vm.write(float64(textLength(v))); kindOf(v) != "*goja.arrayObject" {
			return
		}
		// The array is a match from a replaced RegExp.prototype.exec.
		vm.writeReplacement(textLength(v.(*goja.Object).Get("0")))
	}
	if own := plainProperties(v); len(own) == 2 && own["done"] != nil && own["value"] != nil {
		v = own["value"] // the rest of an iterator's result is discarded
	}
	vm.held = append(vm.held, v)
}

// write accounts for characters that the running built-in adds to its result.
func (vm *VM) write(length float64) {
	vm.builtin.length += length
	vm.fitText(vm.builtin.length)
}

// writeReplacement accounts for replacing a match whose longest group has the given length.
func (vm *VM) writeReplacement(length int) {
	vm.write(vm.builtin.perMatch + vm.builtin.references*float64(length))
}

// returned accounts for the result of a built-in.
func (vm *VM) returned(v goja.Value) goja.Value {
	switch v := v.(type) {
	case *goja.Object:
		vm.guardIntrinsics()
		vm.memory.Estimate += objectBytes + shallowBytes(v)
	case goja.String:
		vm.fitText(float64(v.Length()))
		vm.memory.Estimate += v.Length()
	}
	if vm.builtin.keeps && vm.depth() == vm.builtin.depth {
		vm.receive(v)
	}
	return v
}

// guardIntrinsics guards the built-in objects that goja has created since the last call. goja
// creates them on first use, which keeps a new VM cheap.
func (vm *VM) guardIntrinsics() {
	if slices.Equal(vm.intrinsics, vm.guarded) {
		return
	}
	for i, p := range vm.intrinsics {
		if p == vm.guarded[i] {
			continue
		}
		vm.guarded[i] = p
		// Unexported entries repeat methods of other entries. Math's functions are all quick.
		if name := vm.intrinsicNames.Field(i + 1).Name; token.IsExported(name) && name != "Math" {
			vm.guardFunction(name, "", (*goja.Object)(p))
			vm.guardProperties(name, (*goja.Object)(p))
		}
	}
}

// guardProperties guards the methods of a built-in object, including those not yet created.
func (vm *VM) guardProperties(owner string, o *goja.Object) {
	for name, v := range *heap.Lookup[properties](self(o), "values") {
		vm.guardProperty(owner, name.String(), v)
	}
	entry := heap.Lookup[*symbolEntry](self(o), "symValues", "iterFirst")
	for ; entry != nil && *entry != nil; entry = &(*entry).next {
		vm.guardProperty(owner, "@"+(*entry).key.String(), (*entry).value)
	}
	if t := heap.Lookup[*template](self(o), "tmpl"); t != nil {
		guarded, ok := vm.host.templates.Load(*t)
		if !ok {
			guarded = guardTemplate(owner, **t)
			vm.host.templates.Store(*t, guarded)
		}
		*t = guarded.(*template)
	}
}

// guardTemplate returns a copy of a template that guards each property when it is created.
func guardTemplate(owner string, t template) *template {
	guarding := func(name string, create factory) factory {
		return func(r *goja.Runtime) goja.Value {
			v := create(r)
			of(r).guardProperty(owner, name, v)
			return v
		}
	}
	names, symbols := map[unistring.String]factory{}, map[*goja.Symbol]factory{}
	for name, create := range t.names {
		create := guarding(name.String(), create)
		names[name] = func(r *goja.Runtime) goja.Value {
			defer of(r).guardIntrinsics()
			return create(r)
		}
	}
	for symbol, create := range t.symbols {
		symbols[symbol] = guarding("@"+symbol.String(), create)
	}
	t.names, t.symbols = names, symbols
	return &t
}

func (vm *VM) guardProperty(owner, name string, property goja.Value) {
	if name == "constructor" || name == "prototype" || name == "eval" || token.IsExported(name) {
		return // guardIntrinsics handles the value
	}
	if value := heap.Lookup[goja.Value](property, "value"); value != nil {
		vm.guardFunction(owner, "get", *heap.Lookup[*goja.Object](property, "getterFunc"))
		vm.guardFunction(owner, "set", *heap.Lookup[*goja.Object](property, "setterFunc"))
		property = *value
	}
	vm.guardFunction(owner, name, property)
}

// guardFunction wraps the Go code of a built-in function. The function object stays the same, so
// scripts and goja's fast paths see no difference. The name is empty for a constructor.
func (vm *VM) guardFunction(owner, name string, function goja.Value) {
	call := heap.Lookup[native](self(function), "f")
	if call == nil || *call == nil {
		return
	}
	original, guard, keeps := *call, guardFor(owner, name), keepsResults(name)
	run := func(c goja.FunctionCall, f native) goja.Value {
		defer vm.leave(vm.enter(keeps))
		if guard == nil {
			return f(c)
		}
		return guard(vm, c, f)
	}
	*call = func(c goja.FunctionCall) goja.Value { return vm.returned(run(c, original)) }
	if construct := heap.Lookup[constructor](self(function), "construct"); *construct != nil {
		original := *construct
		*construct = func(args []goja.Value, target *goja.Object) *goja.Object {
			f := func(c goja.FunctionCall) goja.Value { return original(c.Arguments, target) }
			return vm.returned(run(goja.FunctionCall{Arguments: args}, f)).(*goja.Object)
		}
	}
	if name == "next" {
		vm.guardIterator(function)
	}
}

// guardIterator wraps the shortcut that goja uses instead of calling an iterator's next method.
func (vm *VM) guardIterator(method goja.Value) {
	shortcut := heap.Lookup[func(*goja.Object) nextValue](self(method), "getNextResult")
	if shortcut == nil {
		return
	}
	original := *shortcut
	*shortcut = func(iterator *goja.Object) nextValue {
		next := original(iterator)
		if next == nil {
			return nil
		}
		return func(sent goja.Value) (v goja.Value, ok bool) {
			func() { defer vm.leave(vm.enter(false)); v, ok = next(sent) }()
			if vm.builtin.keeps && vm.depth() == vm.builtin.depth {
				vm.receive(v)
			}
			return v, ok
		}
	}
}

// keepsResults reports whether the named built-in may collect what its callbacks return.
func keepsResults(name string) bool {
	switch name {
	case "reduce", "reduceRight", "forEach", "some", "every", "filter", "sort", "toSorted", "next",
		"call", "apply", "bound", "stringify":
		return false
	}
	return !strings.HasPrefix(name, "find")
}
