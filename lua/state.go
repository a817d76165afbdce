package lua

import (
	"context"
	"fmt"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// key names a function of a script: what it is for, and by which name.
type key struct{ what, name string }

func lower(name string) string { return strings.ToLower(name) }

// state is a sandbox with what modules need.
type state struct {
	*sandbox.State
	functions map[key]*glua.LFunction
	module    *nk.Module
	origin    origin       // of the call under way
	loaded    *glua.LTable // what require returns, by name
	site      site
}

// newState returns a state in which no module has run. There may be thousands of those
// of matches, so they are made as small as can be.
func (r *Runtime) newState(ofMatch bool) *state {
	log := r.options.Log
	s := &state{State: r.host.New(func(text string) { log.Info(text) }),
		functions: make(map[key]*glua.LFunction)}
	host := r.nk
	host.Context = s.context
	host.Files = r.modules.files
	host.Register = func(what, name string, fn *glua.LFunction) bool {
		again := s.functions[key{what, name}] != nil
		s.functions[key{what, name}] = fn
		s.G.Registry.Append(fn) // so that what it keeps in its variables is weighed
		return again
	}
	host.Warns = !ofMatch && r.handlers == nil // once is enough: this is the first state
	s.site = siteOf(s.LState, &r.options.Site)
	loaded := s.NewTable()
	s.loaded = loaded
	s.G.Registry.RawSetString("modules", loaded) // likewise
	s.module = nk.Open(s.State, &host, ofMatch)
	loaded.RawSetString("nakama", s.module.Table)
	for _, name := range [...]string{"bit32", "coroutine", "math", "os", "string", "table"} {
		if r.modules.programs[name] == nil { // else a module of that name would never run
			loaded.RawSetString(name, s.GetGlobal(name))
		}
	}
	s.SetGlobal("require", s.NewFunction(func(l *glua.LState) int {
		return s.require(l, r.modules, loaded)
	}))
	return s
}

// open returns a new state that has run all modules.
func (r *Runtime) open() (*state, error) {
	s := r.newState(false)
	require := s.GetGlobal("require")
	for _, name := range r.modules.names {
		_, err := s.Run(context.Background(), r.options.Limits, require, 0, glua.LString(name))
		if err != nil {
			return nil, fmt.Errorf("module %s: %w", name, err)
		}
	}
	for k := range r.handlers {
		if s.functions[k] == nil {
			return nil, fmt.Errorf("the modules have registered %s %s the first time, and not now",
				k.what, k.name)
		}
	}
	s.module.Loaded = true
	s.Settled()
	return s, nil
}

// loading stands for a module that is not finished: no module can return it.
const loading = glua.LString("\x00loading")

// require returns what a module has returned, which runs first if it has not.
func (s *state) require(l *glua.LState, m *Modules, loaded *glua.LTable) int {
	name := l.CheckString(1)
	v := loaded.RawGetString(name)
	if v == glua.LNil {
		program := m.programs[name]
		if program == nil {
			l.RaiseError("module %s not found", name)
		}
		loaded.RawSetString(name, loading)
		l.Push(s.Load(program))
		l.Push(glua.LString(name))
		l.Call(1, 1)
		if v = l.Get(-1); v == glua.LNil {
			v = glua.LTrue
		}
		l.Pop(1)
		loaded.RawSetString(name, v)
	}
	if v == loading {
		l.RaiseError("module %s requires itself, or has failed before", name)
	}
	l.Push(v)
	return 1
}
