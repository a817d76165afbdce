package config

import (
	"net"
	"strings"
)

// HTTP configures the port for health checks, metrics and the admin API.
type HTTP struct {
	Addr           string // empty disables the port
	AdminTokenFile string
}

func (h *HTTP) keys() []Key {
	return []Key{{
		Name: "http_addr",
		Doc:  "`host:port` for health checks, metrics and the admin API; empty disables the port",
		value: &text{at: &h.Addr, def: "127.0.0.1:7401", plain: plainAddr,
			check: optional(checkAddr)},
	}, {
		Name: "admin_token_file",
		Doc: "`file` with the admin token (default <data_dir>/admin.token, generated on first " +
			"start)",
		Secret: true,
		value:  file(&h.AdminTokenFile),
	}}
}

// checkPorts returns an error for each pair of conflicting listen addresses.
func (c *Config) checkPorts() (wrong Mistakes) {
	all := []struct{ key, addr string }{
		{"client_addr", c.Clients.Addr},
		{"grpc_addr", c.Clients.GRPCAddr},
		{"http_addr", c.HTTP.Addr},
		{"peer_addr", c.Cluster.PeerAddr},
	}
	for i, one := range all {
		for _, other := range all[:i] {
			if !collide(one.addr, other.addr) {
				continue
			}
			name := c.origins[other.key].spell(other.key)
			wrong = append(wrong, c.mistake(one.key,
				" %s: %s %s has the same port: change one of them",
				shortened(one.addr), name, shortened(other.addr)))
		}
	}
	return wrong
}

// collide reports whether two listen addresses conflict. Empty and invalid addresses never do.
func collide(a, b string) bool {
	host, port, err := net.SplitHostPort(a)
	otherHost, otherPort, otherErr := net.SplitHostPort(b)
	if err != nil || otherErr != nil || port != otherPort || port == "0" {
		return false
	}
	return plainHost(host) == plainHost(otherHost) || isWildcard(host) || isWildcard(otherHost)
}

// plainHost maps localhost to 127.0.0.1.
func plainHost(host string) string {
	if strings.EqualFold(host, "localhost") {
		return "127.0.0.1"
	}
	return host
}
