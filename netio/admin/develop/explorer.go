package develop

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/admin/route"
)

// API runs calls as a player, or as a backend if user is zero. netio/nakama.Server implements it.
type API interface {
	CallFunctionAs(user grid.ID, peer grid.Peer, name, payload string) (string, error)
	CallMethodAs(user grid.ID, peer grid.Peer, m *nakama.Method, body string) (string, error)
}

// CallEndpoint calls an API method or RPC function. A method also needs the scope for its data, and
// a call as a player needs route.PlayersImpersonate. Reads are audited too, as they run hooks.
var CallEndpoint = route.New(route.Spec{Name: "explorer.call", Pattern: "POST /admin/explorer",
	Doc: "Call the API as a player or backend, with the scopes for that call", Changes: true,
	Scope: route.FunctionsCall, Slow: true, BodyBytes: 1 << 20}, callEndpoint)

// EndpointCall is a call from the API explorer. Its body and variables may hold secrets, so they
// are not audited.
type EndpointCall struct {
	Endpoint string            `json:"endpoint" audit:"target"`
	User     route.ID          `json:"user_id,omitzero" audit:"target"` // omitted for a backend
	Body     string            `json:"body,omitempty"`                  // JSON, or an RPC payload
	Vars     map[string]string `json:"vars,omitempty"`                  // session variables
}

// EndpointResult is the outcome of a call. A failed call is a normal reply, so that a game's own
// 401 or 403 cannot be mistaken for a problem with the staff member's login.
type EndpointResult struct {
	Status  int     `json:"status"`         // the HTTP status that a client would get
	Code    string  `json:"code,omitempty"` // the error code
	Body    string  `json:"body"`           // the reply, or the error message
	Seconds float64 `json:"seconds"`
}

func callEndpoint(c *route.Call, q *EndpointCall) (out EndpointResult, err error) {
	m, err := q.authorize(c)
	if err != nil {
		return out, err
	}
	api, user := route.Service[API](c), grid.ID(q.User)
	peer, began := grid.Peer{Addr: c.Request.RemoteAddr, Vars: q.Vars}, time.Now()
	if m != nil {
		out.Body, err = api.CallMethodAs(user, peer, m, q.Body)
	} else {
		out.Body, err = api.CallFunctionAs(user, peer, q.Endpoint[len(rpcPrefix):], q.Body)
	}
	out.Status, out.Seconds = http.StatusOK, time.Since(began).Seconds()
	if err != nil {
		e := fault.Of(err)
		out.Status, out.Code, out.Body = e.Code.HTTP(), e.Code.String(), e.Message
		c.RecordFailure(e)
	}
	return out, nil
}

// authorize checks the caller's scopes, and returns the API method, or nil for an RPC function.
func (q *EndpointCall) authorize(c *route.Call) (m *nakama.Method, err error) {
	asPlayer := q.User != route.ID{}
	named := func(m nakama.Method) bool { return m.Name == q.Endpoint }
	if i := slices.IndexFunc(nakama.Methods, named); i >= 0 {
		m = &nakama.Methods[i]
	}
	switch {
	case m == nil && !strings.HasPrefix(q.Endpoint, rpcPrefix):
		err = fault.New(fault.NotFound, "unknown endpoint %.64q: name an API method, such as "+
			"GetAccount, or a function, as in rpc/NAME", q.Endpoint)
	case !asPlayer && len(q.Vars) > 0:
		err = fault.New(fault.InvalidArgument, "session variables need a user_id")
	case m == nil:
	case m.Login && asPlayer:
		err = fault.New(fault.InvalidArgument, "%s logs a player in: omit user_id", m.Name)
	case needsPlayer(m) && !asPlayer:
		err = fault.New(fault.InvalidArgument, "only a player can call %s: set user_id", m.Name)
	default:
		asPlayer, err = asPlayer || m.Login, c.Require(scopeOf(m))
		if err == nil && (area(m) == "channel" || m.Name == "GetAccount") {
			err = c.Require(route.PrivateRead) // replies are not redacted
		}
	}
	if err == nil && asPlayer {
		err = c.Require(route.PlayersImpersonate)
	}
	return m, err
}
