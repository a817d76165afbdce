package sandbox

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// safe lists the gopher-lua library functions that scripts may use. All others are removed or
// replaced.
var safe = map[string][]string{
	lua.BaseLibName:      {"getmetatable", "rawequal", "rawget", "type"},
	lua.OsLibName:        {},
	lua.CoroutineLibName: {"create", "resume", "running", "status", "wrap", "yield"},
}

// openLibraries opens gopher-lua's standard libraries and removes the unsafe functions. It adds
// replacements that respect the script's limits.
func (s *State) openLibraries(print func(string)) {
	for name, open := range map[string]lua.LGFunction{
		lua.BaseLibName: lua.OpenBase, lua.OsLibName: lua.OpenOs,
		lua.CoroutineLibName: lua.OpenCoroutine,
	} {
		s.Push(s.NewFunction(open))
		s.Push(lua.LString(name))
		s.Call(1, 0)
	}
	global := s.G.Global
	originals := make(map[string]lua.LGFunction)
	for library, names := range safe {
		t := global
		if library != lua.BaseLibName {
			t = global.RawGetString(library).(*lua.LTable)
		}
		var drop []lua.LValue
		t.ForEach(func(key, value lua.LValue) {
			fn, is := value.(*lua.LFunction)
			if is && fn.IsG {
				originals[library+"."+key.String()] = fn.GFunction
			}
			if is && !slices.Contains(names, key.String()) {
				drop = append(drop, key)
			}
		})
		for _, key := range drop {
			t.RawSet(key, lua.LNil)
		}
	}
	s.SetFuncs(global, map[string]lua.LGFunction{
		"setmetatable": writing(originals[".setmetatable"]),
		"print": func(l *lua.LState) int {
			if print != nil {
				print(joined(l))
			}
			return 0
		}})
	library := func(name string) *lua.LTable { return s.RegisterModule(name, nil).(*lua.LTable) }
	s.openBase()
	s.openStrings(library(lua.StringLibName))
	s.openTables(library(lua.TabLibName))
	s.openMath(library(lua.MathLibName))
	s.openBits()
	s.openTime(global.RawGetString(lua.OsLibName).(*lua.LTable))
	s.openCoroutines(global.RawGetString(lua.CoroutineLibName).(*lua.LTable), originals)
	s.openProtected()
}

// joined formats a call's arguments, separated by tabs, for Lua's print function.
func joined(l *lua.LState) string {
	var b strings.Builder
	for i := 1; i <= l.GetTop() && b.Len() < StringBytesMax; i++ {
		if i > 1 {
			b.WriteByte('\t')
		}
		b.WriteString(toString(displayed(l, l.Get(i))))
	}
	return b.String()
}

// method turns a State method into a Lua function that runs on the calling State. Library functions
// are shared by concurrent calls, so they must not capture a State.
func method(f func(*State, *lua.LState) int) lua.LGFunction {
	return func(l *lua.LState) int { return f(Of(l), l) }
}

// writing wraps a library function that modifies the table in its first argument. The wrapper first
// takes the write lock if the table is shared between calls.
func writing(f lua.LGFunction) lua.LGFunction {
	return func(l *lua.LState) int {
		Of(l).BeforeWrite(l.CheckTable(1), l.Get(2), l.Get(3))
		return f(l)
	}
}
