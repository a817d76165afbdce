package proxy

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Networks is a list of IP prefixes, such as the trusted proxies.
type Networks []netip.Prefix

// Has reports whether any of the networks contains a.
func (n Networks) Has(a netip.Addr) bool {
	return slices.ContainsFunc(n, func(p netip.Prefix) bool { return p.Contains(a) })
}

// Forwarding holds the headers of an HTTP request that name its client.
type Forwarding struct {
	For   string // the comma-joined X-Forwarded-For headers
	Other string // the name of a header for which IsAlternative is true, or ""
}

// alternatives are the headers that some proxies send instead of X-Forwarded-For. They cannot be
// used, because a proxy that does not know one passes on what the client has put there.
var alternatives = [...]string{"Forwarded", "X-Real-Ip", "Cf-Connecting-Ip", "True-Client-Ip"}

// IsAlternative reports whether a canonical header name is an unsupported way to name the client.
func IsAlternative(name string) bool { return slices.Contains(alternatives[:], name) }

// ForwardingOf collects the headers of a request.
func ForwardingOf(h http.Header) Forwarding {
	f := Forwarding{For: strings.Join(h["X-Forwarded-For"], ",")}
	for _, name := range alternatives {
		if h[name] != nil {
			f.Other = name
		}
	}
	return f
}

// Client returns the client for which one of these proxies has sent a request, or the zero Addr.
// It logs headers that it cannot use, because their clients then share the proxy's limits.
func (n Networks) Client(proxy netip.Addr, f Forwarding, log *slog.Logger) netip.Addr {
	if f.For == "" {
		if f.Other != "" {
			log.Warn("a trusted proxy names its client in an unsupported header: make it send "+
				"X-Forwarded-For", "proxy", proxy, "header", f.Other)
		}
		return netip.Addr{}
	}
	client, err := n.nearest(f.For)
	if err != nil {
		log.Warn("a trusted proxy's X-Forwarded-For cannot be read", "proxy", proxy, "error", err)
	}
	return client
}

// nearest reads X-Forwarded-For backwards to the first untrusted address, since each proxy appends
// its peer. At an invalid entry, it returns an error and the address to the right of it, if any.
func (n Networks) nearest(forwarded string) (client netip.Addr, _ error) {
	for i := len(forwarded); i >= 0; {
		forwarded = forwarded[:i]
		i = strings.LastIndexByte(forwarded, ',')
		entry := strings.TrimSpace(forwarded[i+1:])
		a, ok := parse(entry)
		if !ok {
			return client, fmt.Errorf("%.64q is not an IP address", entry)
		}
		client = a
		if !n.Has(a) {
			break
		}
	}
	return client, nil
}

// parse parses an address with an optional port and optional IPv6 brackets.
func parse(s string) (netip.Addr, bool) {
	a, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(s, "["), "]"))
	if err != nil {
		var p netip.AddrPort
		p, err = netip.ParseAddrPort(s)
		a = p.Addr()
	}
	return a.Unmap().WithZone(""), err == nil
}
