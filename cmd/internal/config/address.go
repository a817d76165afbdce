package config

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// url matches an address written as a URL, such as http://host:port. It does not match https or
// wss, which would wrongly suggest that the scheme enables TLS.
var url = regexp.MustCompile(`^(?:tcp|http|ws)://([^/]*)/?$`)

// numbers matches all-numeric hosts, which must be valid IPv4 addresses. The pattern excludes short
// forms such as 127.1, which are left to the resolver.
var numbers = regexp.MustCompile(`^[0-9]{2,}$|^[0-9]+(\.[0-9]+){3,}$`)

// plainAddr normalizes unambiguous forms, such as http://host:port and *:port, to host:port.
func plainAddr(addr string) string {
	if found := url.FindStringSubmatch(addr); found != nil {
		addr = found[1]
	}
	if port, ok := strings.CutPrefix(addr, "*:"); ok {
		return ":" + port
	}
	return addr
}

// LocalAddr validates a listen address and returns the address at which a local client can reach
// it.
func LocalAddr(text string) (string, error) {
	addr := plainAddr(spelling.Value(text))
	if err := checkAddr(addr); err != nil {
		return "", err
	}
	if host, port, _ := net.SplitHostPort(addr); isWildcard(host) {
		return net.JoinHostPort("127.0.0.1", port), nil
	}
	return addr, nil
}

// splitAddr is like net.SplitHostPort, with errors that explain common mistakes.
func splitAddr(addr string) (host, port string, err error) {
	host, port, err = net.SplitHostPort(addr)
	last := strings.LastIndexByte(addr, ':')
	switch {
	case err == nil && numbers.MatchString(host) && !isIP(host):
		return "", "", fmt.Errorf("want host:port, such as 127.0.0.1:7400: invalid host %s", host)
	case err == nil && !strings.ContainsAny(host, " \t\"'/*"):
		return host, port, nil
	case addr != "" && strings.Trim(addr, "0123456789") == "":
		return "", "", fmt.Errorf(
			"want host:port: 127.0.0.1:%s for this machine only, :%[1]s for every address", addr)
	case isIPv6(addr):
		return "", "", errors.New(
			"want host:port, with the IPv6 address in brackets: [::1]:7400")
	case last > 0 && isIPv6(addr[:last]):
		return "", "", fmt.Errorf("want brackets around an IPv6 address: [%s]%s",
			addr[:last], addr[last:])
	case last < 0 && addr != "":
		return "", "", errors.New("want host:port, such as 127.0.0.1:7400: the port is missing")
	}
	return "", "", errors.New("want host:port, such as 127.0.0.1:7400")
}

func isIP(text string) bool {
	_, err := netip.ParseAddr(text)
	return err == nil
}

func isIPv6(text string) bool {
	ip, err := netip.ParseAddr(strings.Trim(text, "[]"))
	return err == nil && ip.Is6()
}

// checkAddr validates a listen address.
func checkAddr(addr string) error {
	_, port, err := splitAddr(addr)
	if err != nil {
		return err
	}
	if _, err := net.LookupPort("tcp", port); err != nil || port == "" {
		return fmt.Errorf("invalid port %q: use 1 to 65535, or 0 for any", port)
	}
	return nil
}

// checkDialAddr validates an address to connect to, which needs a specific host and port.
func checkDialAddr(addr string) error {
	host, port, err := splitAddr(addr)
	switch {
	case err != nil:
		return err
	case isWildcard(host):
		return errors.New("want host:port with a host that other machines can reach")
	}
	if number, err := net.LookupPort("tcp", port); err != nil || number == 0 {
		return fmt.Errorf("invalid port %q: use 1 to 65535", port)
	}
	return checkDialHost(host)
}

// optional wraps check so that it also accepts the empty string.
func optional(check func(string) error) func(string) error {
	return func(text string) error {
		if text == "" {
			return nil
		}
		return check(text)
	}
}

// isWildcard reports whether host means all interfaces.
func isWildcard(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "" || err == nil && ip.IsUnspecified()
}
