package script

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Site holds the information about the node that scripts see in their context.
type Site struct {
	Node    string
	Version string   // the server's version
	Env     []string // KEY=value pairs; the last duplicate wins
}

// Variables iterates over the names and values in Env.
func (s *Site) Variables(yield func(name, value string) bool) {
	for _, pair := range s.Env {
		if name, value, _ := strings.Cut(pair, "="); !yield(name, value) {
			return
		}
	}
}

// Origin holds the caller, execution mode, registered name and query string from which a call's
// context is built.
type Origin struct {
	Caller            *grid.Caller
	Mode, Name, Query string
	trace             trace
}

// ContextWriter builds the context argument of a script function. Names are spelled as in Lua.
type ContextWriter interface {
	// Wants reports whether the script function might read the named context field. If not, the
	// field is left unset.
	Wants(name string) bool
	SetText(name, value string)
	SetNumber(name string, value int64)
	SetStrings(name string, all map[string]string)
	SetLists(name string, all map[string][]string)
}

// WriteContext sets the context fields that depend on the call. The language adds env, node and
// version from Site. The type parameter avoids allocating an interface value for each call.
func WriteContext[W ContextWriter](w W, o Origin) {
	peer := cmp.Or(o.Caller.Peer, new(grid.Peer))
	writeText(w, "execution_mode", o.Mode)
	if o.trace.of != nil && w.Wants("trace_id") {
		w.SetText("trace_id", o.trace.id())
	}
	if w.Wants("headers") {
		var headers map[string][]string
		if o.Mode == nk.RPC {
			headers = peer.Header
		}
		w.SetLists("headers", headers)
	}
	if w.Wants("query_params") {
		params, _ := url.ParseQuery(o.Query) // malformed parameters are skipped
		w.SetLists("query_params", params)
	}
	if c := o.Caller; c.User != (grid.ID{}) && !c.Server {
		writePlayer(w, c, peer)
		// After a login without variables, Nakama's hooks get an empty table.
		if len(peer.Vars) == 0 && o.Mode == nk.After && strings.HasPrefix(o.Name, "authenticate") &&
			w.Wants("vars") {
			w.SetStrings("vars", nil)
		}
	}
	if peer.Addr != "" {
		host, port, _ := net.SplitHostPort(peer.Addr)
		writeText(w, "client_ip", host)
		if port != "0" { // the client's port is unknown behind a proxy
			writeText(w, "client_port", port)
		}
	}
}

func writePlayer[W ContextWriter](w W, c *grid.Caller, peer *grid.Peer) {
	if w.Wants("user_id") {
		w.SetText("user_id", c.User.String())
	}
	writeText(w, "username", c.Username)
	if w.Wants("user_session_exp") {
		w.SetNumber("user_session_exp", peer.Expires)
	}
	if len(peer.Vars) > 0 && w.Wants("vars") {
		w.SetStrings("vars", peer.Vars)
	}
	if c.Session != 0 {
		if w.Wants("session_id") {
			w.SetText("session_id", alias.OfSession(c.Session).String())
		}
		writeText(w, "lang", cmp.Or(peer.Lang, "en"))
	}
}

func writeText[W ContextWriter](w W, name, value string) {
	if w.Wants(name) {
		w.SetText(name, value)
	}
}
