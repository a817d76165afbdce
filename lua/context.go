package lua

import (
	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/internal/compile"
)

// site holds the node name, server version and environment as Lua values. All calls share these
// values, as on Nakama.
type site struct{ node, version, env glua.LValue }

func siteOf(l *glua.LState, s *script.Site) site {
	env := l.CreateTable(0, len(s.Env))
	for name, value := range s.Variables {
		env.RawSetString(name, glua.LString(value))
	}
	return site{glua.LString(s.Node), glua.LString(s.Version), env}
}

// contextMembersMax is the maximum number of fields in a script's context table.
const contextMembersMax = 15

// context implements nk.get_context. It returns the current call's context table with all fields.
// While the modules are loading, it returns a context whose execution mode is "run_once".
func (s *state) context() *glua.LTable {
	if s.origin.Caller == nil {
		return s.contextWith(nil,
			script.Origin{Caller: &grid.Caller{Server: true}, Mode: "run_once"})
	}
	return s.contextWith(nil, s.origin)
}

// contextWith builds a script's context table with only the wanted fields, or with all fields if
// wanted is nil. It runs on every call, so it sizes its tables exactly.
func (s *state) contextWith(wanted compile.Members, o script.Origin) *glua.LTable {
	size := contextMembersMax
	if wanted != nil {
		size = min(size, len(wanted))
	}
	w := contextWriter{s.CreateTable(0, size), s, wanted}
	w.setIfWanted("env", s.site.env)
	w.setIfWanted("node", s.site.node)
	w.setIfWanted("version", s.site.version)
	script.WriteContext(w, o)
	return w.LTable
}

// contextWriter implements script.ContextWriter.
type contextWriter struct {
	*glua.LTable
	state  *state
	wanted compile.Members
}

func (w contextWriter) Wants(name string) bool         { return w.wanted.Has(name) }
func (w contextWriter) SetText(name, v string)         { w.RawSetString(name, glua.LString(v)) }
func (w contextWriter) SetNumber(name string, v int64) { w.RawSetString(name, glua.LNumber(v)) }

func (w contextWriter) SetStrings(name string, all map[string]string) {
	w.RawSetString(name, w.state.stringsOf(all))
}

func (w contextWriter) SetLists(name string, all map[string][]string) {
	w.RawSetString(name, w.state.listsOf(all))
}

func (w contextWriter) setIfWanted(name string, v glua.LValue) {
	if w.Wants(name) {
		w.RawSetString(name, v)
	}
}

// listsOf converts headers or query parameters to a table of lists.
func (s *state) listsOf(all map[string][]string) *glua.LTable {
	t := s.CreateTable(0, len(all))
	for name, values := range all {
		list := s.CreateTable(len(values), 0)
		for _, v := range values {
			list.Append(glua.LString(v))
		}
		t.RawSetString(name, list)
	}
	return t
}

func (s *state) stringsOf(all map[string]string) *glua.LTable {
	t := s.CreateTable(0, len(all))
	for name, value := range all {
		t.RawSetString(name, glua.LString(value))
	}
	return t
}
