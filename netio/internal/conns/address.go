package conns

import (
	"encoding/binary"
	"net"
	"net/netip"
	"sync"
)

// addresses counts open connections per network. It is locked only when a connection opens or
// closes, and has at most one entry per connection.
type addresses [networkStripes]struct {
	sync.Mutex
	counts map[network]int64
}

// networkStripes is how many locks a table of networks has.
const networkStripes = 64

// network is the key for per-address limits. For IPv6 it is the /64 prefix, because one client
// controls a whole /64. An IPv4 address is mapped into the reserved IPv6 prefix 0:ffff::/32.
type network uint64

// networkOf returns the network of a peer, and its address.
func networkOf(peer net.Addr) (network, netip.Addr) {
	tcp, ok := peer.(*net.TCPAddr)
	if !ok {
		return 0, netip.Addr{}
	}
	a := tcp.AddrPort().Addr().Unmap()
	if a.Is4() {
		b := a.As4()
		return 0xffff<<32 | network(binary.BigEndian.Uint32(b[:])), a
	}
	b := a.As16()
	return network(binary.BigEndian.Uint64(b[:])), a
}

// stripe returns the index of the lock that guards n in a table of networks.
func (n network) stripe() int { return int((n ^ n>>16 ^ n>>32) % networkStripes) }

// String formats n as an IPv4 address or an IPv6 prefix.
func (n network) String() string {
	var b [16]byte
	if n>>32 == 0xffff {
		binary.BigEndian.PutUint32(b[:], uint32(n))
		return netip.AddrFrom4([4]byte(b[:4])).String()
	}
	binary.BigEndian.PutUint64(b[:], uint64(n))
	return netip.PrefixFrom(netip.AddrFrom16(b), 64).String()
}

// add increments and returns the network's connection count.
func (all *addresses) add(n network) int64 {
	t := &all[n.stripe()]
	t.Lock()
	defer t.Unlock()
	if t.counts == nil {
		t.counts = make(map[network]int64)
	}
	t.counts[n]++
	return t.counts[n]
}

// remove decrements the network's connection count.
func (all *addresses) remove(n network) {
	t := &all[n.stripe()]
	t.Lock()
	defer t.Unlock()
	t.counts[n]--
	if t.counts[n] <= 0 {
		delete(t.counts, n)
	}
}

// tooMany reports whether count exceeds the connection limit for the peer's network.
func (m *Limits) tooMany(count int64, peer netip.Addr) bool {
	return count > m.PerNetwork && m.applyTo(peer)
}

// applyTo reports whether per-address limits apply to the peer. A proxy is exempt, because its
// client's address is not known yet.
func (m *Limits) applyTo(peer netip.Addr) bool {
	return m.PerNetwork > 0 && !m.Exempt.Has(peer) && !m.Proxies.Has(peer)
}

// formatAddr equals a.String, with one allocation instead of three.
func formatAddr(a net.Addr) string {
	if tcp, is := a.(*net.TCPAddr); is && tcp.Zone == "" {
		if ip, ok := netip.AddrFromSlice(tcp.IP); ok {
			return netip.AddrPortFrom(ip.Unmap(), uint16(tcp.Port)).String()
		}
	}
	return a.String()
}
