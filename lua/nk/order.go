package nk

import (
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// A job that runs again must take the same way, so Go's order of maps may reach neither scripts
// nor requests: pairs goes by the order in which a table was filled.

// inOrder calls f with the members of a map, by their names.
func inOrder[V any](all map[string]V, f func(name string, v V)) {
	names := make([]string, 0, 24) // on the stack, for nearly all
	for name := range all {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		f(name, all[name])
	}
}

// values calls f with those of a table in the order of pairs, which ForEach does not keep.
func values(t *lua.LTable, f func(lua.LValue)) {
	for key, v := t.Next(lua.LNil); key != lua.LNil; key, v = t.Next(key) {
		f(v)
	}
}
