package sessions

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/wire"
)

// token holds the token claims that are exposed to scripts.
type token struct {
	vars    map[string]string
	expires int64 // seconds since 1970
}

// Peer returns the details of a client's connection and token.
func (l *Loop) Peer(k *Client) *grid.Peer {
	return &grid.Peer{Addr: k.Addr(), Vars: l.vars[k], Expires: k.expires, Lang: k.Lang(),
		Grant: l.grant(k)}
}

// hookedLogin is a hello in the form that authentication hooks expect.
type hookedLogin struct {
	Account struct {
		ID   string            `json:"id"`
		Vars map[string]string `json:"vars,omitempty"`
	} `json:"account"`
	Create   bool   `json:"create"`
	Username string `json:"username,omitempty"`
}

// loginHook returns the authentication hook for h, or nil. Server-issued tokens have no hook.
// A login that the gate may refuse gets at least an empty hook, so that a worker finds its account.
func (s *Server) loginHook(h *wire.Hello) (hook *call.Hook) {
	switch h.Provider {
	case wire.ProviderCustom, wire.ProviderJWT: // the HTTP API runs the same hook for JWT logins
		hook = s.options.Calls.HookNamed("AuthenticateCustom")
	case wire.ProviderDevice:
		hook = s.options.Calls.HookNamed("AuthenticateDevice")
	default:
		return nil
	}
	if hook == nil && s.options.Gate.Rules().Check(grid.ID{}, h.GameVersion) != nil {
		return new(call.Hook)
	}
	return hook
}

// authenticateHooked runs the login and its hooks on a worker, as the HTTP API does.
func (l *Loop) authenticateHooked(k *Client, h wire.Hello, hook *call.Hook) {
	caller := &grid.Caller{Peer: l.Peer(k)}
	err := l.server.accountWorkers.Submit(&k.Conn, func() func() {
		ctx, done := context.WithTimeout(context.Background(), l.server.options.HookTimeout)
		defer done()
		id, err := l.server.login(ctx, caller, &h, hook)
		return func() { l.authenticated(k, id, err) }
	})
	if err != nil {
		l.authenticated(k, identity{}, err)
	}
}

func (s *Server) login(
	ctx context.Context, c *grid.Caller, h *wire.Hello, hook *call.Hook,
) (id identity, err error) {
	if err := hook.Admit(c); err != nil {
		return id, err
	}
	r := hookedLogin{Create: true}
	r.Account.ID = h.Credential
	request, _ := json.Marshal(r) // cannot fail
	if hook.Before != nil {
		if request, err = hook.Before(ctx, c, request); err != nil {
			return id, err
		}
		r = hookedLogin{Create: true}
		if err := json.Unmarshal(request, &r); err != nil {
			return id, err
		}
	}
	who, err := s.identityAfter(h, r.Account.ID)
	if err == nil && r.Username != "" {
		err = account.CheckName(r.Username)
	}
	if err != nil {
		return id, err
	}
	id = identityOf(who)
	id.token.vars = r.Account.Vars
	x, created, err := s.options.Gate.Rules().LogIn(
		cmp.Or(h.GameVersion, r.Account.Vars[maintenance.VersionVariable]), r.Create,
		func(create bool) (*account.Account, bool, error) {
			return s.accounts.Login(ctx, account.Registration{Identity: who, Name: r.Username},
				create)
		})
	if err == nil && hook.After != nil && (created || h.Resume == nil || h.Resume.Session == 0) {
		reply := `{}`
		if created {
			reply = `{"created":true}`
		}
		c.User, c.Names, c.Peer.Vars = x.User, x.Names, r.Account.Vars
		hook.After(ctx, c, request, []byte(reply))
	}
	return id, err
}

// identityAfter returns the identity for the credential that a before-hook returned.
func (s *Server) identityAfter(h *wire.Hello, credential string) (account.Identity, error) {
	switch same := credential == h.Credential; {
	case same && h.Provider == wire.ProviderJWT:
		return s.options.BackendJWT.Verify(credential)
	case same:
		return account.Identity{Provider: h.Provider, ID: credential}, nil
	case h.Provider == wire.ProviderJWT:
		return account.NewIdentity(account.Custom, credential)
	}
	return account.NewIdentity(h.Provider, credential)
}
