package value

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

const (
	// In a saved match state, hostPrefix starts the name of each server-provided table or function
	// (Code.Host).
	hostPrefix = "@"
	// contextKey marks a saved table as the match's context. It is saved as the table's first key,
	// with a nil value. A Lua table cannot hold nil, so scripts cannot forge this entry, and an
	// older release that loads the entry just assigns nil, which has no effect.
	contextKey = lua.LString("\x00context")
)

// hostTableNames maps each server-provided Lua table to the name that stands for it in a saved
// match state.
func (c *Code) hostTableNames() map[*lua.LTable]string {
	names := make(map[*lua.LTable]string, len(c.Host))
	for name, t := range c.Host {
		names[t] = hostPrefix + name
	}
	return names
}

// nameHostFunction assigns a name to v if it is a Go function in a server-provided table, so that v
// can be saved. Such names are assigned on demand, because few match states hold such functions and
// some tables create their functions on first use.
func (c *Code) nameHostFunction(v lua.LValue) {
	if f, is := v.(*lua.LFunction); !is || !f.IsG || c.names[v] != "" {
		return
	}
	// Name the function after a global (_G) only if no other table has it. A script may have copied
	// the function to a global that will not exist when the match state is restored.
	best := ""
	for table, t := range c.Host {
		for key, member := t.Next(lua.LNil); key != lua.LNil; key, member = t.Next(key) {
			if member == v && (best == "" || table != "_G") {
				best = hostPrefix + table + "." + key.String()
				break
			}
		}
	}
	if best != "" {
		c.names[v] = best
	}
}

// hostValue resolves a name from a saved match state to a server-provided table or function, or
// nil. The lookup may call an __index metamethod.
func (c *Code) hostValue(l *lua.LState, name string) lua.LValue {
	name, isHost := strings.CutPrefix(name, hostPrefix)
	table, key, isMember := strings.Cut(name, ".")
	t := c.Host[table]
	if !isHost || t == nil {
		return nil
	}
	if !isMember {
		return t
	}
	if v := l.GetField(t, key); v != lua.LNil {
		return v
	}
	return nil
}
