package lua

import (
	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// An environment is a set of Lua globals and loaded modules. Each match has its own environment,
// and all other calls on a node share one.
type environment struct {
	interpreter *interpreter
	functions   map[nk.Key]*glua.LFunction // the registered functions
	loaded      *glua.LTable               // results of require, by module name
	site        site
}

// A state is a Lua state attached to a set of globals and modules. It runs one call at a time.
type state struct {
	*sandbox.State
	*environment
	module *nk.Module

	// These fields describe the call in progress.
	handler *handler
	origin  script.Origin
	results []nk.Value
}

// bind attaches a sandboxed Lua state to the environment's modules.
func (e *environment) bind(box *sandbox.State) *state {
	s := &state{State: box, environment: e, module: binding.New(box, e.interpreter.Host)}
	s.Now = s.module.Now
	s.module.Context = func() any { return s.context() }
	return s
}

// newEnvironment returns a Lua state with fresh globals and no game modules loaded. A node may host
// thousands of matches, so a state for a match is kept small.
func (r *interpreter) newEnvironment(ofMatch bool) *state {
	log := r.Host.Log
	e := &environment{interpreter: r, functions: make(map[nk.Key]*glua.LFunction)}
	s := e.bind(r.sandbox.New(func(text string) { log.Info(text) }))
	// Add each registered function to the Lua registry too. The sandbox only sees values that are
	// reachable from Lua, so it could not share or measure a function that only Go code holds.
	s.module.Register = func(k nk.Key, v nk.Value) bool {
		fn := v.Native.(*glua.LFunction)
		again := s.functions[k] != nil
		s.functions[k] = fn
		s.G.Registry.Append(fn)
		return again
	}
	s.module.Warns = !ofMatch
	s.site = siteOf(s.LState, &r.Site)
	loaded := s.NewTable()
	s.loaded = loaded
	s.G.Registry.RawSetString("env", s.site.env)
	s.G.Registry.RawSetString("modules", loaded)
	loaded.RawSetString("nakama", binding.NewTable(s.State, ofMatch, r.modules.called))
	for _, name := range [...]string{"bit32", "coroutine", "math", "os", "string", "table"} {
		if r.modules.programs[name] == nil { // a game module with a library's name takes precedence
			loaded.RawSetString(name, s.GetGlobal(name))
		}
	}
	s.openRequire(r.modules)
	return s
}
