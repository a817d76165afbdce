package credential

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// Login holds the claims of a Nakama API token.
type Login struct {
	ID       grid.ID // identifies the login across token refreshes; generated if zero
	User     grid.ID
	Username string
	Vars     map[string]string // session variables, up to MembersMax
	Version  uint64            // the account's token version; tokens with an older one are revoked
	// ProviderVars names the variables that a login provider has set. Only a refresh token stores
	// them. nil, unlike an empty list, leaves the claim out, as releases up to 785f81a77 did.
	ProviderVars []string
	// Until, if set, overrides the session token's expiry in Issue. It is capped at the refresh
	// token's expiry, because the server forgets a logout after that time. A logged-out session
	// token that lived longer would become valid again.
	Until time.Time
	// Expires is a parsed token's expiry in Unix seconds. Issue ignores it.
	Expires int64
	// ASCII makes Issue escape non-ASCII characters in the claims, because nakama-js 2.8 cannot
	// decode UTF-8.
	ASCII bool
	// FromNakama is set if a parsed token was issued by Nakama. Issue ignores it.
	FromNakama bool
}

// Logins issues and verifies the tokens of Nakama's API. Their claims have the format that Nakama's
// SDKs expect.
type Logins struct {
	options                  Options
	sessionKeys, refreshKeys Keys
	session, refresh         *verifier

	nakamaSession, nakamaRefresh nakamaSigner
}

// NewLogins validates o and returns a Logins. It may share its keys with Tokens.
func NewLogins(o Options) (*Logins, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	l := &Logins{options: o,
		sessionKeys: o.Keys.derive("login session"),
		refreshKeys: o.Keys.derive("login refresh")}
	l.session = l.sessionKeys.verifier(sessionToken, useRefresh, o.Now)
	l.refresh = l.refreshKeys.verifier(refreshToken, loginAgain, o.Now)
	return l, nil
}

// Issue returns session and refresh tokens for g, or INVALID_ARGUMENT if they would be too long.
func (l *Logins) Issue(g Login) (w wire.Tokens, err error) {
	if g.ID == (grid.ID{}) {
		g.ID = grid.ID(uuid.New())
	}
	if len(g.Vars) > MembersMax {
		return w, fault.OverLimit("%d session variables: use up to %d", len(g.Vars), MembersMax)
	}
	now := l.options.Now().Truncate(time.Second)
	w.SessionUntil = now.Add(l.options.Lifetimes.Session)
	w.RefreshUntil = now.Add(l.options.Lifetimes.Refresh)
	if !g.Until.IsZero() {
		w.SessionUntil = g.Until
		if g.Until.After(w.RefreshUntil) {
			w.SessionUntil = w.RefreshUntil
		}
	}
	var buf [258]byte // a multiple of three, so that padding never outgrows it
	sessionKeys, refreshKeys := l.signingKeys()
	w.Refresh = refreshKeys.signJSON(g.encode(buf[:0], now, w.RefreshUntil))
	g.ProviderVars = nil // the claim would keep every request off scanLogin's fast path
	w.Session = sessionKeys.signJSON(g.encode(buf[:0], now, w.SessionUntil))
	if n := max(len(w.Session), len(w.Refresh)); n > TokenBytesMax {
		return w, fault.OverLimit(
			"the session variables make a token of %d bytes: at most %d are allowed, "+
				"so use less data",
			n, TokenBytesMax)
	}
	return w, nil
}

// CheckVars returns an error unless vars fit in a token together with the longest possible
// username, and with the given Login.ProviderVars.
func (l *Logins) CheckVars(vars map[string]string, providerVars ...string) error {
	if len(vars) == 0 && len(providerVars) == 0 {
		return nil
	}
	longest := strings.Repeat(`"`, grid.NameBytesMax)
	// Test the worst case: escaping non-ASCII characters makes the token longer.
	_, err := l.Issue(Login{Vars: vars, ProviderVars: providerVars, Username: longest, ASCII: true})
	return err
}

// Lifetimes returns how long tokens live.
func (l *Logins) Lifetimes() Lifetimes { return l.options.Lifetimes }

// Session verifies a session token and returns its claims.
func (l *Logins) Session(token string) (Login, error) {
	payload, signed := l.sessionKeys.open(token)
	own := signed
	if !signed {
		if k := l.nakamaSession.of(l.options.NakamaKeys().Session); k != nil {
			payload, signed = k.open(token)
		}
	}
	if signed {
		if g, ok := scanLogin(payload, l.options.Now().Unix()); ok && (own || g.Version != 0) {
			return g, nil
		}
	}
	g, err := readLogin(l.session, token)
	if err != nil {
		return l.readNakama(l.session, l.options.NakamaKeys().Session, token, err)
	}
	return g, nil
}

// Refresh verifies a refresh token and returns its claims. The token is reusable until it expires.
func (l *Logins) Refresh(token string) (Login, error) {
	g, err := readLogin(l.refresh, token)
	if err != nil {
		return l.readNakama(l.refresh, l.options.NakamaKeys().Refresh, token, err)
	}
	return g, nil
}

func readLogin(v *verifier, token string) (Login, error) {
	c := new(loginClaims)
	if _, err := v.read(token, c, &c.claims); err != nil {
		return Login{}, err
	}
	return c.login(v)
}

// login converts the verified claims of a token that this server issued.
func (c *loginClaims) login(v *verifier) (Login, error) {
	g := Login{Username: c.Username, Vars: c.Vars, ProviderVars: c.Provider, Version: c.Version}
	if c.ExpiresAt != nil {
		g.Expires = c.ExpiresAt.Unix()
	}
	var unnamed, nobody error
	g.ID, unnamed = grid.ParseID(c.Login)
	g.User, nobody = grid.ParseID(c.User)
	if unnamed != nil || nobody != nil {
		return Login{}, refused("the %s names no user (uid) or login (tid): log in again", v.what)
	}
	return g, nil
}

// loginClaims are a login token's claims. The signing key, not a claim, determines the token's
// type.
type loginClaims struct {
	claims
	Login    string            `json:"tid"`
	User     string            `json:"uid"`
	Username string            `json:"usn"`
	Vars     map[string]string `json:"vrs,omitempty"`
	Version  uint64            `json:"ver,omitempty"`
	Provider []string          `json:"pvr,omitempty"`
}

// UnmarshalJSON reads the claims of a token whose signature is not yet checked.
func (c *loginClaims) UnmarshalJSON(b []byte) error {
	return members(b, func(name string, value []byte) (err error) {
		switch name {
		case "tid":
			c.Login, err = jsonscan.Text(value)
		case "uid":
			c.User, err = jsonscan.Text(value)
		case "usn":
			c.Username, err = jsonscan.Text(value)
		case "vrs":
			err = json.Unmarshal(value, &c.Vars)
		case "ver":
			err = json.Unmarshal(value, &c.Version)
		case "pvr":
			err = json.Unmarshal(value, &c.Provider)
		default:
			return c.read(name, value)
		}
		if err != nil {
			return fmt.Errorf("the claim %s: %w", name, err)
		}
		return nil
	})
}
