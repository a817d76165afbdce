package conns

import (
	"net"
	"net/netip"
	"testing"

	"github.com/thronggrid/throng/netio/internal/proxy"
)

func peerOf(ip string) net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(ip)) }

// Two peers share a network if they have the same IPv4 address or the same IPv6 /64 prefix.
func TestNetworks(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"192.0.2.1:1", "192.0.2.1:2", true},
		{"192.0.2.1:1", "192.0.2.2:1", false},
		{"192.0.2.1:1", "[::ffff:192.0.2.1]:1", true},
		{"[2001:db8::1]:1", "[2001:db8::ffff:ffff:1:2]:9", true},
		{"[2001:db8::1]:1", "[2001:db8:0:1::1]:1", false},
		{"[::1]:1", "127.0.0.1:1", false},
		{"[::1]:1", "0.0.0.0:1", false},
	} {
		a, _ := networkOf(peerOf(c.a))
		b, _ := networkOf(peerOf(c.b))
		if (a == b) != c.same {
			t.Errorf("%s is %x, %s is %x", c.a, a, c.b, b)
		}
	}
	if n, a := networkOf(&net.UnixAddr{}); n != 0 || a.IsValid() {
		t.Error("a peer without IP address has one")
	}
}

// The address table keeps entries only for networks that have open connections.
func TestAddressesAreCounted(t *testing.T) {
	var all addresses
	a, _ := networkOf(peerOf("192.0.2.1:1"))
	b, _ := networkOf(peerOf("192.0.2.2:1"))
	if all.add(a) != 1 || all.add(b) != 1 || all.add(a) != 2 {
		t.Fatal("counted wrong")
	}
	all.remove(a)
	all.remove(b)
	if _, kept := all[b.stripe()].counts[b]; kept || all.add(a) != 2 {
		t.Fatalf("left: %v and %v", all[a.stripe()].counts, all[b.stripe()].counts)
	}
}

func TestExempt(t *testing.T) {
	l := Limits{PerNetwork: 2, Exempt: proxy.Networks{
		netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128"),
	}}
	for _, c := range []struct {
		peer  string
		count int64
		want  bool
	}{
		{"192.0.2.1:1", 2, false}, {"192.0.2.1:1", 3, true},
		{"127.0.0.1:1", 1000, false}, {"127.9.9.9:1", 1000, false}, {"[::1]:1", 1000, false},
		{"[::2]:1", 3, true}, {"[::ffff:127.0.0.1]:1", 3, false},
	} {
		_, addr := networkOf(peerOf(c.peer))
		if got := l.tooMany(c.count, addr); got != c.want {
			t.Errorf("connection %d of %s: too many is %v", c.count, c.peer, got)
		}
	}
	l.PerNetwork = 0
	if l.tooMany(1<<40, netip.MustParseAddr("192.0.2.1")) {
		t.Error("without a limit there are too many")
	}
}

func TestFormatAddr(t *testing.T) {
	for _, ip := range []net.IP{nil, {127, 0, 0, 1}, net.IPv4(127, 0, 0, 1), net.IPv6loopback} {
		if a := (&net.TCPAddr{IP: ip, Port: 7350}); formatAddr(a) != a.String() {
			t.Errorf("got %s, want %s", formatAddr(a), a)
		}
	}
}
