package lua

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/compile"
)

// Site holds the information about the node that scripts see in their context table.
type Site struct {
	Node    string
	Version string   // the server's version
	Env     []string // KEY=value pairs; the last duplicate wins
}

// site holds the node name, server version and environment as Lua values. All calls share these
// values, as on Nakama.
type site struct{ node, version, env glua.LValue }

func siteOf(l *glua.LState, s *Site) site {
	env := l.CreateTable(0, len(s.Env))
	for _, pair := range s.Env {
		name, value, _ := strings.Cut(pair, "=")
		env.RawSetString(name, glua.LString(value))
	}
	return site{glua.LString(s.Node), glua.LString(s.Version), env}
}

// contextMembersMax is the maximum number of fields in a script's context table.
const contextMembersMax = 14

// origin holds the caller, execution mode and query string from which a Lua call's context table is
// built.
type origin struct {
	caller      *grid.Caller
	mode, query string
}

// contextOf builds the context table for a call. It omits fields that the function's code never
// reads.
func (c *invocation) contextOf(by *grid.Caller, mode, query string) *glua.LTable {
	c.origin = origin{by, mode, query}
	return c.contextWith(c.handler.members, c.origin)
}

// context implements nk.get_context. It returns the current call's context table with all fields.
// While the modules are loading, it returns a context whose execution mode is "run_once".
func (s *state) context() *glua.LTable {
	if s.origin.caller == nil {
		return s.contextWith(nil, origin{&grid.Caller{Server: true}, "run_once", ""})
	}
	return s.contextWith(nil, s.origin)
}

// members builds a script's context table, and skips the fields that the script never reads.
type members struct {
	*glua.LTable
	wanted compile.Members
}

func (m members) text(name, value string) {
	if m.wanted.Has(name) {
		m.RawSetString(name, glua.LString(value))
	}
}

func (m members) made(name string, value func() glua.LValue) {
	if m.wanted.Has(name) {
		m.RawSetString(name, value())
	}
}

// contextWith builds a script's context table with only the wanted fields, or with all fields if
// wanted is nil. It runs on every call, so it sizes its tables exactly.
func (s *state) contextWith(wanted compile.Members, o origin) *glua.LTable {
	size, peer := contextMembersMax, o.caller.Peer
	if wanted != nil {
		size = min(size, len(wanted))
	}
	if peer == nil {
		peer = new(grid.Peer)
	}
	m := members{s.CreateTable(0, size), wanted}
	m.made("env", func() glua.LValue { return s.site.env })
	m.made("node", func() glua.LValue { return s.site.node })
	m.made("version", func() glua.LValue { return s.site.version })
	m.text("execution_mode", o.mode)
	m.made("headers", func() glua.LValue {
		if o.mode != nk.RPC {
			return s.listsOf(nil)
		}
		return s.listsOf(peer.Header)
	})
	m.made("query_params", func() glua.LValue {
		params, _ := url.ParseQuery(o.query) // malformed parameters are skipped
		return s.listsOf(params)
	})
	if c := o.caller; c.User != (grid.ID{}) && !c.Server {
		s.addPlayer(m, c, peer)
	}
	if peer.Addr != "" {
		host, port, _ := net.SplitHostPort(peer.Addr)
		m.text("client_ip", host)
		if port != "0" { // the client's port is unknown behind a proxy
			m.text("client_port", port)
		}
	}
	return m.LTable
}

func (s *state) addPlayer(m members, c *grid.Caller, peer *grid.Peer) {
	m.made("user_id", func() glua.LValue { return glua.LString(c.User.String()) })
	m.text("username", c.Username)
	m.made("user_session_exp", func() glua.LValue { return glua.LNumber(peer.Expires) })
	if len(peer.Vars) > 0 {
		m.made("vars", func() glua.LValue { return s.stringsOf(peer.Vars) })
	}
	if c.Session != 0 {
		m.made("session_id", func() glua.LValue {
			return glua.LString(alias.OfSession(c.Session).String())
		})
		m.text("lang", cmp.Or(peer.Lang, "en"))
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
