package lua

import (
	"context"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// Script runs Lua test code with access to the loaded modules' variables. It is not safe for
// concurrent use.
type Script struct{ s *state }

// NewScript returns a Script. The runtime must have been started, and must have Lua modules or Lua
// tests.
func NewScript(r *script.Runtime) (x Script) {
	for _, in := range r.Interpreters() {
		if in, ok := in.(*interpreter); ok {
			x.s = in.instance.Load().take()
		}
	}
	return x
}

// State returns the Lua state on which the script runs.
func (x Script) State() *sandbox.State { return x.s.State }

// Provide registers a module of Go functions that the script can load with require.
func (x Script) Provide(name string, functions map[string]glua.LGFunction) {
	x.s.Enter(sandbox.NewProfile())
	defer x.s.Leave()
	module := x.s.SetFuncs(x.s.NewTable(), functions)
	x.s.BeforeWrite(x.s.loaded, module)
	x.s.loaded.RawSetString(name, module)
}

// Registered looks up a function that the modules registered, and returns nil if there is none. The
// what argument is the execution mode, such as nk.Before. The second result is the context table
// for a call by c.
func (x Script) Registered(what, name string, c *grid.Caller) (*glua.LFunction, glua.LValue) {
	k := nk.Key{Mode: what, Name: strings.ToLower(name)}
	return x.s.functions[k], x.s.contextWith(nil, script.Origin{Caller: c, Mode: what})
}

// Run calls a function with the given limits.
func (x Script) Run(ctx context.Context, limits sandbox.Limits, fn *glua.LFunction) error {
	x.s.Enter(sandbox.NewProfile())
	defer x.s.Leave()
	if _, err := x.s.Run(ctx, limits, fn, 0); err != nil {
		return x.s.interpreter.modules.errorOf(err)
	}
	return nil
}
