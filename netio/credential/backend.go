package credential

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// SubjectBytesMax limits the sub claim of a backend's JWT.
const SubjectBytesMax = 128

// BackendJWTOptions configures NewBackendJWT. Key is required.
type BackendJWTOptions struct {
	Key  []byte // contents of the key file: a PEM public key or an HMAC secret
	Text []byte // Key as plain text, without a byte-order mark; defaults to Key
	// ExtraKey and ExtraText hold an optional second key, which is accepted during a rotation.
	ExtraKey, ExtraText []byte

	Algorithms []string // allowed algorithms; default: all that suit the key
	Issuer     string   // if set, the iss claim must match
	Audience   string   // must be in the aud claim; if empty, a token must have no audience
	Now        func() time.Time
}

// BackendJWT verifies the JWTs that a game's backend signs for its players.
type BackendJWT struct {
	tokens atomic.Pointer[backendVerifier]
}

type backendVerifier struct {
	*verifier
	hasAudience bool
}

// Replace switches to the keys and options of another BackendJWT.
func (s *BackendJWT) Replace(next *BackendJWT) { s.tokens.Store(next.tokens.Load()) }

// keys parses the configured verification keys. It also returns every JWT algorithm that at least
// one of the keys supports.
func (o *BackendJWTOptions) keys() (set jwt.VerificationKeySet, fit []string, err error) {
	if set.Keys, fit, err = readKey(o.Key, o.Text); err != nil || o.ExtraKey == nil {
		return set, fit, err
	}
	extra, extraFit, err := readKey(o.ExtraKey, o.ExtraText)
	if err != nil {
		return set, nil, fmt.Errorf("the extra key: %w", err)
	}
	// Mixing key types is safe: package jwt checks each key's type, so it never uses a public key
	// as an HMAC secret.
	set.Keys = append(set.Keys, extra...)
	if !slices.Equal(fit, extraFit) {
		fit = append(fit, extraFit...)
	}
	return set, fit, nil
}

// NewBackendJWT validates o and returns a BackendJWT.
func NewBackendJWT(o BackendJWTOptions) (*BackendJWT, error) {
	keys, fit, err := o.keys()
	if err != nil {
		return nil, err
	}
	taken := o.Algorithms
	if len(taken) == 0 {
		taken = fit
	}
	for _, a := range taken {
		switch {
		case !slices.Contains(Algorithms(), a):
			return nil, fmt.Errorf("there is no algorithm %q: use one of %s",
				a, strings.Join(Algorithms(), ", "))
		case !slices.Contains(fit, a):
			return nil, fmt.Errorf("the algorithm %s does not fit the key, which takes %s",
				a, strings.Join(fit, ", "))
		}
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	var more []jwt.ParserOption
	if o.Issuer != "" {
		more = append(more, jwt.WithIssuer(o.Issuer))
	}
	if o.Audience != "" {
		more = append(more, jwt.WithAudience(o.Audience))
	}
	all := func(string) any { return keys } // try every key, ignoring the token's key id
	s := new(BackendJWT)
	v := newVerifier("JWT", "ask the backend for a new one",
		all, o.Now, slices.Clone(taken), more...)
	s.tokens.Store(&backendVerifier{verifier: v, hasAudience: o.Audience != ""})
	return s, nil
}

// Verify checks a backend's JWT and returns the identity of the player that it names. An expired
// token yields an *Expired error. A nil BackendJWT rejects all tokens.
func (s *BackendJWT) Verify(token string) (i account.Identity, err error) {
	if s == nil {
		return i, fault.New(fault.Unauthenticated,
			"this server does not accept backend JWTs: start it with --jwt-key-file")
	}
	v := s.tokens.Load()
	c, err := v.verify(token)
	if c == nil {
		return i, err
	}
	// The same key may sign tokens for other services. See RFC 7519, section 4.1.3.
	if len(c.Audience) > 0 && !v.hasAudience {
		return i, refused("the JWT is for the audience (aud) %.64q: if that is this game, set "+
			"the server's jwt_audience to it", c.Audience[0])
	}
	// encoding/json replaces invalid Unicode with U+FFFD. Reject that character, or two different
	// subjects could map to the same user.
	replaced := strings.ContainsRune(c.Subject, utf8.RuneError)
	if n := len(c.Subject); n < 1 || n > SubjectBytesMax || replaced {
		return i, refused("the JWT's subject (sub) has %d bytes: want 1 to %d bytes of "+
			"valid Unicode", n, SubjectBytesMax)
	}
	i = account.Identity{Provider: wire.ProviderJWT, ID: c.Subject}
	if err != nil {
		return i, &Expired{User: i.User(), why: err}
	}
	return i, nil
}
