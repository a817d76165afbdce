package credential

import (
	"bytes"
	"cmp"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// NakamaKeys holds the keys with which a Nakama server signed its tokens. A key may have any
// length. If a key is empty, Nakama's tokens of that type are not accepted.
type NakamaKeys struct {
	Session, Refresh []byte
	// Sign makes Logins sign its tokens with these keys, so that Nakama and the backend
	// accept them. It has no effect on a key that is empty.
	Sign bool
}

// IsNakamaDefault reports whether key is one of Nakama's default signing keys. They are public, so
// NakamaKeys must never hold one.
func IsNakamaDefault(key string) bool {
	return key == "defaultencryptionkey" || key == "defaultrefreshencryptionkey"
}

// nakamaSigner caches the Keys for one of Nakama's keys, which can change at any time.
type nakamaSigner struct{ keys atomic.Pointer[Keys] }

// of returns the Keys that sign with the secret as Nakama does, or nil if it is empty.
func (s *nakamaSigner) of(secret []byte) *Keys {
	if len(secret) == 0 {
		return nil
	}
	k := s.keys.Load()
	if k == nil || !bytes.Equal(k.current().list[0].secret, secret) {
		k = &Keys{set: new(atomic.Pointer[keySet])}
		k.set.Store(&keySet{list: []signingKey{
			newSigningKey("", secret, `{"alg":"HS256","typ":"JWT"}`)}})
		s.keys.Store(k)
	}
	return k
}

// signingKeys returns the keys that sign new session tokens and new refresh tokens.
func (l *Logins) signingKeys() (session, refresh *Keys) {
	k := l.options.NakamaKeys()
	if !k.Sign {
		return &l.sessionKeys, &l.refreshKeys
	}
	return cmp.Or(l.nakamaSession.of(k.Session), &l.sessionKeys),
		cmp.Or(l.nakamaRefresh.of(k.Refresh), &l.refreshKeys)
}

// BeganOnNakama reports whether the login's first tokens were issued by Nakama. Unlike
// Login.FromNakama, it stays true after a refresh.
func (g *Login) BeganOnNakama() bool { return g.ID.IsDerived() }

// readNakama verifies a token that is signed with one of Nakama's keys. The server's own verifier
// for that type of token has already refused it; that refusal is returned if the key does not fit.
func (l *Logins) readNakama(own *verifier, key []byte, token string, refusal error) (Login, error) {
	if len(key) == 0 {
		return Login{}, refusal
	}
	v := newVerifier(own.what, own.remedy, func(string) any { return key }, l.options.Now,
		own.algorithms)
	c := new(loginClaims)
	if trusted, err := v.read(token, c, &c.claims); !trusted {
		return Login{}, refusal
	} else if err != nil {
		return Login{}, err
	}
	if c.Version != 0 { // only this server's tokens have a version
		return c.login(v)
	}
	user, _ := grid.ParseID(c.User)
	if user == (grid.ID{}) {
		return Login{}, refused("the %s names no user (uid): log in again", v.what)
	}
	// A derived login id distinguishes the login from the server's own, which have random ids. It
	// also works for older versions of Nakama, whose tokens have no login id.
	return Login{ID: grid.ClientID(user, []byte(c.Login)), User: user, Username: c.Username,
		Vars: c.Vars, Version: account.FirstVersion, Expires: c.ExpiresAt.Unix(),
		FromNakama: true}, nil
}
