// Package social verifies the credentials of social login providers and OpenID Connect issuers, and
// fetches friend lists. Package grid/account/signin applies the results to accounts.
//
// # Errors
//
//	UNAUTHENTICATED      the credential is invalid; the message is the reason
//	UNAVAILABLE          the provider is down, slow or rate-limiting; the client should retry
//	FAILED_PRECONDITION  the server's settings are wrong, or a friend list is private
//
// Errors never quote a credential, a URL's query or a provider's reply, which may contain secrets.
// Only configured providers are contacted, and redirects are never followed.
package social

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// CredentialBytesMax is the maximum size of a token or signature from a login provider.
	CredentialBytesMax = 64 << 10
	// clockSkew is how far a provider's clock may differ from the node's.
	clockSkew = time.Minute
	// opaqueLife is the assumed lifetime of a credential that does not show its expiry.
	opaqueLife = 24 * time.Hour
)

// Settings selects the providers and the apps whose credentials are accepted. A provider whose
// fields are empty is disabled.
type Settings struct {
	AppleClientIDs      []string
	GoogleClientIDs     []string
	GoogleClient        GoogleClient // redeems Play Games codes
	FacebookAppIDs      []string
	FacebookSecret      string   // optional; signs Graph API requests
	InstantSecrets      []string // a signature by any of these is accepted
	GameCenterBundleIDs []string
	SteamAppID          int64
	SteamKey            string
	SteamIdentity       string // optional; the identity for which the game requests its tickets
	Issuers             []Issuer

	Roots *x509.CertPool // for Game Center certificates; nil selects the built-in roots

	SignatureAgeMax time.Duration // for Game Center and Facebook Instant Games
	SingleUse       []string      // the providers whose credentials must not be replayed
	RetryWindow     time.Duration // how long such a credential stays usable after its first use
}

// Options configures New. All fields are required.
type Options struct {
	HTTP    *http.Client // see provider.NewHTTPClient
	Budgets *budget.Set
	Log     *slog.Logger
	Now     func() time.Time
}

// Verifier implements signin.Providers. It is safe for concurrent use.
type Verifier struct {
	options  Options
	settings atomic.Pointer[Settings]

	keySets      sync.Map   // issuer URL → *cached[keySet]
	certificates *lru.Cache // Game Center key URL → *cached[*x509.Certificate]
	unusualURLs  throttle   // limits Game Center key URLs that Apple is not known to use
	grants       *lru.Cache // hash of a Play Games code → grant
	reports      sync.Map   // provider → *report
}

// New returns a Verifier. It contacts no provider until it has a credential to verify.
func New(o Options, s Settings) *Verifier {
	v := &Verifier{options: o}
	v.certificates, _ = lru.New(certificatesMax) // fails only if the size is not positive
	v.grants, _ = lru.New(grantsMax)
	// Export the counters from the start, so that monitoring sees the first failure as an increase.
	for _, name := range []string{account.Apple, account.Facebook, account.FacebookInstant,
		account.GameCenter, account.Google, account.Steam} {
		v.reports.Store(name, new(report))
	}
	v.Configure(s)
	return v
}

// Configure replaces the settings. Cached keys are kept.
func (v *Verifier) Configure(s Settings) { v.settings.Store(&s) }

// Close closes the idle connections to providers.
func (v *Verifier) Close() { v.options.HTTP.CloseIdleConnections() }

// check is the verification of one credential, with the settings that were current at its start.
type check struct {
	*Verifier
	*Settings
	signin.Credential
}

// method returns the function that verifies a provider's credentials, and whether it is enabled.
func (s *Settings) method(
	provider string,
) (verify func(check, context.Context) (signin.Player, error), enabled bool) {
	switch provider {
	case account.Apple:
		return check.apple, len(s.AppleClientIDs) > 0
	case account.Facebook:
		return check.facebook, len(s.FacebookAppIDs) > 0
	case account.FacebookInstant:
		return check.instant, len(s.InstantSecrets) > 0
	case account.GameCenter:
		return check.gameCenter, len(s.GameCenterBundleIDs) > 0
	case account.Google:
		return check.google, len(s.GoogleClientIDs) > 0 || s.GoogleClient.ID != ""
	case account.Steam:
		return check.steam, s.SteamKey != ""
	}
	return check.oidc, s.issuer(provider) != nil
}

// Configured implements signin.Providers.
func (v *Verifier) Configured(provider string) bool {
	_, enabled := v.settings.Load().method(provider)
	return enabled
}

// Verify implements signin.Providers.
func (v *Verifier) Verify(ctx context.Context, c signin.Credential) (p signin.Player, err error) {
	s := v.settings.Load()
	verify, enabled := s.method(c.Provider)
	if !enabled {
		return p, fault.New(fault.FailedPrecondition, "The login provider is not configured.")
	}
	defer func() { v.record(c.Provider, budget.OwnerOf(ctx), err) }()
	if len(c.Token)+len(c.GameCenter.Salt)+len(c.GameCenter.Signature) > CredentialBytesMax {
		return p, refuse("the credential is larger than %d bytes", CredentialBytesMax)
	}
	if p, err = verify(check{v, s, c}, ctx); err != nil {
		return signin.Player{}, err
	}
	if p.ID == "" || len(p.ID) > account.IdentityBytesMax {
		return signin.Player{}, refuse("the player ID is missing or too long")
	}
	if !slices.Contains(s.SingleUse, c.Provider) {
		p.Use = account.SingleUse{}
	}
	return p, nil
}

// use identifies a credential for replay detection. The content must be the same for every valid
// encoding of the credential, so it excludes the signature.
func (c check) use(content string, life time.Duration) account.SingleUse {
	sum := sha256.Sum256([]byte(c.Provider + " " + content))
	return account.SingleUse{Digest: grid.ID(sum[:16]), RetryWindow: c.RetryWindow,
		Life: min(life, 365*24*time.Hour) + 2*clockSkew}
}

// checkAge validates the time of a signature that has no expiry of its own.
func (c check) checkAge(signed time.Time) error {
	switch age := c.options.Now().Sub(signed); {
	case age > c.SignatureAgeMax:
		return refuse("the signature has expired: it is older than %v", c.SignatureAgeMax)
	case age < -clockSkew:
		return refuse("the signature's time is in the future")
	}
	return nil
}

func refuse(reason string, args ...any) error {
	return fault.New(fault.Unauthenticated, reason, args...)
}

var errSignature = refuse("the signature is invalid")
