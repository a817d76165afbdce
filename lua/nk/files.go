package nk

import (
	"path"

	lua "github.com/yuin/gopher-lua"
)

// fileRead returns a file that came with the modules.
func (m *Module) fileRead(l *lua.LState) int {
	name := m.input(l, 1, "relative path string")
	content, is := m.Files[path.Clean("/" + name)[1:]]
	if !is {
		l.RaiseError("failed to open file: %s: scripts read the .json, .csv and .txt files that "+
			"were in the directory of the modules when these were loaded", name)
	}
	m.state.Spend(len(content) / 16)
	return m.made(l, string(content))
}
