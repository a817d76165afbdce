package value

import (
	"maps"
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// Code names the functions and tables that modules have made when they were loaded, by the way to
// them. So a state with objects in it can be saved: their classes are those of the same names where
// it is loaded.
type Code struct {
	names  map[lua.LValue]string
	values map[string]lua.LValue
}

// codeMax is how many values are named. Modules may have large tables of data.
const codeMax = 2000

// CodeOf returns what can be reached from some values, by their names. Classes are near, so the
// nearest come first.
func CodeOf(roots map[string]lua.LValue) *Code {
	c := &Code{names: make(map[lua.LValue]string), values: make(map[string]lua.LValue)}
	var todo []lua.LValue
	add := func(from, name string, v lua.LValue) {
		f, isFunction := v.(*lua.LFunction)
		if (v.Type() == lua.LTTable || isFunction && !f.IsG) && c.names[v] == "" &&
			len(c.names) < codeMax && c.values[from+name] == nil {
			c.names[v], c.values[from+name], todo = from+name, v, append(todo, v)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(roots)) {
		add("", name, roots[name])
	}
	for ; len(todo) > 0; todo = todo[1:] {
		switch from := c.names[todo[0]]; v := todo[0].(type) {
		case *lua.LTable:
			for key, member := v.Next(lua.LNil); key != lua.LNil; key, member = v.Next(key) {
				if name, is := key.(lua.LString); is {
					add(from+".", string(name), member)
				}
			}
			add(from, "#", v.Metatable)
		case *lua.LFunction:
			for i, name := range v.Proto.DbgUpvalues {
				add(from+"^", name, v.Upvalues[i].Value())
			}
		}
	}
	return c
}
