package nakama

import (
	"net/netip"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
)

// authorize returns an error if the client may not send the request.
type authorize func(*request) error

func anyone(*request) error { return nil }

var (
	errKeyRequired   = fault.New(fault.Unauthenticated, "Server key required")
	errKeyInvalid    = fault.New(fault.Unauthenticated, "Server key invalid")
	errTokenRequired = fault.New(fault.Unauthenticated, "Auth token required")
)

// SetAPIKeys replaces Options.APIKey with keys, one per line.
func (s *Server) SetAPIKeys(keys string) { s.apiKeys.Set(keys) }

// SetHTTPKeys sets the HTTP keys. An HTTP key may be built into a game, so it can call only RPC
// functions. Operations require the server key.
func (s *Server) SetHTTPKeys(keys []string) { s.httpKeys.Set(strings.Join(keys, "\n")) }

// SetServerKeys replaces Options.ServerKey with keys, one per line.
func (s *Server) SetServerKeys(keys string) { s.serverKeys.Set(keys) }

// hasKey requires the API key and applies the login rate limit.
func (s *Server) hasKey(q *request) error {
	if err := s.checkKey(q); err != nil {
		return err
	}
	return s.admitLogin(q)
}

// checkKey requires the API key as the username in HTTP Basic authentication.
func (s *Server) checkKey(q *request) error {
	if q.Header.Get("Authorization") == "" {
		return errKeyRequired
	}
	key, _, ok := q.BasicAuth()
	if !ok || !s.apiKeys.Has(key) {
		return errKeyInvalid
	}
	return nil
}

// admitLogin applies the login rate limit of the client's address.
func (s *Server) admitLogin(q *request) error {
	from, _ := netip.ParseAddrPort(q.RemoteAddr) // the HTTP server supplies a valid address
	return s.options.Calls.AdmitLogin(from.Addr())
}

// hasToken requires a valid session token, applies the user's rate limit and sets the caller.
func (s *Server) hasToken(q *request) error {
	header := q.Header.Get("Authorization")
	if header == "" {
		return errTokenRequired
	}
	token, ok := strings.CutPrefix(header, "Bearer ")
	if !ok {
		return api.ErrTokenInvalid
	}
	login, err := s.logins.Session(token)
	if err != nil {
		return api.ErrTokenInvalid
	}
	if err := s.options.Calls.Admit(login.User); err != nil {
		return err
	}
	if err := q.CheckGate(login.User, login.Vars); err != nil {
		return err
	}
	return q.Authorize(claimsOf(&login))
}
