package netio

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/requests"
)

// The maximum values of Rate.PerSecond and Rate.Burst.
const (
	PerSecondMax = 1_000_000
	BurstMax     = 1_000_000
)

// defaultConnectionsPerIP allows 8,192 players behind a carrier's shared address, each with a
// socket and an HTTP connection.
const defaultConnectionsPerIP = 16384

// Limits holds the limits that can change at run time. Start from DefaultLimits.
type Limits struct {
	// ConnectionsPerIP limits the open connections per IPv4 address or IPv6 /64 network. Zero means
	// no limit. The default value is lowered to half of the connection limit, if that is less.
	ConnectionsPerIP int
	// Exempt lists networks to which ConnectionsPerIP does not apply, such as a proxy's.
	Exempt []netip.Prefix
	// Proxies lists the networks of trusted proxies. A trusted proxy may supply the client's
	// address in a PROXY protocol header or in X-Forwarded-For.
	Proxies []netip.Prefix

	// Session is the rate limit for each connection's requests, and also for each IP address's HTTP
	// logins. User is the rate limit that all of a user's connections share. Backends are exempt
	// from both.
	Session, User Rate

	// SummaryAbove is the number of visible members above which a room's Nakama clients are no
	// longer sent every join and leave. Zero means never.
	SummaryAbove int

	// SlowRequest is the latency threshold for logging a request as slow. Zero disables the log.
	SlowRequest time.Duration
}

// Rate is a rate limit.
type Rate struct {
	PerSecond int // sustained rate, up to PerSecondMax; 0 for no limit
	Burst     int // burst size, 1 to BurstMax
}

// DefaultLimits returns limits that stop abuse but are far above normal play.
func DefaultLimits() Limits {
	return Limits{
		ConnectionsPerIP: defaultConnectionsPerIP,
		Exempt: []netip.Prefix{
			netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128"),
		},
		Session: Rate{PerSecond: 1000, Burst: 2000},
		User:    Rate{PerSecond: 2000, Burst: 4000},

		SummaryAbove: 1000,
		SlowRequest:  500 * time.Millisecond,
	}
}

// Validate returns an error if the limits are invalid.
func (m *Limits) Validate() error {
	if n := m.ConnectionsPerIP; n < 0 {
		return fmt.Errorf("%d connections per address: want 1 or more, or 0 for any number", n)
	}
	if m.SlowRequest < 0 {
		return fmt.Errorf("invalid slow request threshold %v: want more than 0, or 0 to disable",
			m.SlowRequest)
	}
	for _, p := range slices.Concat(m.Exempt, m.Proxies) {
		if !p.IsValid() {
			return fmt.Errorf("invalid network: want a prefix such as 10.0.0.0/8")
		}
	}
	for _, r := range []struct {
		of string
		Rate
	}{{"session", m.Session}, {"user", m.User}} {
		if n := r.PerSecond; n < 0 || n > PerSecondMax {
			return fmt.Errorf("%d requests per second of a %s: want 1 to %d, or 0 for any number",
				n, r.of, PerSecondMax)
		}
		if n := r.Burst; r.PerSecond > 0 && (n < 1 || n > BurstMax) {
			return fmt.Errorf("a burst of %d requests of a %s: want 1 to %d", n, r.of, BurstMax)
		}
	}
	return nil
}

// SetLimits replaces the limits. They apply to new connections and new requests. It may be called
// from any goroutine.
func (s *Server) SetLimits(m Limits) error {
	if err := m.Validate(); err != nil {
		return fmt.Errorf("invalid listener limits: %w", err)
	}
	s.storeLimits(&m)
	return nil
}

func (s *Server) storeLimits(m *Limits) {
	r := requests.Rates{
		Session: m.Session.limit("session_requests_per_second"),
		User:    m.User.limit("user_requests_per_second"),
	}
	s.requests.SetRates(&r)
	s.fan.SummariseAbove(m.SummaryAbove)
	s.calls.Telemetry.SetSlow(m.SlowRequest)
	c := &conns.Limits{PerNetwork: int64(m.ConnectionsPerIP), Exempt: m.Exempt, Proxies: m.Proxies}
	if c.PerNetwork == defaultConnectionsPerIP { // one address must not fill a small node
		c.PerNetwork = min(c.PerNetwork, int64(s.connections+1)/2)
	}
	s.conns.SetLimits(c)
	s.calls.SetRates(call.Rates{User: r.User, Logins: r.Session,
		Exempt: func(a netip.Addr) bool { return c.Exempt.Has(a) || c.Proxies.Has(a) }})
}

// limit converts r to a rate.Limit. The key is the name of the setting, for error messages.
func (r Rate) limit(key string) rate.Limit {
	if r.PerSecond == 0 {
		return rate.Limit{}
	}
	return rate.Every(time.Second/time.Duration(r.PerSecond), r.Burst, key)
}
