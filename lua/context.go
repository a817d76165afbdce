package lua

import (
	"net/url"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/alias"
)

// contextOf returns the first argument of all functions: who calls, and how.
func (s *state) contextOf(c *grid.Caller, mode, query string) *glua.LTable {
	t := s.NewTable()
	t.RawSetString("execution_mode", glua.LString(mode))
	if c.User != (grid.ID{}) && !c.Server {
		t.RawSetString("user_id", glua.LString(c.User.String()))
		t.RawSetString("username", glua.LString(c.Username))
	}
	if c.Session != 0 && !c.Server {
		t.RawSetString("session_id", glua.LString(alias.OfSession(c.Session).String()))
	}
	params := s.NewTable()
	if query != "" {
		all, _ := url.ParseQuery(query) // what it cannot read it leaves out
		for name, values := range all {
			list := s.NewTable()
			for _, v := range values {
				list.Append(glua.LString(v))
			}
			params.RawSetString(name, list)
		}
	}
	t.RawSetString("query_params", params)
	return t
}
