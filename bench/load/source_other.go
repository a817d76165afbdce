//go:build !linux

package load

import "net"

// CrowdDialer returns a dialer for one of very many connections to an address.
func CrowdDialer(string) *net.Dialer { return new(net.Dialer) }
