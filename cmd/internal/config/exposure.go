package config

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// A Lookup resolves the name of a host.
type Lookup func(host string) ([]netip.Addr, error)

// Resolver returns a Lookup that uses the system resolver with ctx.
func Resolver(ctx context.Context) Lookup {
	return func(host string) ([]netip.Addr, error) {
		return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	}
}

// Exposure returns an error for each non-loopback address that is protected only by auto-generated
// secrets. That is unsafe because the operator has not chosen those secrets, backed them up or
// shared them with other nodes.
func (c *Config) Exposure(lookup Lookup) Mistakes {
	wrong := c.exposed("client_addr", c.Clients.Addr, lookup,
		"server_key_file", "token_keys_file")
	wrong = append(wrong, c.exposed("grpc_addr", c.Clients.GRPCAddr, lookup,
		"server_key_file", "token_keys_file")...)
	wrong = append(wrong, c.exposed("http_addr", c.HTTP.Addr, lookup, "admin_token_file")...)
	if c.Cluster.Clustered() {
		wrong = append(wrong, c.exposedToPeers(lookup)...)
	}
	return wrong
}

// CheckPeering checks that a cluster member has an address to advertise, and that its peer port is
// not exposed with an auto-generated secret. Call it for a node that learns from its data directory
// that it is in a cluster, because Load and Exposure make these checks only if bootstrap or join is
// set.
func (c *Config) CheckPeering(lookup Lookup) Mistakes {
	return append(c.Cluster.checkAdvertised(c), c.exposedToPeers(lookup)...)
}

func (c *Config) exposedToPeers(lookup Lookup) Mistakes {
	if c.Cluster.TLSCAFile != "" { // with required certificates, no cluster secret is generated
		return nil
	}
	return c.exposed("peer_addr", c.Cluster.PeerAddr, lookup, "cluster_secret_file")
}

// exposed returns an error if addr is not a loopback address and its port uses auto-generated
// secrets. The secrets argument lists the configuration keys for that port's secret files. A secret
// is auto-generated if its key is unset.
func (c *Config) exposed(key, addr string, lookup Lookup, secrets ...string) Mistakes {
	origin := c.Origin(key)
	var names []string
	for _, k := range c.Keys() {
		if slices.Contains(secrets, k.Name) && k.Text() == "" {
			names = append(names, origin.spell(k.Name))
		}
	}
	if len(names) == 0 || !BeyondLoopback(addr, lookup) {
		return nil
	}
	return Mistakes{origin.mistake(key,
		" %q is reachable from the network, so it cannot use auto-generated secrets: set %s "+
			"('throng keys DIR' creates them), or listen on 127.0.0.1",
		addr, strings.Join(names, " and "))}
}

// BeyondLoopback reports whether other machines may be able to reach addr. It returns false for an
// unresolvable name, on which listening would fail anyway.
func BeyondLoopback(addr string, lookup Lookup) bool {
	host, _, err := net.SplitHostPort(addr)
	switch {
	case err != nil || host == "localhost": // an empty addr disables the port
		return false
	case host == "":
		return true
	}
	remote := func(ip netip.Addr) bool { return !ip.Unmap().IsLoopback() }
	if ip, err := netip.ParseAddr(host); err == nil {
		return remote(ip)
	}
	ips, err := lookup(host)
	return err == nil && slices.ContainsFunc(ips, remote)
}
