package nakama

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	api "github.com/thronggrid/throng/grid/nakama"
)

// This file serves the console's API explorer. It checks no credentials: the admin API does that.

// requestAs returns a request from a player, or from a backend if user is zero. Only the address
// and variables of peer are used, so scripts never see the headers of a staff member's request.
func (s *Server) requestAs(user grid.ID, peer grid.Peer) (*request, error) {
	q := s.newRequest(nil, &http.Request{RemoteAddr: peer.Addr, Header: http.Header{}})
	if user == (grid.ID{}) {
		q.Caller.Server, q.Account = true, &account.Account{}
		return q, nil
	}
	x, err := q.Accounts.Get(q.Call.Context(), user)
	if err = cmp.Or(err, q.Tokens.CheckVars(peer.Vars)); err != nil {
		return nil, err
	}
	if x.Banned {
		return nil, account.ErrBanned
	}
	return q, q.Authorize(api.Claims{User: user, Username: x.Username, Version: x.Version,
		Vars: peer.Vars, Expires: s.options.Now().Add(s.logins.Lifetimes().Session).Unix()})
}

// CallFunctionAs calls an RPC function as a player, or as a backend if user is zero.
func (s *Server) CallFunctionAs(
	user grid.ID, peer grid.Peer, name, payload string,
) (string, error) {
	q, err := s.requestAs(user, peer)
	if err != nil {
		return "", err
	}
	if len(payload) > s.options.BodyBytesMax {
		return "", api.ErrTooLarge
	}
	return s.callRPC(q, name, payload, nil)
}

// CallMethodAs calls an API method as a player, with its hooks. If user is zero, it calls a login
// method as a new client, and any other method as a backend, without hooks. The body is a JSON
// object with all fields of the request, and the result is the JSON that a client would receive.
func (s *Server) CallMethodAs(
	user grid.ID, peer grid.Peer, m *api.Method, body string,
) (string, error) {
	q, err := s.requestAs(user, peer)
	if err != nil {
		return "", err
	}
	if len(body) > s.options.BodyBytesMax {
		return "", api.ErrTooLarge
	}
	hook := s.options.Calls.HookNamed(m.Name)
	if m.Login {
		q.Caller, q.Account = grid.Caller{}, nil
	} else if q.Caller.Server {
		hook = nil
	}
	var message any
	encoded, err := normalizeFields(m, []byte(body))
	if err == nil && (hook == nil || hook.Before == nil) {
		message, err = m.DecodeRequest(encoded)
	}
	if err != nil {
		return "", err
	}
	reply, err := m.Serve(&q.Call, hook, message, encoded)
	if err != nil {
		return "", err
	}
	text, err := api.EncodeJSON(nil, reply)
	return string(text), err
}

// normalizeFields converts a request to the form that hooks receive over REST: names are in
// snake_case, and the field that holds the HTTP body is always present.
func normalizeFields(m *api.Method, body []byte) ([]byte, error) {
	all, err := api.SplitJSON(body, m.Fields)
	i := slices.IndexFunc(m.Fields, func(f api.Field) bool { return f.Name == m.Body })
	if err == nil && i >= 0 {
		nested, _ := all[m.Body].(json.RawMessage)
		all[m.Body], err = api.SplitJSON(nested, m.Fields[i].Fields)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(all)
}
