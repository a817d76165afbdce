package config

import (
	"fmt"
	"net/netip"

	"github.com/thronggrid/throng/netio"
)

// noNetwork is the configuration value that means an empty list of networks.
const noNetwork = "none"

// clientKeys returns the keys for per-connection, per-user and per-address limits.
func (l *Limits) clientKeys() []Key {
	d := netio.DefaultLimits()
	return []Key{{
		Name: "connections_per_ip_max",
		Doc: "maximum `number` of connections per IPv4 address or IPv6 /64 network; if players " +
			"connect through a proxy, list it in trusted_proxies; the default value is lowered " +
			"to half of connections_max if that is less",
		Reloadable: true,
		value: whole(&l.ConnectionsPerIPMax, d.ConnectionsPerIP, 1, 1<<20,
			"no limit"),
	}, {
		Name: "connections_per_ip_exempt",
		Doc: "`networks` exempt from connections_per_ip_max, such as 10.1.0.0/16, or none " +
			"(default 127.0.0.0/8 and ::1/128)",
		Reloadable: true,
		value: &list{at: &l.ConnectionsPerIPExempt,
			plain: plainNetwork, check: checkNetwork},
	}, {
		Name: "trusted_proxies",
		Doc: "`addresses` or networks of proxies and load balancers whose PROXY and " +
			"X-Forwarded-For headers are trusted, such as 10.1.0.5 or 10.1.0.0/16",
		Reloadable: true,
		value: &list{at: &l.TrustedProxies,
			plain: plainNetwork, check: checkNetwork},
	}, {
		Name: "session_requests_per_second",
		Doc: "sustained `number` of requests per second per connection, and of HTTP logins per " +
			"address; your backend is exempt",
		Reloadable: true,
		value: whole(&l.SessionRequestsRate, d.Session.PerSecond, 1, netio.PerSecondMax,
			"no limit"),
	}, {
		Name:       "session_requests_burst",
		Doc:        "`number` of requests that one connection may send in a burst",
		Reloadable: true,
		value:      whole(&l.SessionRequestsBurst, d.Session.Burst, 1, netio.BurstMax, ""),
	}, {
		Name: "user_requests_per_second",
		Doc: "sustained `number` of requests per second per user, across all connections " +
			"and HTTP",
		Reloadable: true,
		value: whole(&l.UserRequestsRate, d.User.PerSecond, 1, netio.PerSecondMax,
			"no limit"),
	}, {
		Name:       "user_requests_burst",
		Doc:        "`number` of requests that one user may send in a burst",
		Reloadable: true,
		value:      whole(&l.UserRequestsBurst, d.User.Burst, 1, netio.BurstMax, ""),
	}, {
		Name: "presence_summary_above",
		Doc: "`number` of visible members above which Nakama's sockets get only some of a " +
			"room's joins and leaves",
		Reloadable: true,
		value:      whole(&l.PresenceSummaryAbove, d.SummaryAbove, 1, 1_000_000, "never"),
	}}
}

// Edge returns the client limits that can be changed on a running server.
func (c *Config) Edge() netio.Limits {
	l, m := &c.Limits, netio.DefaultLimits()
	m.SlowRequest = c.Logs.SlowRequest
	m.SummaryAbove = l.PresenceSummaryAbove
	m.ConnectionsPerIP = l.ConnectionsPerIPMax
	m.Session = netio.Rate{PerSecond: l.SessionRequestsRate, Burst: l.SessionRequestsBurst}
	m.User = netio.Rate{PerSecond: l.UserRequestsRate, Burst: l.UserRequestsBurst}
	if len(l.ConnectionsPerIPExempt) > 0 {
		m.Exempt = networks(l.ConnectionsPerIPExempt)
	}
	m.Proxies = networks(l.TrustedProxies)
	return m
}

// networks parses an already validated list of networks.
func networks(list []string) (out []netip.Prefix) {
	for _, text := range list {
		if p, err := parseNetwork(text); err == nil { // fails only for the placeholder "none"
			out = append(out, p)
		}
	}
	return out
}

// parseNetwork parses a CIDR prefix or a single address. IPv4-mapped addresses such as
// ::ffff:10.1.0.5, which appear in some logs, are converted to IPv4.
func parseNetwork(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(text)
	if a, addrErr := netip.ParseAddr(text); addrErr == nil {
		a = a.WithZone("")
		p, err = netip.PrefixFrom(a, a.BitLen()), nil
	}
	if within := p.Bits() - 96; p.Addr().Is4In6() && within >= 0 {
		p = netip.PrefixFrom(p.Addr().Unmap(), within)
	}
	return p, err
}

// plainNetwork normalizes a network or address to CIDR notation.
func plainNetwork(network string) string {
	if p, err := parseNetwork(network); err == nil {
		return p.String()
	}
	return network
}

func checkNetwork(network string) error {
	if network == noNetwork {
		return nil
	}
	if _, err := parseNetwork(network); err != nil {
		return fmt.Errorf("want addresses or networks, such as 10.1.0.5, 10.1.0.0/16 or "+
			"2001:db8::/32, or %s", noNetwork)
	}
	return nil
}
