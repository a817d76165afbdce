package web

import (
	"net/netip"
	"slices"
)

// reserved lists non-public ranges that package netip does not recognize. Some tunnel to other
// addresses or reach cloud metadata services.
var reserved = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),
	netip.MustParsePrefix("100.64.0.0/10"),    // carrier-grade NAT and Alibaba Cloud metadata
	netip.MustParsePrefix("168.63.129.16/32"), // Azure's platform services
	netip.MustParsePrefix("192.0.0.0/24"),     // includes Oracle Cloud's metadata service
	netip.MustParsePrefix("192.0.2.0/24"),     // reserved for documentation examples
	netip.MustParsePrefix("198.18.0.0/15"),    // reserved for network benchmarks
	netip.MustParsePrefix("198.51.100.0/24"),
	netip.MustParsePrefix("203.0.113.0/24"),
	netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("2001::/23"), // Teredo, which embeds an IPv4 address
	netip.MustParsePrefix("2002::/16"), // 6to4, which embeds an IPv4 address
	netip.MustParsePrefix("2001:db8::/32"),
}

// worldwide is the IPv6 global unicast range.
var worldwide = netip.MustParsePrefix("2000::/3")

// isPublic reports whether an address is on the public internet.
func isPublic(ip netip.Addr) bool {
	if !ip.IsGlobalUnicast() || ip.IsPrivate() || ip.Is6() && !worldwide.Contains(ip) {
		return false
	}
	return !slices.ContainsFunc(reserved, func(p netip.Prefix) bool { return p.Contains(ip) })
}
