package nakama

import (
	"cmp"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
)

var sessionMethods = []Method{
	{Name: "SessionRefresh", Route: "POST /v2/account/session/refresh", Body: "*", Login: true,
		Priority: grid.Essential, // otherwise the player would have to log in again
		Handler:  Handle(refreshSession)},
	{Name: "SessionLogout", Route: "POST /v2/session/logout", Body: "*", Handler: Handle(logout)},
}

// Session is the reply to a login.
type Session struct {
	Created bool   `json:"created,omitempty" pb:"1"` // the login created the account
	Token   string `json:"token" pb:"2"`
	Refresh string `json:"refresh_token" pb:"3"`
}

// Claims are the contents of a session token or refresh token.
type Claims struct {
	ID       grid.ID // identifies the login across refreshes; zero for a new login
	User     grid.ID
	Username string
	Vars     map[string]string // session variables set by the game
	Version  uint64            // the account's token version when the token was issued
	Expires  int64             // Unix seconds
	// ProviderVars names the variables that a login provider has set, which a client cannot change.
	// It is nil, rather than empty, if the token does not record them. Session tokens never do.
	ProviderVars []string
	// FromNakama is set if Nakama issued the token, before the game was imported.
	FromNakama bool
}

func (c *Claims) grant(refresh bool) grid.Grant {
	return grid.Grant{Login: c.ID, Version: c.Version, Refresh: refresh}
}

// Tokens issues, verifies and revokes players' tokens.
type Tokens interface {
	// Issue returns new tokens and sets c.Expires. If ascii is set, it escapes non-ASCII text.
	Issue(c *Claims, ascii bool) (Session, error)
	// VerifyRefresh checks a refresh token's signature and expiry, and returns its claims.
	VerifyRefresh(token string) (Claims, error)
	// CheckVars returns an error if the session variables do not fit into a token, together with
	// the given Claims.ProviderVars.
	CheckVars(vars map[string]string, providerVars ...string) error
	// Logout revokes a user's session token and refresh token. If both arguments are empty, it
	// revokes all of the user's tokens.
	Logout(ctx context.Context, user grid.ID, token, refresh string) error
}

// ErrTokenInvalid is the error for a session token that is malformed, expired or revoked.
var ErrTokenInvalid = fault.New(fault.Unauthenticated, "Auth token invalid")

var errRefreshInvalid = fault.New(fault.Unauthenticated, "Refresh token invalid or expired.")

// Authorize sets the caller from the claims of a verified session token. It returns
// ErrTokenInvalid if the token has been revoked.
func (c *Call) Authorize(claims Claims) error {
	x, err := c.tokenAccount(&claims, false)
	if err != nil || x == nil {
		return cmp.Or[error](err, ErrTokenInvalid)
	}
	c.setClaims(&claims)
	c.setAccount(x)
	c.Peer.Grant = claims.grant(false)
	c.Tasks.Active(x.User)
	return nil
}

// CheckGate returns an error if the game is closed to a player with these session variables.
func (c *Call) CheckGate(user grid.ID, vars map[string]string) error {
	return c.Rules.Check(user, c.versionOf(vars))
}

func (c *Call) versionOf(vars map[string]string) string {
	return cmp.Or(c.GameVersion, vars[maintenance.VersionVariable])
}

func (c *Call) setClaims(claims *Claims) {
	c.Caller.User, c.Caller.Username = claims.User, claims.Username
	c.Peer.Vars, c.Peer.Expires = claims.Vars, claims.Expires
}

// tokenAccount returns the account that a session or refresh token belongs to. It returns nil if
// the token was revoked or the account was deleted.
func (c *Call) tokenAccount(t *Claims, refresh bool) (*account.Account, error) {
	x, err := c.Accounts.Authorize(c.Context(), t.User, t.grant(refresh))
	if !errors.Is(err, grid.ErrRevoked) {
		return x, err
	}
	if t.FromNakama && refresh { // give the reason, as Nakama does
		if x, err = c.Accounts.Get(c.Context(), t.User); err != nil || x.Banned {
			return nil, cmp.Or[error](err, account.ErrBanned)
		}
	}
	return nil, nil
}

func issueTokens(c *Call, x *account.Account, claims Claims) (Session, error) {
	claims.User, claims.Username, claims.Version = x.User, x.Username, x.Version
	c.Tasks.Active(x.User)
	out, err := c.Tokens.Issue(&claims, c.ASCIITokens)
	c.setClaims(&claims)
	return out, err
}

type refreshRequest struct {
	Token string            `json:"token" pb:"1" text:"credential"`
	Vars  map[string]string `json:"vars" pb:"2"`
}

// refreshSession issues new tokens for a refresh token, which remains valid.
func refreshSession(c *Call, q *refreshRequest) (out Session, err error) {
	if q.Token == "" {
		return out, invalid("Refresh token is required.")
	}
	claims, err := c.Tokens.VerifyRefresh(q.Token)
	if err != nil {
		return out, errRefreshInvalid
	}
	c.Caller.User = claims.User
	x, err := c.tokenAccount(&claims, true)
	if err != nil || x == nil {
		return out, cmp.Or[error](err, errRefreshInvalid)
	}
	if len(q.Vars) > 0 {
		claims.replaceClientVars(x, q.Vars)
		if err := c.Tokens.CheckVars(claims.Vars, claims.ProviderVars...); err != nil {
			return out, err
		}
	}
	if err := c.CheckGate(x.User, claims.Vars); err != nil {
		return out, err
	}
	return issueTokens(c, x, claims)
}

type logoutRequest struct {
	Token        string `json:"token" pb:"1" text:"credential"`
	RefreshToken string `json:"refresh_token" pb:"2" text:"credential"`
}

func logout(c *Call, q *logoutRequest) (Empty, error) {
	return Empty{}, c.Tokens.Logout(c.Context(), c.Caller.User, q.Token, q.RefreshToken)
}
