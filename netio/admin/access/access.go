// Package access identifies staff and backends: it implements staff accounts, logins, sessions and
// named API keys, and declares their routes.
//
// Accounts and keys are JSON documents in package grid/core/staff. An account's document also holds
// its sessions, its failed logins and its last one-time code, so one write changes them together.
//
// # Invariants
//
//	I1  Nothing is cached. Every request reads its account or key from the slot's leader, so a
//	    logout, removal or role change applies to the next request on any node.
//	I2  Passwords, keys, sessions, links and recovery codes are stored only as hashes.
//	I3  A one-time code, recovery code or login link is accepted at most once in the cluster.
//
// # Failures
//
// While the slot has no leader, requests fail with fault.Unavailable. The admin token does not
// depend on this package and keeps working.
package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Routes lists the routes for logins, staff accounts and keys.
var Routes = slices.Concat(loginRoutes, oidcRoutes, meRoutes, staffRoutes, keyRoutes)

// Options configures New. All fields are optional.
type Options struct {
	// URL is the origin at which browsers reach the admin port, such as "https://ops.example.com".
	URL  string
	OIDC OIDCOptions
}

// Service holds a node's login settings and throttles. Handlers find it in route.Env.Services.
type Service struct {
	options Options
	now     func() time.Time
	// byAddress throttles failed logins from one network. byUnknownName throttles logins to
	// accounts that do not exist, so that they look like real accounts.
	byAddress, byUnknownName rate.Buckets
	provider                 atomic.Pointer[oidc.Provider] // nil until discovery has succeeded
}

// New returns a Service.
func New(o Options) *Service { return &Service{options: o, now: time.Now} }

func serviceOf(c *route.Call) *Service { return route.Service[*Service](c) }

func now(c *route.Call) time.Time { return serviceOf(c).now().UTC().Truncate(time.Second) }

var validName = regexp.MustCompile(`^[a-z0-9][a-z0-9._@+-]{0,127}$`)

func checkName(name string) error {
	if !validName.MatchString(name) {
		return fault.New(fault.InvalidArgument, "a name must consist of 1 to 128 lower-case "+
			"letters, digits and . _ @ + -, and start with a letter or digit")
	}
	return nil
}

// newSecret returns a random credential. It includes the name of the account or key that holds its
// hash, so that one read can check it.
func newSecret(name string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(name)) + "." + rand.Text()
}

// nameIn returns the name in a credential from newSecret, or "" if it is malformed.
func nameIn(secret string) string {
	encoded, _, _ := strings.Cut(secret, ".")
	name, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || !validName.Match(name) {
		return ""
	}
	return string(name)
}

// hashOf returns the stored form of a random credential. Such a credential cannot be guessed, so it
// needs neither a slow hash nor a constant-time comparison of the hashes.
func hashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}
