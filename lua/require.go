package lua

import (
	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/sandbox"
)

// openRequire defines Lua's require function. It defines the globals "package" and "collectgarbage"
// only if a module uses them, as third-party libraries do. Omitting them saves memory, because
// every match has its own globals.
func (s *state) openRequire(m *modules) {
	loaded := s.loaded
	var pkg *glua.LTable
	if m.globals["package"] {
		pkg = s.CreateTable(0, 5)
		pkg.RawSetString("loaded", loaded)
		pkg.RawSetString("preload", s.CreateTable(0, 0))
		// As on Nakama, changing package.path or package.cpath has no effect.
		pkg.RawSetString("path", glua.LString("?.lua"))
		pkg.RawSetString("cpath", glua.LString(""))
		s.SetGlobal("package", pkg)
		s.G.Registry.RawSetString("package", pkg)
	}
	if m.globals["collectgarbage"] { // a stub, because scripts must not control the node's GC
		s.SetGlobal("collectgarbage", s.NewFunction(func(l *glua.LState) int {
			l.Push(glua.LNumber(0))
			return 1
		}))
	}
	s.SetGlobal("require", s.NewFunction(func(l *glua.LState) int {
		return require(l, m, loaded, pkg)
	}))
}

// loading is stored in package.loaded for a module whose top-level code has not finished.
const loading = glua.LString("\x00loading")

// require implements Lua's require. It runs a module on first use, and returns the module's value.
// pkg is the "package" table, or nil if there is none.
func require(l *glua.LState, m *modules, loaded, pkg *glua.LTable) int {
	name := l.CheckString(1)
	v := loaded.RawGetString(name)
	if v == glua.LNil {
		s := sandbox.Of(l)
		l.Push(loaderOf(l, m, pkg, name))
		s.BeforeWrite(loaded)
		loaded.RawSetString(name, loading)
		l.Push(glua.LString(name))
		l.Call(1, 1)
		if v = l.Get(-1); v == glua.LNil { // the module may have set package.loaded itself
			if v = loaded.RawGetString(name); v == loading || v == glua.LNil {
				v = glua.LTrue
			}
		}
		l.Pop(1)
		s.BeforeWrite(loaded, v)
		loaded.RawSetString(name, v)
	}
	if v == loading {
		l.RaiseError("module %s requires itself, or has failed before", name)
	}
	l.Push(v)
	return 1
}

// loaderOf returns the function that runs a module.
func loaderOf(l *glua.LState, m *modules, pkg *glua.LTable, name string) glua.LValue {
	if program := m.programs[name]; program != nil {
		return sandbox.Of(l).Load(program)
	}
	if pkg != nil {
		if f := l.GetField(pkg.RawGetString("preload"), name); f != glua.LNil {
			return f
		}
	}
	l.RaiseError("%s", m.notFound(name))
	return nil
}
