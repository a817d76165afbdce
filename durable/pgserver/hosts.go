package pgserver

import (
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
)

// Hosts returns the distinct hosts of a parsed URL, each as host:port or as the path of a socket.
func Hosts(c *pgconn.Config) (hosts []string) {
	for _, target := range targets(c) {
		if host := hostOf(target); !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// KeepHosts limits one connection's copy of the configuration to the given hosts. It changes
// nothing if the URL has none of them.
func KeepHosts(c *pgconn.Config, hosts ...string) {
	kept := slices.DeleteFunc(targets(c), func(target *pgconn.FallbackConfig) bool {
		return !slices.Contains(hosts, hostOf(target))
	})
	if len(kept) == 0 {
		return
	}
	c.Host = kept[0].Host
	c.Port = kept[0].Port
	c.TLSConfig = kept[0].TLSConfig
	c.Fallbacks = kept[1:]
}

// targets lists pgx's connection attempts. A host appears twice if TLS is optional.
func targets(c *pgconn.Config) []*pgconn.FallbackConfig {
	first := &pgconn.FallbackConfig{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}
	return append([]*pgconn.FallbackConfig{first}, c.Fallbacks...)
}

func hostOf(target *pgconn.FallbackConfig) string {
	_, address := pgconn.NetworkAddress(target.Host, target.Port)
	return address
}
