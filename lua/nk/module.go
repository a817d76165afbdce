// Package nk binds the script functions in grid/script/nk to Lua, as the module "nakama". It only
// converts values and raises errors. Its tests exercise all the functions through Lua.
package nk

import (
	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// New creates the nk.Module for the Lua state s. It stores the module in s.Binding, where the
// nakama functions find it.
func New(s *sandbox.State, h *nk.Host) *nk.Module {
	m := nk.New(vm{s}, h)
	s.Binding = m
	return m
}

// lookupSteps is the number of instructions charged to a script when a nakama function is created
// on first use.
const lookupSteps = 1000

// NewTable returns the table for require("nakama").
//
// If lazy is set, each function is created on first use, which halves a match's memory. A lazy
// table must not be shared between Lua states.
//
// The called argument lists the nakama functions that the modules call without checking whether
// they exist.
func NewTable(s *sandbox.State, lazy bool, called map[string]bool) *lua.LTable {
	t := s.CreateTable(0, 0)
	if !lazy {
		for name, f := range nk.Functions {
			t.RawSetString(name, s.NewFunction(Bind(f)))
		}
	}
	index := func(l *lua.LState) int {
		name, v := l.ToString(2), lua.LNil
		if lazy {
			s.Spend(lookupSteps)
		}
		if f, ok := nk.Functions[name]; ok && lazy {
			v = l.NewFunction(Bind(f))
			t.RawSetString(name, v)
		} else if called[name] || nk.Unsupported(name) {
			// Return a stub that raises an error naming the missing function, which Lua's own error
			// would not do. Stubs are only for functions that are known to be unsupported or are
			// called without an existence check. Other missing functions stay nil, so that "if nk.f
			// then" works.
			v = l.NewFunction(func(l *lua.LState) int {
				l.RaiseError("%s", nk.WhyMissing(name))
				return 0
			})
		}
		l.Push(v)
		return 1
	}
	t.Metatable = s.SetFuncs(s.CreateTable(0, 1), map[string]lua.LGFunction{"__index": index})
	return t
}

// Bind wraps an nk.Function as a Lua function. The wrapper uses the nk.Module of whichever Lua
// state calls it.
func Bind(f nk.Function) lua.LGFunction {
	run := f.Run
	return func(l *lua.LState) int {
		arguments := l.GetTop()
		run(nk.Call{Module: sandbox.Of(l).Binding.(*nk.Module), Frame: frame{l}})
		return l.GetTop() - arguments
	}
}
