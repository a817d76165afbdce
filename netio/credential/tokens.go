package credential

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Bounds on token lifetimes.
const (
	SessionLifeMin = time.Minute
	SessionLifeMax = RefreshLifeMax // for shipped games that never refresh their tokens
	RefreshLifeMin = time.Hour
	RefreshLifeMax = 365 * 24 * time.Hour
)

// Lifetimes are the lifetimes of tokens.
type Lifetimes struct {
	Session time.Duration
	Refresh time.Duration
}

// DefaultLifetimes returns the default lifetimes of tokens.
func DefaultLifetimes() Lifetimes {
	return Lifetimes{Session: time.Hour, Refresh: 7 * 24 * time.Hour}
}

// Validate returns an error if the lifetimes are out of range.
func (l Lifetimes) Validate() error {
	switch {
	case l.Session < SessionLifeMin || l.Session > SessionLifeMax:
		return fmt.Errorf("invalid session token lifetime %v: want %v to %v",
			l.Session, SessionLifeMin, SessionLifeMax)
	case l.Refresh < RefreshLifeMin || l.Refresh > RefreshLifeMax:
		return fmt.Errorf("invalid refresh token lifetime %v: want %v to %v",
			l.Refresh, RefreshLifeMin, RefreshLifeMax)
	case l.Refresh < l.Session:
		return fmt.Errorf("refresh token lifetime %v is shorter than session token lifetime %v",
			l.Refresh, l.Session)
	}
	return nil
}

const (
	self        = "throng" // the iss and aud claims of the server's own tokens
	typeSession = "session"
	typeRefresh = "refresh"

	// spentSlack is how long a used refresh token is remembered past its expiry. It allows for the
	// clock of the node that remembers the token being ahead of the clock of the node that verifies
	// it.
	spentSlack = Leeway + time.Minute
)

// Options configures New and NewLogins. Only Keys is required.
type Options struct {
	Keys      Keys
	Lifetimes Lifetimes
	Now       func() time.Time // default: time.Now
	// NakamaKeys returns the current keys with which Logins verifies tokens that Nakama issued.
	NakamaKeys func() NakamaKeys
}

// Tokens issues and verifies the server's own tokens.
type Tokens struct {
	options Options
	session *verifier
	refresh *verifier
}

// Token is a token with a valid signature. The user's slot must still check that it has not been
// revoked, and that a refresh token has not been used before.
type Token struct {
	User  grid.ID
	Grant grid.Grant
	ID    grid.ID   // the token's unique id, built by session.TokenID
	Until time.Time // a used refresh token must be remembered until this time, to detect reuse
	Vars  map[string]string
}

