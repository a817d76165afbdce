package sandbox

import (
	"sort"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// openTables sets the functions of the table library.
func (s *State) openTables(t *lua.LTable) {
	s.SetFuncs(t, map[string]lua.LGFunction{
		"insert":   method((*State).insert),
		"remove":   method((*State).remove),
		"concat":   method((*State).concat),
		"sort":     method((*State).sort),
		"maxn":     method((*State).maxn),
		"foreach":  method((*State).foreach),
		"foreachi": method((*State).foreachi),
		"getn":     func(l *lua.LState) int { return pushNumber(l, listLength(l.CheckTable(1))) },
	})
}

// listItem returns t[i]. Unlike RawGetInt, it also finds items in the table's hash part.
func listItem(t *lua.LTable, i int) lua.LValue {
	if i < 1 || i >= arrayMax && i > arrayLength(t) {
		return t.RawGetH(lua.LNumber(i))
	}
	return t.RawGetInt(i)
}

// listLength returns Lua's #t. Unlike LTable.Len, it also counts items that have overflowed into
// the table's hash part.
func listLength(t *lua.LTable) int {
	n := t.Len()
	if n < arrayMax-1 || listItem(t, n+1) == lua.LNil {
		return n
	}
	return n + sort.Search(1<<30, func(i int) bool { return listItem(t, n+1+i) == lua.LNil })
}

// checkResults returns how many values an inclusive index range holds. It raises a Lua error if
// that is too many for a function to return, before the stack has grown to hold them.
func (s *State) checkResults(l *lua.LState, from, to int) (count int) {
	if from > to {
		return 0
	}
	if uint(to-from) >= registersMax {
		s.budget.greedy = true
		l.RaiseError("too many results to unpack")
	}
	s.Spend((to - from) / 8)
	return to - from + 1
}

func (s *State) unpack(l *lua.LState) int {
	t, from := l.CheckTable(1), optInt(l, 2, 1)
	count := s.checkResults(l, from, optInt(l, 3, listLength(t)))
	for i := range count {
		l.Push(listItem(t, from+i))
	}
	return count
}

// trim removes trailing nils from a non-empty list. gopher-lua keeps them, and would shift them as
// if they were elements.
func trim(t *lua.LTable) {
	last := lua.LNil
	for last == lua.LNil {
		last = t.Remove(-1)
	}
	t.Append(last)
}

// insert implements table.insert. It charges the instruction budget only after changing the table,
// because other calls may run during Spend and change the list's length. table.remove does the
// same.
func (s *State) insert(l *lua.LState) int {
	t := l.CheckTable(1)
	if l.GetTop() < 3 {
		s.BeforeWrite(t, l.CheckAny(2))
		t.RawSetInt(listLength(t)+1, l.Get(2))
		return 0
	}
	at, value := checkInt(l, 2), l.Get(3)
	s.BeforeWrite(t, value)
	switch n := listLength(t); {
	case at < -registersMax: // a very negative position would shift too many elements
		l.ArgError(2, "position out of bounds")
	case at >= 1 && at <= n && n < arrayMax-1:
		trim(t)
		t.Insert(at, value)
		s.Spend((n - at) / 64)
	default:
		for i := n; i >= at; i-- {
			t.RawSetInt(i+1, listItem(t, i))
		}
		t.RawSetInt(at, value)
		s.Spend(max(0, n-at))
	}
	return 0
}

func (s *State) remove(l *lua.LState) int {
	t, at := l.CheckTable(1), optInt(l, 2, 0)
	s.BeforeWrite(t)
	n := listLength(t)
	if l.Get(2) == lua.LNil {
		at = n
	}
	switch {
	case at < 1 || at > n:
		l.Push(lua.LNil)
	case n <= arrayLength(t):
		trim(t)
		l.Push(t.Remove(at))
		s.Spend((n - at) / 64)
	default:
		l.Push(listItem(t, at))
		for i := at; i <= n; i++ {
			t.RawSetInt(i, listItem(t, i+1))
		}
		s.Spend(n - at)
	}
	return 1
}

func (s *State) concat(l *lua.LState) int {
	t, separator := l.CheckTable(1), optString(l, 2, "")
	from, to := optInt(l, 3, 1), optInt(l, 4, listLength(t))
	var parts []string
	size := -len(separator)
	for i := from; i <= to; i++ {
		v := listItem(t, i)
		if v == lua.LNil && i > listLength(t) {
			break // as on Nakama, the range may go past the end of the list
		}
		if !lua.LVCanConvToString(v) {
			l.RaiseError("invalid value (%s) at index %d in table for concat", v.Type(), i)
		}
		parts = append(parts, toString(v))
		size += len(parts[len(parts)-1]) + len(separator)
		s.Spend(1)
		s.size(l, size)
	}
	s.Spend(max(size, 0) / 64)
	return returning(l, lua.LString(strings.Join(parts, separator)))
}

func (s *State) maxn(l *lua.LState) int {
	t := l.CheckTable(1)
	largest, key := lua.LNumber(t.MaxN()), lua.LNil
	if largest > 0 {
		key = largest // start iterating after the array part
	}
	steps := 0
	for key, _ = t.Next(key); key != lua.LNil; key, _ = t.Next(key) {
		n, _ := key.(lua.LNumber)
		largest, steps = max(largest, n), steps+1
	}
	s.Spend(steps)
	return returning(l, largest)
}

func (s *State) foreach(l *lua.LState) int {
	t, visit := l.CheckTable(1), l.CheckFunction(2)
	for key, value := t.Next(lua.LNil); key != lua.LNil; key, value = t.Next(key) {
		if result := callForValue(l, visit, key, value); result != lua.LNil {
			return returning(l, result)
		}
		s.Spend(1)
	}
	return 0
}

func (s *State) foreachi(l *lua.LState) int {
	t, visit := l.CheckTable(1), l.CheckFunction(2)
	for i, n := 1, listLength(t); i <= n; i++ {
		if result := callForValue(l, visit, lua.LNumber(i), listItem(t, i)); result != lua.LNil {
			return returning(l, result)
		}
		s.Spend(1)
	}
	return 0
}

// sort implements table.sort.
func (s *State) sort(l *lua.LState) int {
	t := l.CheckTable(1)
	before := l.OptFunction(2, nil)
	s.BeforeWrite(t)
	n := listLength(t)
	s.Spend(n)
	sort.Sort(&sorter{s, l, t, before, n})
	return 0
}

type sorter struct {
	state  *State
	thread *lua.LState
	table  *lua.LTable
	before *lua.LFunction
	n      int
}

func (x *sorter) Len() int { return x.n }

func (x *sorter) Swap(i, j int) {
	a, b := listItem(x.table, i+1), listItem(x.table, j+1)
	x.table.RawSetInt(i+1, b)
	x.table.RawSetInt(j+1, a)
}

func (x *sorter) Less(i, j int) bool {
	x.state.Spend(1)
	a, b := listItem(x.table, i+1), listItem(x.table, j+1)
	if x.before == nil {
		return x.thread.LessThan(a, b)
	}
	return lua.LVAsBool(callForValue(x.thread, x.before, a, b))
}
