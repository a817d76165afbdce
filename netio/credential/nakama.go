package credential

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// NakamaKeys holds the keys with which a Nakama server signed its tokens. A key may have any
// length. If a key is empty, Nakama's tokens of that type are not accepted.
type NakamaKeys struct{ Session, Refresh []byte }

// Public reports whether either key is one of Nakama's defaults, with which anyone can sign tokens.
func (k NakamaKeys) Public() bool {
	defaults := []string{"defaultencryptionkey", "defaultrefreshencryptionkey"}
	return slices.Contains(defaults, string(k.Session)) ||
		slices.Contains(defaults, string(k.Refresh))
}

// BeganOnNakama reports whether the login's first tokens were issued by Nakama. Unlike
// Login.FromNakama, it stays true after a refresh.
func (g *Login) BeganOnNakama() bool { return g.ID.IsDerived() }

// readNakama verifies a token that Nakama signed with the given key. The server's own verifier for
// that type of token has already refused it; that refusal is returned if the key does not fit.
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
