// Package tests binds the test harness, grid/script/harness, to Lua as the module "throng.test".
package tests

import (
	"context"
	"io/fs"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua"
	binding "github.com/thronggrid/throng/lua/nk"
)

// Compile compiles a Lua test file.
func Compile(dir fs.FS, file string) (harness.Binding, error) {
	compiled := lua.Compile(dir, file)
	return func(ctx context.Context, w *harness.World, l limit.Limits) (harness.RunCase, error) {
		s, functions := lua.NewScript(w.Runtime), make(map[string]glua.LGFunction)
		for name, run := range w.Functions() {
			functions[name] = binding.Bind(nk.Function{Run: run})
		}
		functions["before"] = directHook(w, s, nk.Before, 1, functions["before"])
		functions["after"] = directHook(w, s, nk.After, 2, functions["after"])
		s.Provide(lua.TestModule, functions)
		run := func(fn nk.Value) error { return s.Run(ctx, l, fn.Native.(*glua.LFunction)) }
		return run, s.Run(ctx, l, s.State().Load(compiled.Program))
	}, compiled.Err
}

// directHook implements test.before or test.after. A Lua hook is called directly, so it gets the
// test's own tables rather than copies, and its result is returned unchanged. The tables argument
// is the number of tables that the hook takes. If there is no such Lua hook, the call is passed to
// other.
func directHook(
	w *harness.World, s lua.Script, when string, tables int, other glua.LGFunction,
) glua.LGFunction {
	return func(l *glua.LState) int {
		var by *grid.Caller
		binding.Bind(nk.Function{Run: func(c nk.Call) { by = w.Caller(c, 2+tables) }})(l)
		fn, context := s.Registered(when, l.CheckString(1), by)
		if fn == nil {
			return other(l)
		}
		args := []glua.LValue{context}
		for i := range tables {
			args = append(args, l.CheckTable(2+i))
		}
		_ = l.CallByParam(glua.P{Fn: fn, NRet: 1}, args...) // errors are raised, not returned
		return 1
	}
}
