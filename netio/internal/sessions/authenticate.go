package sessions

import (
	"errors"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// identity is the result of verifying a credential.
type identity struct {
	user   grid.ID
	server bool // the client is a backend
	known  session.Known
	// login is the player's login identity, such as a device id. It is set only for
	// session.ByIdentity.
	login account.Identity
	grant grid.Grant // zero unless the credential is a token
	// spend is the id of a single-use refresh token, or zero. The token is used up if this hello
	// opens a new session. spendUntil is the token's expiry in Unix microseconds.
	spend      grid.ID
	spendUntil int64
	token      token
}

// allowExpired lets an expired token resume a session, but not open a new one. Resuming grants
// nothing extra, because a client that had stayed connected would also have kept its session. Token
// expiry therefore does not lock a user out; ending the session does.
func (o *opening) allowExpired(id identity, err error) (identity, error) {
	var old *credential.Expired
	if o.resume == nil || !errors.As(err, &old) {
		return id, err
	}
	o.expired = err
	return identity{user: old.User, known: session.ByAccount, grant: old.Grant,
		token: token{vars: old.Vars}}, nil
}

// authenticate verifies a credential and passes the result to l.authenticated. Slow checks run on a
// worker.
func (l *Loop) authenticate(k *Client, h *wire.Hello) {
	if err := l.server.options.Gate.Rules().CheckEveryone(); err != nil &&
		h.Provider != wire.ProviderServer {
		l.refuseHello(k, err)
		return
	}
	if hook := l.server.loginHook(h); hook != nil {
		l.authenticateHooked(k, *h, hook)
		return
	}
	if h.Provider == wire.ProviderJWT {
		l.authenticateJWT(k, h.Credential)
		return
	}
	id, err := l.server.identify(h)
	if id.server {
		l.keys[k] = strings.Clone(h.Credential)
	}
	l.authenticated(k, id, err)
}

// authenticateJWT verifies a backend's JWT on a worker, because that can be slow.
func (l *Loop) authenticateJWT(k *Client, token string) {
	err := l.server.tokenWorkers.Submit(&k.Conn, func() func() {
		id, err := l.server.options.BackendJWT.Verify(token)
		return func() { l.authenticated(k, identityOf(id), err) }
	})
	if err != nil {
		l.authenticated(k, identity{}, err)
	}
}

// identityOf returns the authentication result for a login identity such as a device id.
func identityOf(i account.Identity) identity {
	return identity{user: i.User(), known: session.ByIdentity, login: i}
}

// identify verifies the credentials that are cheap enough to check on the loop.
func (s *Server) identify(h *wire.Hello) (id identity, err error) {
	switch h.Provider {
	case wire.ProviderCustom, wire.ProviderDevice:
		return identityOf(account.Identity{Provider: h.Provider, ID: h.Credential}), nil
	case wire.ProviderServer:
		if !s.serverKeys.Has(h.Credential) {
			return id, fault.New(fault.Unauthenticated,
				"this is not the server's key: see server_key_file")
		}
		id.user, id.server = wire.ServersUser(), true
	case wire.ProviderToken, wire.ProviderRefresh:
		return s.identifyToken(h)
	case wire.ProviderLogin:
		if s.options.Logins == nil {
			return id, fault.New(fault.Unauthenticated,
				"this server does not accept HTTP login tokens: use another credential")
		}
		login, err := s.options.Logins.Session(h.Credential)
		return identity{user: login.User, known: session.ByLogin,
			grant: grid.Grant{Login: login.ID, Version: login.Version},
			token: token{login.Vars, login.Expires}}, err
	default:
		return id, fault.New(fault.Unauthenticated,
			"there is no provider %q: see %s", h.Provider, manual.Page("protocol.md"))
	}
	return id, nil
}

// identifyToken verifies a session token or refresh token that Throng issued.
func (s *Server) identifyToken(h *wire.Hello) (id identity, err error) {
	var t credential.Token
	switch tokens := s.options.Tokens; {
	case tokens == nil:
		return id, fault.New(fault.Unauthenticated,
			"this server does not accept tokens: use another credential")
	case h.Provider == wire.ProviderToken:
		t, err = tokens.Session(h.Credential)
	default:
		t, err = tokens.Refresh(h.Credential)
		id.spend, id.spendUntil = t.ID, t.Until.UnixMicro()
	}
	id.user, id.known, id.grant = t.User, session.ByAccount, t.Grant
	id.token.vars = t.Vars
	return id, err
}

// SetServerKeys replaces Options.ServerKey with keys, one per line.
func (s *Server) SetServerKeys(keys string) { s.serverKeys.Set(keys) }

// dropRemovedKeys disconnects the backends whose server key is no longer accepted.
func (l *Loop) dropRemovedKeys() {
	for k, key := range l.keys {
		if k.State != conns.Open || l.server.serverKeys.Has(key) {
			continue
		}
		// The reason Unauthenticated would end the SDK's client. After this one, a backend that has
		// the new key resumes its session, and its pending calls are answered first.
		k.GoodbyeWith(wire.Goodbye{Reason: wire.Shutdown,
			Text: "this connection's server key was removed: reconnect with the new key"})
	}
}
