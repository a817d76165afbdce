package social

import (
	"context"
	"errors"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
)

// Issuer is an OpenID Connect issuer whose ID tokens are accepted.
type Issuer struct {
	Provider  string // account.OIDCPrefix followed by the configured name
	URL       string // the exact value of the iss claim
	ClientIDs []string
}

var issuerName = regexp.MustCompile(`^[a-z0-9_-]{1,11}$`)

// ParseIssuer parses a name, an issuer URL and one or more client IDs, separated by spaces.
func ParseIssuer(text string) (i Issuer, err error) {
	switch words := strings.Fields(text); {
	case len(words) < 3:
		return i, errors.New("want NAME ISSUER_URL CLIENT_ID, separated by spaces")
	case !issuerName.MatchString(words[0]):
		return i, errors.New("an issuer's name must be 1 to 11 lower-case letters, digits, - or _")
	case !isSecure(words[1]) || strings.ContainsAny(words[1], "?#"):
		return i, errors.New("an issuer's URL must start with https:// and have no query")
	default:
		return Issuer{account.OIDCPrefix + words[0], words[1], words[2:]}, nil
	}
}

// isSecure reports whether a URL uses HTTPS, or HTTP on this machine.
func isSecure(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil {
		return false
	}
	local := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	return u.Scheme == "https" || u.Scheme == "http" && local
}

func (s *Settings) issuer(provider string) *Issuer {
	for i := range s.Issuers {
		if s.Issuers[i].Provider == provider {
			return &s.Issuers[i]
		}
	}
	return nil
}

// IssuerProviders returns the identity provider name of each configured issuer.
func (v *Verifier) IssuerProviders() (names []string) {
	for _, i := range v.settings.Load().Issuers {
		names = append(names, i.Provider)
	}
	return names
}

// IssuerOf implements signin.Providers.
func (v *Verifier) IssuerOf(token string) string {
	issuers, claims := v.settings.Load().Issuers, jwt.MapClaims{}
	if len(issuers) == 0 || len(token) > CredentialBytesMax || !isJWT(token) {
		return ""
	}
	_, _, _ = jwt.NewParser().ParseUnverified(token, claims) // Verify reports any errors
	for _, i := range issuers {
		if claims["iss"] == i.URL {
			return i.Provider
		}
	}
	return ""
}

func (c check) oidc(ctx context.Context) (signin.Player, error) {
	i := c.issuer(c.Provider)
	by := signer{issuers: []string{i.URL}, setting: "oidc_issuers"}
	p, _, err := c.idToken(ctx, by, i.ClientIDs)
	return p, err
}

// discover returns the URL of an issuer's keys.
func (c check) discover(ctx context.Context, issuer string) (string, error) {
	var document struct {
		Issuer string
		Keys   string `json:"jwks_uri"`
	}
	address := strings.TrimSuffix(issuer, "/") + "/.well-known/openid-configuration"
	if err := c.getJSON(ctx, address, &document); err != nil {
		return "", err
	}
	// Only an issuer on this machine may name a plain HTTP URL.
	secure := strings.HasPrefix(document.Keys, "https:") ||
		strings.HasPrefix(issuer, "http:") && isSecure(document.Keys)
	if document.Issuer != issuer || !secure {
		return "", fault.New(fault.FailedPrecondition,
			"The discovery document of %s must name that issuer and an HTTPS jwks_uri.", issuer)
	}
	return document.Keys, nil
}
