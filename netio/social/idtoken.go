package social

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
)

// signer describes a service that signs OpenID Connect ID tokens.
type signer struct {
	issuers []string // the accepted values of the iss claim
	keysURL string   // if empty, it is read from the first issuer's discovery document
	setting string   // the configuration key that lists the accepted audiences
}

var appleSigner = signer{[]string{"https://appleid.apple.com"},
	"https://appleid.apple.com/auth/keys", "apple_client_ids"}

func (c check) apple(ctx context.Context) (signin.Player, error) {
	p, _, err := c.idToken(ctx, appleSigner, c.AppleClientIDs)
	return p, err
}

// algorithms excludes HMAC, which would let anyone sign tokens with a public key.
var algorithms = []string{
	"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"}

// isJWT distinguishes ID tokens from access tokens, authorization codes and custom IDs.
func isJWT(token string) bool {
	return strings.HasPrefix(token, "e") && strings.Count(token, ".") == 2
}

// idToken verifies the credential as an ID token for one of the audiences.
func (c check) idToken(
	ctx context.Context, by signer, audiences []string,
) (p signin.Player, claims jwt.MapClaims, err error) {
	claims = jwt.MapClaims{}
	text := func(name string) string { s, _ := claims[name].(string); return s }
	token := strings.TrimRight(c.Token, "\r\n") // as read from a file; the parser refuses line ends
	_, err = jwt.ParseWithClaims(token, claims, func(t *jwt.Token) (any, error) {
		if !slices.Contains(by.issuers, text("iss")) {
			return nil, refuse("the token's issuer is not %s", by.issuers[0])
		}
		return c.keysFor(ctx, by, t)
	}, jwt.WithValidMethods(algorithms), jwt.WithExpirationRequired(), jwt.WithIssuedAt(),
		jwt.WithLeeway(clockSkew), jwt.WithTimeFunc(c.options.Now))
	if err != nil {
		return p, nil, tokenError(err)
	}
	audience, _ := claims.GetAudience() // a malformed claim matches nothing
	ours := func(id string) bool { return id != "" && slices.Contains(audiences, id) }
	if !slices.ContainsFunc(audience, ours) {
		return p, nil, refuse("the token's audience %.200q is not in %s",
			strings.Join(audience, " "), by.setting)
	}
	if party := text("azp"); len(audience) > 1 && party != "" && !ours(party) {
		return p, nil, refuse("the token's authorized party %.200q is not in %s", party, by.setting)
	}
	expiry, _ := claims.GetExpirationTime() // the parser has validated it
	p = signin.Player{ID: text("sub"), Name: text("name"), Picture: text("picture"),
		Use: c.use(token[:strings.LastIndex(token, ".")], expiry.Sub(c.options.Now()))}
	if v := claims["email_verified"]; v == true || v == "true" { // Apple sends either form
		p.Email = text("email")
	}
	return p, claims, nil
}

// tokenError converts an error of the JWT parser, whose text may quote the token.
func tokenError(err error) error {
	if e, ok := errors.AsType[*fault.Error](err); ok {
		return e
	}
	switch {
	case errors.Is(err, jwt.ErrTokenSignatureInvalid):
		return errSignature
	case errors.Is(err, jwt.ErrTokenExpired):
		return refuse("the token has expired")
	case errors.Is(err, jwt.ErrTokenNotValidYet), errors.Is(err, jwt.ErrTokenUsedBeforeIssued):
		return refuse("the token is not valid yet")
	case errors.Is(err, jwt.ErrTokenRequiredClaimMissing):
		return refuse("the token has no expiry")
	}
	return refuse("the token is malformed")
}

type keySet []jose.JSONWebKey

// matching returns the keys that fit a token's key ID and algorithm.
func (s keySet) matching(t *jwt.Token) (keys []jwt.VerificationKey) {
	id, _ := t.Header["kid"].(string)
	for _, k := range s {
		if (id == "" || k.KeyID == id) && (k.Algorithm == "" || k.Algorithm == t.Method.Alg()) {
			keys = append(keys, k.Key)
		}
	}
	return keys
}

// keysFor returns the signer's keys that may have signed a token. It ignores any key or key URL in
// the token's header.
func (c check) keysFor(ctx context.Context, by signer, t *jwt.Token) (any, error) {
	set, err := entry[cached[keySet]](&c.keySets, by.issuers[0]).get(ctx, c,
		func(s keySet) bool { return s.matching(t) != nil },
		func(ctx context.Context) (keySet, error) { return c.fetchKeys(ctx, by) })
	keys := set.matching(t)
	if err == nil && keys == nil {
		err = refuse("the token is signed with an unknown key")
	}
	return jwt.VerificationKeySet{Keys: keys}, err
}

func (c check) fetchKeys(ctx context.Context, by signer) (set keySet, err error) {
	if by.keysURL == "" {
		if by.keysURL, err = c.discover(ctx, by.issuers[0]); err != nil {
			return nil, err
		}
	}
	var published struct{ Keys []json.RawMessage }
	if err := c.getJSON(ctx, by.keysURL, &published); err != nil {
		return nil, err
	}
	for _, raw := range published.Keys {
		// A key of an unsupported type must not make the other keys unusable.
		var k jose.JSONWebKey
		if k.UnmarshalJSON(raw) == nil && k.IsPublic() && k.Use != "enc" {
			set = append(set, k)
		}
	}
	if set == nil {
		return nil, c.unavailable("it publishes no usable signing key")
	}
	return set, nil
}
