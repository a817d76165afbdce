package js

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/dice"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/js/nk"
	"github.com/thronggrid/throng/js/sandbox"
	"github.com/thronggrid/throng/js/state"
)

// A vm is a sandbox with the objects that handlers receive. It implements script.VM.
type vm struct {
	*sandbox.VM
	*state.Codec
	interpreter     *interpreter
	binding         *binding.VM
	nk, logger, env *goja.Object
	functions       map[nk.Key]goja.Value // the registered handlers
	roots           goja.Value            // cached result of rootValues
	dice            dice.Source           // for Math.random and the global "crypto"

	watch    *globalsWatch // detects changed globals; only in a pool's first VM
	silent   bool          // suppress logging while repeating startup code
	logField [2]string     // the name and value that identify the current RPC or match in the log
	rejected *goja.Promise // the call's last rejected promise, if nothing has handled it
}

// newVM returns a VM that has not loaded a program.
func (r *interpreter) newVM() *vm {
	v := &vm{VM: r.sandbox.New(), interpreter: r, functions: make(map[nk.Key]goja.Value)}
	v.Codec = state.New(v.VM)
	v.binding = binding.New(v.Runtime, v.VM, v.Codec, r.Host)
	v.nk, v.logger, v.env = v.binding.Object(), v.newLogger(), v.Runtime.NewObject()
	for name, value := range r.Site.Variables {
		v.set(v.env, name, value)
	}
	v.Provide("nk", v.nk)
	v.Provide("logger", v.logger)
	v.defineConsole()
	v.defineWebGlobals()
	v.Runtime.SetPromiseRejectionTracker(func(p *goja.Promise, op goja.PromiseRejectionOperation) {
		if op == goja.PromiseRejectionReject {
			v.rejected = p
		} else if v.rejected == p {
			v.rejected = nil
		}
	})
	return v
}

// rootValues returns an array of the registered handlers, the logger and ctx.env, which may be
// unreachable from the script's globals. The order is the same in every VM.
func (v *vm) rootValues() goja.Value {
	if v.roots == nil {
		var all []any
		for _, k := range slices.SortedFunc(maps.Keys(v.functions), nk.Key.Compare) {
			all = append(all, v.functions[k])
		}
		v.roots = v.Runtime.NewArray(append(all, v.logger, v.env)...)
	}
	return v.roots
}

func (v *vm) Module() *nk.Module { return v.binding.Module }

func (v *vm) Run(ctx context.Context, c *script.Call) (results []nk.Value, err error) {
	if v.logField = [2]string{"mode", c.Key.Mode}; c.Key.Mode == nk.RPC {
		v.logField = [2]string{"rpc_id", c.Key.Name}
	}
	v.Restart(ctx, c.Limits)
	if step := v.Module().Job; step != nil {
		v.dice.Use((*dice.Fixed)(&step.Seed))
		defer v.dice.Use(nil)
	}
	err = v.run(ctx, c.Limits, func() {
		args := append(make([]goja.Value, 0, 5),
			v.contextWith(v.interpreter.fields[c.Key], c.Origin()), v.logger, v.nk)
		if c.Key.Mode == nk.RPC {
			args = append(args, v.Runtime.ToValue(c.Payload))
		}
		for _, arg := range c.Args {
			args = append(args, v.convert(arg))
		}
		switch out := v.binding.Wrap(v.call(v.functions[c.Key], nil, args...)); {
		case c.Key.Mode == nk.RPC && out.Kind != nk.KindString && out.Kind != nk.KindNil:
			panic(v.Runtime.ToValue("Runtime function returned invalid data - only allowed " +
				"one return value of type string.")) // Nakama's message
		case c.Results <= 1:
			results = []nk.Value{out}[:c.Results]
		case out.Kind != nk.KindTable: // only the rules of turn-based games have several results
			v.throw("the rules must return {state, next, seconds}")
		default:
			t := out.Table
			results = []nk.Value{t.Field("state"), t.Field("next"), t.Field("seconds")}
		}
	})
	c.Usage = v.Usage()
	if v.watch != nil {
		v.watch.afterCall(v)
	}
	return results, err
}

