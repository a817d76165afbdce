package lua

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/alias"
	"github.com/thronggrid/throng/lua/nk"
)

// Site is what the context of each call says of where it runs.
type Site struct {
	Node    string
	Version string   // of the program
	Env     []string // KEY=value; of two with one key the later counts
}

// site is a Site as values of one state, which all its calls share, as with Nakama.
type site struct{ node, version, env glua.LValue }

func siteOf(l *glua.LState, s *Site) site {
	env := l.CreateTable(0, len(s.Env))
	for _, pair := range s.Env {
		name, value, _ := strings.Cut(pair, "=")
		env.RawSetString(name, glua.LString(value))
	}
	return site{glua.LString(s.Node), glua.LString(s.Version), env}
}

// contextMembersMax is how many members a context may have.
const contextMembersMax = 14

// contextOf returns the first argument of all functions: who calls, and how. Each call of a
// function pays for it, so its tables are made no larger than they will be.
func (s *state) contextOf(c *grid.Caller, mode, query string) *glua.LTable {
	t, peer := s.CreateTable(0, contextMembersMax), c.Peer
	if peer == nil {
		peer = new(grid.Peer)
	}
	t.RawSetString("env", s.site.env)
	t.RawSetString("node", s.site.node)
	t.RawSetString("version", s.site.version)
	t.RawSetString("execution_mode", glua.LString(mode))
	var header, params map[string][]string
	if mode == nk.RPC {
		header = peer.Header
	}
	if query != "" {
		params, _ = url.ParseQuery(query) // what it cannot read it leaves out
	}
	t.RawSetString("headers", s.listsOf(header))
	t.RawSetString("query_params", s.listsOf(params))
	if c.User != (grid.ID{}) && !c.Server {
		s.addPlayer(t, c, peer)
	}
	if peer.Addr != "" {
		host, port, _ := net.SplitHostPort(peer.Addr)
		t.RawSetString("client_ip", glua.LString(host))
		if port != "0" { // a proxy does not say it
			t.RawSetString("client_port", glua.LString(port))
		}
	}
	return t
}

func (s *state) addPlayer(t *glua.LTable, c *grid.Caller, peer *grid.Peer) {
	t.RawSetString("user_id", glua.LString(c.User.String()))
	t.RawSetString("username", glua.LString(c.Username))
	t.RawSetString("user_session_exp", glua.LNumber(peer.Expires))
	if len(peer.Vars) > 0 {
		vars := s.CreateTable(0, len(peer.Vars))
		for name, value := range peer.Vars {
			vars.RawSetString(name, glua.LString(value))
		}
		t.RawSetString("vars", vars)
	}
	if c.Session != 0 {
		t.RawSetString("session_id", glua.LString(alias.OfSession(c.Session).String()))
		t.RawSetString("lang", glua.LString(cmp.Or(peer.Lang, "en")))
	}
}

// listsOf returns a table with a list for each name.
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
