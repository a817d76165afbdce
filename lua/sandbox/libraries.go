package sandbox

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// safe are the functions of gopher-lua that scripts get as they are.
var safe = map[string][]string{
	lua.BaseLibName: {"assert", "error", "getmetatable", "ipairs", "next", "pairs", "pcall",
		"rawequal", "rawget", "rawset", "select", "setmetatable", "tonumber", "tostring", "type",
		"unpack", "xpcall"},
	lua.StringLibName:    {"byte", "char", "len", "lower", "reverse", "sub", "upper"},
	lua.TabLibName:       {"getn", "insert", "maxn", "remove"},
	lua.OsLibName:        {"clock", "date", "difftime", "time"},
	lua.CoroutineLibName: {"create", "resume", "running", "status", "wrap", "yield"},
}

// openLibraries opens gopher-lua's libraries, takes away all that is not safe, and adds what does
// the same within bounds.
func (s *State) openLibraries(print func(string)) {
	for name, open := range map[string]lua.LGFunction{
		lua.BaseLibName: lua.OpenBase, lua.StringLibName: lua.OpenString,
		lua.TabLibName: lua.OpenTable, lua.MathLibName: lua.OpenMath, lua.OsLibName: lua.OpenOs,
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
		keep := make(map[string]bool)
		for _, name := range names {
			keep[name] = true
		}
		var drop []lua.LValue
		t.ForEach(func(key, value lua.LValue) {
			fn, is := value.(*lua.LFunction)
			if is && fn.IsG {
				originals[library+"."+key.String()] = fn.GFunction
			}
			if is && !keep[key.String()] {
				drop = append(drop, key)
			}
		})
		for _, key := range drop {
			t.RawSet(key, lua.LNil)
		}
	}
	s.SetFuncs(global, map[string]lua.LGFunction{concatName: s.join,
		"print": func(l *lua.LState) int {
			if print != nil {
				print(joined(l))
			}
			return 0
		}})
	s.openStrings(global.RawGetString(lua.StringLibName).(*lua.LTable), originals)
	s.openTables(global.RawGetString(lua.TabLibName).(*lua.LTable), originals)
	s.openTime(global.RawGetString(lua.OsLibName).(*lua.LTable), originals)
	s.openCoroutines(global.RawGetString(lua.CoroutineLibName).(*lua.LTable), originals)
	s.openProtected()
}

// joined returns the arguments of a call as print writes them.
func joined(l *lua.LState) string {
	var b strings.Builder
	for i := 1; i <= l.GetTop() && b.Len() < StringBytesMax; i++ {
		if i > 1 {
			b.WriteByte('\t')
		}
		b.WriteString(l.ToStringMeta(l.Get(i)).String())
	}
	return b.String()
}

// openTime has the host say what the time is.
func (s *State) openTime(t *lua.LTable, originals map[string]lua.LGFunction) {
	of, date := originals["os.time"], originals["os.date"]
	s.SetFuncs(t, map[string]lua.LGFunction{
		"time": func(l *lua.LState) int {
			if l.Get(1) != lua.LNil {
				return of(l)
			}
			l.Push(lua.LNumber(s.host.now().Unix()))
			return 1
		},
		"date": func(l *lua.LState) int {
			format, at := l.OptString(1, "%c"), l.OptNumber(2, lua.LNumber(s.host.now().Unix()))
			s.size(l, 32*len(format))
			l.SetTop(0)
			l.Push(lua.LString(format))
			l.Push(at)
			return date(l)
		},
	})
}

// openCoroutines has coroutines come out of the same budget.
func (s *State) openCoroutines(t *lua.LTable, originals map[string]lua.LGFunction) {
	create, wrap := originals["coroutine.create"], originals["coroutine.wrap"]
	s.SetFuncs(t, map[string]lua.LGFunction{
		"create": func(l *lua.LState) int {
			n := create(l)
			l.Get(-1).(*lua.LState).SetContext(&s.budget)
			return n
		},
		"wrap": func(l *lua.LState) int {
			n := wrap(l)
			l.Get(-1).(*lua.LFunction).Upvalues[0].Value().(*lua.LState).SetContext(&s.budget)
			return n
		},
	})
}
