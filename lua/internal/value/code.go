package value

import (
	"maps"
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// Code assigns names to the functions and tables that modules created while loading. Each name is
// the path by which the value is reached. A saved match state refers to functions and metatables by
// these names, so that another Lua state can restore it.
type Code struct {
	names  map[lua.LValue]string
	values map[string]lua.LValue

	// Host holds the Lua tables that the server provides, such as libraries. A saved state refers
	// to these tables and their functions by name, instead of copying them.
	Host map[string]*lua.LTable
	// Context is the match's context table. The server fills it, and scripts may add their own
	// fields. Load copies those added fields from the saved state into this table.
	Context *lua.LTable
	// BeforeSaving, if set, is called with each table that Save copies.
	BeforeSaving func(*lua.LTable)
}

const (
	// codeMax limits how many tables and functions get a name, because modules may contain large
	// data tables.
	codeMax = 2000
	// searchMax limits how many values CodeOf visits when it searches lists for functions. That
	// search may name up to codeMax additional functions.
	searchMax = 20_000
)

// CodeOf assigns names to the tables and functions reachable from roots, so that a saved match
// state can refer to them. It searches breadth first, because class metatables are usually close to
// a root.
func CodeOf(roots map[string]lua.LValue) *Code {
	c := &Code{names: make(map[lua.LValue]string), values: make(map[string]lua.LValue)}
	walk(roots, false, func(name string, v lua.LValue) bool {
		return len(c.names) < codeMax && c.add(name, v)
	})
	// Search again, this time following numeric keys too. The first search must not follow numeric
	// keys: it would reach some values by a different path and so rename them, while existing match
	// checkpoints use the old names.
	seen := make(map[lua.LValue]bool)
	walk(roots, true, func(name string, v lua.LValue) bool {
		if seen[v] || len(seen) == searchMax {
			return false
		}
		if seen[v] = true; v.Type() == lua.LTFunction && len(c.names) < 2*codeMax {
			c.add(name, v)
		}
		return true
	})
	return c
}

// add assigns a name to a value. It returns false if the value already has a name or the name is
// taken.
func (c *Code) add(name string, v lua.LValue) bool {
	if c.names[v] != "" || c.values[name] != nil {
		return false
	}
	c.names[v], c.values[name] = name, v
	return true
}

// walk visits tables and Lua functions breadth first, and descends into a value if the callback
// returns true. It follows string keys, and also numeric keys if lists is set.
func walk(roots map[string]lua.LValue, lists bool, visit func(name string, v lua.LValue) bool) {
	var names []string
	var todo []lua.LValue
	add := func(name string, v lua.LValue) {
		if isCode(v) && visit(name, v) {
			names, todo = append(names, name), append(todo, v)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(roots)) {
		add(name, roots[name])
	}
	for i := 0; i < len(todo); i++ {
		switch v := todo[i].(type) {
		case *lua.LTable:
			for key, member := v.Next(lua.LNil); key != lua.LNil; key, member = v.Next(key) {
				kind := key.Type()
				if isCode(member) && (kind == lua.LTString || lists && kind == lua.LTNumber) {
					add(names[i]+pathStep(key), member)
				}
			}
			add(names[i]+"#", v.Metatable)
		case *lua.LFunction:
			for n, name := range v.Proto.DbgUpvalues {
				add(names[i]+"^"+name, v.Upvalues[n].Value())
			}
		}
	}
}

func isCode(v lua.LValue) bool {
	f, isFunction := v.(*lua.LFunction)
	return v.Type() == lua.LTTable || isFunction && !f.IsG
}

// pathStep formats a table key as ".name" or "[key]".
func pathStep(key lua.LValue) string {
	if key.Type() == lua.LTString {
		return "." + key.String()
	}
	return "[" + key.String() + "]"
}
