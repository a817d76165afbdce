package credential

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Leeway is how far a signer's clock may be from this server's.
const Leeway = 30 * time.Second

// errUnknownKey and headerError are the errors that our key lookup callback returns to package jwt.
var errUnknownKey = errors.New("unknown key")

type headerError struct{ error }

// verifier verifies one kind of token, such as session tokens or backend JWTs.
type verifier struct {
	what       string // the token's name in error messages
	remedy     string // the remedy suggested in error messages
	algorithms []string
	parser     *jwt.Parser
	key        func(keyID string) any // returns nil for an unknown id

	own    *Keys          // the server's signing keys, or nil when verifying a backend's tokens
	claims *jwt.Validator // validates claims in readFast, which bypasses the parser
}

// newVerifier returns a verifier that accepts only tokens signed with one of the given algorithms.
func newVerifier(
	what, remedy string, key func(string) any, now func() time.Time,
	algorithms []string, more ...jwt.ParserOption,
) *verifier {
	options := append(more,
		jwt.WithValidMethods(algorithms),
		jwt.WithStrictDecoding(),
		jwt.WithExpirationRequired(),
		jwt.WithIssuedAt(),
		jwt.WithLeeway(Leeway),
		jwt.WithTimeFunc(now),
	)
	return &verifier{what: what, remedy: remedy, algorithms: algorithms, key: key,
		parser: jwt.NewParser(options...), claims: jwt.NewValidator(options...)}
}

// Expired is the error for an expired but otherwise valid token. It identifies the user but does
// not authorise a login.
type Expired struct {
	User  grid.ID
	Grant grid.Grant // zero for a backend's JWT
	Vars  map[string]string
	why   error
}

func (e *Expired) Error() string { return e.why.Error() }
func (e *Expired) Unwrap() error { return e.why }

// verify returns an authentic token's claims. If the token is expired but otherwise valid, it
// returns both the claims and an error.
func (v *verifier) verify(token string) (*claims, error) {
	c := new(claims)
	trusted, err := v.read(token, c, c)
	if !trusted {
		return nil, err
	}
	return c, err
}

// read verifies a token, decodes its claims into the claimSet, and reports whether they can be
// trusted. The c argument must point to the standard claims embedded in that claimSet. For an
// expired token, read returns both true and an error.
func (v *verifier) read(token string, all claimSet, c *claims) (trusted bool, err error) {
	if len(token) > TokenBytesMax {
		return false, refused("the %s has %d bytes: at most %d are allowed",
			v.what, len(token), TokenBytesMax)
	}
	if !plain(token) {
		return false, v.malformed(
			errors.New("it contains a line end, a space or another character outside base64url"))
	}
	if v.own != nil && v.readFast(token, all) {
		return true, nil
	}
	t, err := v.parser.ParseWithClaims(token, all, func(t *jwt.Token) (any, error) {
		if err := checkHeader(t, v.parser); err != nil {
			return nil, headerError{err}
		}
		id, _ := t.Header["kid"].(string)
		if key := v.key(id); key != nil {
			return key, nil
		}
		return nil, errUnknownKey
	})
	switch {
	case err == nil:
		return true, nil
	case onlyExpired(err):
		return true, refused("the %s expired at %s: %s", v.what, utc(c.ExpiresAt), v.remedy)
	}
	return false, v.refuse(t, c, err)
}

// onlyExpired reports whether expiry is the only problem in err. Package jwt checks claims only
// after the signature, and joins all claim errors under ErrTokenInvalidClaims.
func onlyExpired(err error) bool {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all := slices.DeleteFunc(slices.Clone(joined.Unwrap()),
			func(err error) bool { return err == jwt.ErrTokenInvalidClaims })
		return len(all) == 1 && onlyExpired(all[0])
	}
	return errors.Is(err, jwt.ErrTokenExpired)
}

// plain reports whether token contains only base64url characters and dots. This check is needed
// because the base64 decoder would silently skip newlines.
func plain(token string) bool {
	for i := range len(token) {
		switch b := token[i]; {
		case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b >= '0' && b <= '9',
			b == '-', b == '_', b == '.':
		default:
			return false
		}
	}
	return true
}

// refuse converts an error from package jwt to an error for the client. Since err may join several
// errors, signature errors are tested first: claims mean nothing without a valid signature.
func (v *verifier) refuse(t *jwt.Token, c *claims, err error) error {
	var header headerError
	switch {
	case errors.As(err, &header):
		return v.malformed(header.error)
	case errors.Is(err, jwt.ErrTokenMalformed):
		return v.malformed(err)
	case t != nil && t.Method != nil && !slices.Contains(v.algorithms, t.Method.Alg()):
		return refused("the %s is signed by %s: this server takes %s",
			v.what, t.Method.Alg(), strings.Join(v.algorithms, ", "))
	case errors.Is(err, errUnknownKey):
		return refused("the %s was signed with a key that this server does not have, "+
			"or not any more: %s", v.what, v.remedy)
	case errors.Is(err, jwt.ErrTokenUnverifiable):
		return refused("the %s names no algorithm (alg) that is known: this server takes %s",
			v.what, strings.Join(v.algorithms, ", "))
	case errors.Is(err, jwt.ErrTokenSignatureInvalid):
		return refused("the %s has a wrong signature: it is forged, corrupted or signed with "+
			"another key: %s", v.what, v.remedy)
	}
	return v.refuseClaims(c, err)
}

// refuseClaims returns the client error for a token with a valid signature but invalid claims.
func (v *verifier) refuseClaims(c *claims, err error) error {
	switch {
	case errors.Is(err, jwt.ErrTokenNotValidYet):
		return refused("the %s is not valid before %s (nbf): if that has passed, check the clocks",
			v.what, utc(c.NotBefore))
	case errors.Is(err, jwt.ErrTokenUsedBeforeIssued):
		return refused("the %s was issued at %s (iat), in the future: check the clocks",
			v.what, utc(c.IssuedAt))
	case errors.Is(err, jwt.ErrTokenInvalidIssuer):
		return refused("the %s is from another issuer (iss) than this server expects", v.what)
	case errors.Is(err, jwt.ErrTokenInvalidAudience):
		return refused("the %s is for another audience (aud) than this server", v.what)
	case errors.Is(err, jwt.ErrTokenRequiredClaimMissing):
		return refused("the %s is missing a claim: it must have exp, and also iss and aud if the "+
			"server checks them", v.what)
	}
	return refused("the %s is refused: %v", v.what, err)
}

func (v *verifier) malformed(err error) error {
	return refused("the %s cannot be read, send it exactly as issued: %v", v.what, err)
}

func refused(format string, args ...any) error {
	return fault.New(fault.Unauthenticated, format, args...)
}

// utc formats a date for an error message.
func utc(d *jwt.NumericDate) string { return d.UTC().Format(time.RFC3339) }
