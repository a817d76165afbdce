package nakama

import (
	"context"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/credential"
)

// Token issues a session token for an account, with the given username. The requested and returned
// expiry times are in Unix seconds. Pass zero for the default lifetime. The expiry is capped at the
// lifetime of a refresh token.
func (s *Server) Token(
	x *account.Account, name string, vars map[string]string, until int64,
) (token string, expires int64, err error) {
	l := credential.Login{User: x.User, Username: name, Version: x.Version, Vars: vars}
	if until != 0 {
		l.Until = time.Unix(until, 0)
	}
	t, err := s.logins.Issue(l)
	return t.Session, t.SessionUntil.Unix(), err
}

// isJavaScriptSDK reports whether a request appears to come from nakama-js, which can decode only
// tokens with ASCII claims. It looks for "Accept: application/json" together with headers typical
// of a browser or Node.js. Other SDKs do not match: the .NET SDK runs in neither, and Unity in a
// browser sets no Accept header.
func isJavaScriptSDK(h http.Header) bool {
	return h.Get("Accept") == "application/json" &&
		(h.Get("Sec-Fetch-Mode") != "" || strings.HasPrefix(h.Get("User-Agent"), "Mozilla/"))
}

// tokens implements api.Tokens with the server's signing keys.
type tokens struct{ *Server }

func (t tokens) CheckVars(vars map[string]string, providerVars ...string) error {
	return t.logins.CheckVars(vars, providerVars...)
}

func (t tokens) Issue(c *api.Claims, ascii bool) (api.Session, error) {
	issued, err := t.logins.Issue(credential.Login{ID: c.ID, User: c.User, Username: c.Username,
		Vars: c.Vars, ProviderVars: c.ProviderVars, Version: c.Version, ASCII: ascii})
	c.Expires = issued.SessionUntil.Unix()
	return api.Session{Token: issued.Session, Refresh: issued.Refresh}, err
}

func (t tokens) VerifyRefresh(token string) (api.Claims, error) {
	login, err := t.logins.Refresh(token)
	return claimsOf(&login), err
}

func claimsOf(l *credential.Login) api.Claims {
	return api.Claims{ID: l.ID, User: l.User, Username: l.Username, Vars: l.Vars,
		ProviderVars: l.ProviderVars, Version: l.Version, Expires: l.Expires,
		FromNakama: l.FromNakama}
}

// matchTokenLife is how long matched players can use their token to join the match.
const matchTokenLife = 2 * time.Minute

// matchToken returns a token for a match that the matchmaker has made.
func (s *Server) matchToken(match grid.ID) (string, error) {
	return s.matches.Issue(match, s.options.Now().Add(matchTokenLife))
}

// Logout revokes the given tokens of a user, or all of the user's tokens if both are empty.
func (s *Server) Logout(ctx context.Context, user grid.ID, token, refresh string) error {
	return s.LogoutWith(ctx, &s.service.Accounts, user, token, refresh)
}

// LogoutWith is like Logout, but writes through the given client.
func (s *Server) LogoutWith(
	ctx context.Context, c *account.Client, user grid.ID, token, refresh string,
) error {
	if token == "" && refresh == "" {
		return s.revoke(ctx, c, credential.Login{User: user}, false)
	}
	for _, given := range []struct {
		token   string
		read    func(string) (credential.Login, error)
		refresh bool
		what    string
	}{
		{token, s.logins.Session, false, "Session"}, {refresh, s.logins.Refresh, true, "Refresh"},
	} {
		if given.token == "" {
			continue
		}
		login, err := given.read(given.token)
		if err != nil || login.User != user {
			return fault.New(fault.InvalidArgument, "%s token invalid.", given.what)
		}
		if err := s.revoke(ctx, c, login, given.refresh); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) revoke(
	ctx context.Context, c *account.Client, login credential.Login, refresh bool,
) error {
	// Refreshing keeps the login ID, so the login may have other tokens that expire later than the
	// one being revoked. To cover them, remember the logout for a refresh token's full lifetime.
	until := s.options.Now().Add(s.logins.Lifetimes().Refresh + credential.Leeway).UnixMicro()
	if login.BeganOnNakama() { // the lifetime of Nakama's tokens is unknown
		until = math.MaxInt64
	}
	return c.Logout(ctx, login.User, login.ID, refresh, until)
}
