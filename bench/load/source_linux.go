package load

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"syscall"

	"golang.org/x/sys/unix"
)

// CrowdDialer returns a dialer for one of very many connections to addr. For a loopback address, it
// picks one of several source addresses. Linux has about 28,000 ports per source and destination,
// and searches for a free one very slowly once half of them are taken.
func CrowdDialer(addr string) *net.Dialer {
	if at, _ := netip.ParseAddrPort(addr); !at.Addr().Is4() || !at.Addr().IsLoopback() {
		return new(net.Dialer)
	}
	return &net.Dialer{
		LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1+rand.N[byte](250))},
		Control: func(_, _ string, c syscall.RawConn) error {
			return c.Control(func(fd uintptr) {
				// Delay the choice of source port until connect, so that one port can be used for
				// several destinations. This is only an optimization, so errors are ignored.
				_ = unix.SetsockoptInt(int(fd), unix.SOL_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1)
			})
		},
	}
}