// Tree converts a before hook's result through JSON, as Nakama does.
func (v *vm) Tree(result nk.Value) (tree any, err error) {
	text, err := v.encodeJSON(result)
	if err == nil {
		err = json.Unmarshal(text, &tree)
	}
	if err == nil {
		err = checkTree(tree, 0, new(int))
	}
	return tree, err
}

// checkTree limits the nesting depth and the number of values in a hook's result. *seen counts the
// values visited so far.
func checkTree(tree any, depth int, seen *int) error {
	if *seen++; *seen > hook.ValuesMax || depth > hook.DepthMax {
		return fmt.Errorf("a request has more than %d values, or is nested deeper than %d",
			hook.ValuesMax, hook.DepthMax)
	}
	members, _ := tree.([]any)
	if object, ok := tree.(map[string]any); ok {
		members = slices.Collect(maps.Values(object))
	}
	for _, m := range members {
		if err := checkTree(m, depth+1, seen); err != nil {
			return err
		}
	}
	return nil
}

// encodeJSON encodes a script value as JSON. It enters the sandbox itself, so it can be used
// between calls.
func (v *vm) encodeJSON(value nk.Value) (text []byte, err error) {
	failed := v.run(context.Background(), v.interpreter.Limits, func() {
		text, err = v.binding.EncodeJSON(value, nk.StringBytesMax, false)
	})
	return text, cmp.Or(failed, err)
}

// run calls f in the sandbox. It returns a *script.Error if f throws or exceeds a limit.
func (v *vm) run(ctx context.Context, limits limit.Limits, f func()) error {
	var thrown *goja.Exception
	err := v.VM.Run(ctx, limits, func() error {
		thrown = v.Runtime.Try(f)
		if thrown != nil {
			return v.thrownError(thrown)
		}
		return nil
	})
	switch err := err.(type) {
	case *sandbox.Stopped:
		if len(err.Stack) == 0 && thrown != nil { // the time ran out in an nk function, which threw
			err.Stack = thrown.Stack()
		}
		return withStack(err.Stack,
			&script.Error{Message: err.Error(), Stopped: err.Reason, OverBudget: v.OverBudget()})
	case *goja.Exception: // converting the first exception to text threw another one
		return withStack(err.Stack(), &script.Error{Message: "the thrown value has no text"})
	}
	return err
}

// call calls a function and then all pending promise callbacks. If the function returns a promise,
// call returns the promise's value.
func (v *vm) call(fn, this goja.Value, args ...goja.Value) goja.Value {
	callable, _ := goja.AssertFunction(fn)
	v.rejected = nil
	out := must(callable(this, args...))
	if o, ok := out.(*goja.Object); ok && o.ExportType() == reflect.TypeFor[*goja.Promise]() {
		p := o.Export().(*goja.Promise)
		switch out = p.Result(); p.State() {
		case goja.PromiseStateRejected:
			panic(out)
		case goja.PromiseStatePending:
			v.throw("the function returned a promise that is still pending: " +
				"a handler cannot wait for a timer or for another call")
		}
	}
	if p := v.rejected; p != nil && !v.silent {
		v.Module().Log.Warn("a script did not handle a rejected promise",
			"error", v.thrownError(v.Runtime.Try(func() { panic(p.Result()) })))
	}
	return out
}

// convert returns the script value for one of the types that nk.VM.Convert accepts.
func (v *vm) convert(value any) goja.Value {
	converted, err := v.binding.ToValue(value)
	if err != nil {
		v.throw("an argument is not valid JSON: %v", err)
	}
	return converted
}

// set defines a property. The value must be a script value, string, number or bool.
func (v *vm) set(o *goja.Object, name string, value any) {
	_ = o.DefineDataProperty(name, v.Runtime.ToValue(value),
		goja.FLAG_TRUE, goja.FLAG_TRUE, goja.FLAG_TRUE)
}

func (v *vm) method(o *goja.Object, name string, f func(goja.FunctionCall) goja.Value) {
	v.set(o, name, v.Function(name, f))
}

func isFunction(v goja.Value) bool {
	_, ok := goja.AssertFunction(v)
	return ok
}
