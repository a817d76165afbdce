package config

import (
	"errors"
	"fmt"
	"net/netip"
	neturl "net/url"
	"regexp"
	"strconv"
	"strings"
)

// hostName matches a DNS name, possibly with underscores, other scripts or a final dot.
var hostName = regexp.MustCompile(`^([\pL\pM\pN_-]{1,63}\.)*[\pL\pM\pN_-]{1,63}\.?$`)

// checkURLs reports the URLs to which nobody can connect, although their form is right. Package
// net/url accepts any number as a port, and nearly any text as a host.
func (c *Config) checkURLs() (wrong Mistakes) {
	for _, k := range c.Keys() {
		switch k.Name {
		case "public_url", "console_url", "events_url", "smtp_url", "oidc_issuer",
			"provider_mock_url", "iap_huawei_order_url":
			if err := optional(checkAuthority)(k.Text()); err != nil {
				wrong = append(wrong, c.mistake(k.Name, ": %v", err))
			}
		}
	}
	return wrong
}

// checkAuthority validates the host and the optional port of a URL.
func checkAuthority(text string) error {
	u, err := neturl.Parse(text)
	if err != nil {
		return errors.New("want a valid URL") // the parser's error could show a password
	}
	if strings.Count(u.Host, ":") > 1 && !strings.HasPrefix(u.Host, "[") {
		return errors.New("want brackets around an IPv6 address, as in [2001:db8::1]:7400")
	}
	if u.Port() != "" || strings.HasSuffix(u.Host, ":") {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || port == 0 {
			return fmt.Errorf("invalid port %q: use 1 to 65535", u.Port())
		}
	}
	return checkDialHost(u.Hostname())
}

// checkDialHost validates a host to connect to.
func checkDialHost(host string) error {
	if ip, err := netip.ParseAddr(host); err == nil {
		ip = ip.Unmap().WithZone("")
		isBroadcast := ip == netip.AddrFrom4([4]byte{255, 255, 255, 255})
		if ip.IsUnspecified() || ip.IsMulticast() || isBroadcast {
			return fmt.Errorf("want a host that can be connected to, which %s is not", host)
		}
		return nil
	}
	// Resolvers read 0 and 0.0 as 0.0.0.0.
	isZero := strings.Trim(host, "0.") == ""
	if isZero || numbers.MatchString(host) || !hostName.MatchString(host) {
		return fmt.Errorf("invalid host %q", shortened(host))
	}
	return nil
}
