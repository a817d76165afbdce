package lua

import (
	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/internal/lint"
)

// modulesMax is the maximum number of modules.
const modulesMax = 1000

// modules is an immutable set of compiled Lua modules.
type modules struct {
	names    []string // module names, in load order
	programs map[string]*compile.Program
	analyses map[string]*lint.File
	called   map[string]bool // nakama functions called without an existence check
	globals  map[string]bool // the global names that any module uses
}

// members returns the context fields that a registered function can read, or nil for all fields.
func (m *modules) members(f *glua.LFunction) compile.Members {
	for _, p := range m.programs {
		if members, is := p.Members(f); is {
			return members
		}
	}
	return nil
}
