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

// builtinCall tracks the memory use of a running JavaScript built-in, such as Array.prototype.map.
// The built-in's partial result is in Go variables, which the sandbox cannot measure, so the values
// going into the result are counted instead.
type builtinCall struct {
	nesting int     // the number of running built-ins, including this one
	depth   int     // height of the call stack when the built-in began
	held    int     // length of VM.held when the built-in began
	keeps   bool    // the built-in collects the results of callbacks and iterators
	joins   bool    // the built-in copies callback results into a string
	length  float64 // length of the result string so far
	matches int     // number of regular expression groups captured so far

	// These fields estimate the output of a string replacement. perMatch is the number of
	// characters added for each match. references counts the group references, such as $1, in the
	// replacement.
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

// receive counts a callback's or iterator's result towards the memory of the running built-in
// function.
func (vm *VM) receive(v goja.Value) {
	if vm.builtin.joins {
		if vm.write(float64(textLength(v))); kindOf(v) != "*goja.arrayObject" {
			return
		}
		// The script has overridden RegExp.prototype.exec, and v is the match array that it
		// returned.
		vm.writeReplacement(textLength(v.(*goja.Object).Get("0")))
	}
	if own := plainProperties(v); len(own) == 2 && own["done"] != nil && own["value"] != nil {
		v = own["value"] // the rest of an iterator's result is discarded
	}
	vm.held = append(vm.held, v)
}

// write adds length to the size of the string that the running built-in is building. It stops the
// call if the string would be too long.
func (vm *VM) write(length float64) {
	vm.builtin.length += length
	vm.fitText(vm.builtin.length)
}

// writeReplacement checks the string length limit for one more replaced match. The length argument
// is the length of the match's longest group.
func (vm *VM) writeReplacement(length int) {
	vm.write(vm.builtin.perMatch + vm.builtin.references*float64(length))
}

// returned adds the result of a built-in function to the VM's memory estimate, and returns v.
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

// guardIntrinsics adds limit checks to any built-in objects that do not have them yet. It must be
// called repeatedly, because goja creates each built-in object on first use.
func (vm *VM) guardIntrinsics() {
	if slices.Equal(vm.intrinsics, vm.guarded) {
		return
	}
	for i, p := range vm.intrinsics {
		if p == vm.guarded[i] {
			continue
		}
		vm.guarded[i] = p
		// Skip unexported entries, which duplicate methods of other objects. Skip Math, whose
		// functions are all fast.
		if name := vm.intrinsicNames.Field(i + 1).Name; token.IsExported(name) && name != "Math" {
			vm.guardFunction(name, "", (*goja.Object)(p))
			vm.guardProperties(name, (*goja.Object)(p))
		}
	}
}

// guardProperties adds limit checks to the methods of a built-in object, including methods that
// goja will create later.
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

// guardTemplate copies goja's template for a built-in object. The copy adds limit checks to each
// method that it creates.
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

// guardFunction wraps the Go code of a built-in function in limit checks. The function object stays
// the same, so scripts and goja's fast paths see no difference. The name is empty for a
// constructor.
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

// guardIterator adds limit checks to goja's fast path for built-in iterators, which bypasses their
// next method.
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