// complete applies the defaults and validates o.
func (o *Options) complete() error {
	if o.Keys.set == nil {
		return fmt.Errorf("no keys to sign tokens with")
	}
	if o.Lifetimes == (Lifetimes{}) {
		o.Lifetimes = DefaultLifetimes()
	}
	if o.NakamaKeys == nil {
		o.NakamaKeys = func() NakamaKeys { return NakamaKeys{} }
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	return o.Lifetimes.Validate()
}

// New validates o and returns a Tokens.
func New(o Options) (*Tokens, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	t := &Tokens{options: o}
	ours := []jwt.ParserOption{jwt.WithIssuer(self), jwt.WithAudience(self)}
	t.session = o.Keys.verifier(sessionToken, useRefresh, o.Now, ours...)
	t.refresh = o.Keys.verifier(refreshToken, loginAgain, o.Now, ours...)
	return t, nil
}

// Phrases for error messages: the name of each token type, and what to do if such a token is
// rejected.
const (
	sessionToken, useRefresh = "session token", "use the refresh token, or log in again"
	refreshToken, loginAgain = "refresh token", "log in again"
)

// ErrVarsTooLarge is returned if a session's variables make a token too long for a hello. Its code
// stops SDKs from retrying.
var ErrVarsTooLarge = fault.New(fault.Unimplemented, "the session variables do not fit into "+
	"this protocol's tokens: reconnect with a token of the HTTP API")

// Issue returns tokens for the caller's session, which descends from the given login over the HTTP
// API unless that is zero. It fails for a backend, because tokens do not carry backend rights.
func (t *Tokens) Issue(c *grid.Caller, login grid.ID, vars map[string]string) (wire.Tokens, error) {
	if c.Server {
		return wire.Tokens{}, fault.New(fault.FailedPrecondition,
			"there are no tokens for the server's key: connect with the key itself")
	}
	now := t.options.Now().Truncate(time.Second)
	w := wire.Tokens{
		SessionUntil: now.Add(t.options.Lifetimes.Session),
		RefreshUntil: now.Add(t.options.Lifetimes.Refresh),
	}
	var random [8]byte
	rand.Read(random[:]) // never fails
	token := Token{User: c.User, Grant: grid.Grant{Login: login}, Vars: vars,
		ID: session.TokenID(c.Session, random)}
	var err error
	if w.Session, err = t.sign(token, typeSession, now, w.SessionUntil); err != nil {
		return wire.Tokens{}, err
	}
	w.Refresh, err = t.sign(token, typeRefresh, now, w.RefreshUntil)
	if len(w.Refresh) > wire.TokenBytesMax { // both tokens have the same length
		return wire.Tokens{}, ErrVarsTooLarge
	}
	return w, err
}

func (t *Tokens) sign(token Token, kind string, now, until time.Time) (string, error) {
	c := struct {
		claims
		Login string            `json:"tid,omitempty"`
		Vars  map[string]string `json:"vrs,omitempty"`
	}{Vars: token.Vars,
		Issuer: self, Audience: jwt.ClaimStrings{self}, Subject: token.User.String(), Type: kind,
		ID:       base64.RawURLEncoding.EncodeToString(token.ID[:]),
		IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(until)}
	if token.Grant.Login != (grid.ID{}) {
		c.Login = token.Grant.Login.String()
	}
	return t.options.Keys.sign(&c)
}

// Session verifies a session token. An expired one yields an *Expired error.
func (t *Tokens) Session(text string) (Token, error) {
	kind, token, err := verify(t.session, text)
	switch {
	case token.User == grid.ID{}:
		return Token{}, err
	case kind != typeSession:
		return Token{}, refused(
			"this is a refresh token, not a session token: use the provider refresh")
	case err != nil:
		return Token{}, &Expired{token.User, token.Grant, token.Vars, err}
	}
	return token, nil
}

// Refresh verifies a refresh token.
func (t *Tokens) Refresh(text string) (Token, error) {
	kind, token, err := verify(t.refresh, text)
	switch {
	case err != nil:
		return Token{}, err
	case kind != typeRefresh:
		return Token{}, refused(
			"this is a session token, not a refresh token: use the provider token")
	case token.ID == grid.ID{}:
		return Token{}, refused("the refresh token has no id (jti) of %d bytes: log in again",
			len(token.ID))
	}
	return token, nil
}

// verify returns a token's type and contents. For an expired token it also returns an error.
func verify(v *verifier, text string) (kind string, t Token, err error) {
	c := new(loginClaims)
	trusted, err := v.read(text, c, &c.claims)
	if !trusted {
		return "", t, err
	}
	if t.User, _ = grid.ParseID(c.Subject); t.User == (grid.ID{}) {
		return "", t, refused("the %s names no user (sub): log in again", v.what)
	}
	if c.Login != "" {
		t.Grant.Login, _ = grid.ParseID(c.Login) // this server has signed it
	}
	id, invalid := base64.RawURLEncoding.Strict().DecodeString(c.ID)
	if invalid == nil && len(id) == len(t.ID) {
		t.ID = grid.ID(id)
		t.Grant.Opened = session.IssuedIn(&t.ID).Opened()
	} else if c.IssuedAt != nil { // session tokens up to release 94fec2e8 have no id
		t.Grant.Opened = c.IssuedAt.UnixMicro()
	}
	t.Vars = c.Vars
	t.Until = c.ExpiresAt.Add(Leeway + spentSlack)
	return c.Type, t, err
}
