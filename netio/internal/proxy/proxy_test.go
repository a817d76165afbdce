package proxy

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/pires/go-proxyproto"
)

func v2(command proxyproto.ProtocolVersionAndCommand, from string, tlvs ...proxyproto.TLV) []byte {
	h := proxyproto.Header{Version: 2, Command: command, TransportProtocol: proxyproto.UNSPEC}
	if from != "" {
		h.SourceAddr = &net.TCPAddr{IP: net.ParseIP(from), Port: 1}
		h.DestinationAddr = h.SourceAddr
		h.TransportProtocol = proxyproto.TCPv6
		if strings.Contains(from, ".") {
			h.TransportProtocol = proxyproto.TCPv4
		}
	}
	if err := h.SetTLVs(tlvs); err != nil {
		panic(err)
	}
	b, err := h.Format()
	if err != nil {
		panic(err)
	}
	return b
}

var headers = []struct {
	header, client string // client is empty if the header has no address
}{
	{"PROXY TCP4 192.0.2.1 10.0.0.1 5000 7400\r\n", "192.0.2.1"},
	{"PROXY TCP6 2001:db8::1 2001:db8::2 5000 7400\r\n", "2001:db8::1"},
	{"PROXY TCP6 ::ffff:192.0.2.1 ::1 5000 7400\r\n", "192.0.2.1"},
	{"PROXY TCP6 2001:db8::1 127.0.0.1 5000 7400\r\n", "2001:db8::1"}, // nginx behind a load balancer
	{"PROXY TCP4 2001:db8::1 127.0.0.1 5000 7400\r\n", "2001:db8::1"},
	{"PROXY TCP4 192.0.2.1 ::1 5000 7400\r\n", "192.0.2.1"},
	{"PROXY TCP6 192.0.2.1 ::1 0 7400\r\n", "192.0.2.1"},
	{"PROXY UNKNOWN\r\n", ""},
	{"PROXY UNKNOWN 2001:db8::1 2001:db8::2 5000 7400\r\n", ""},
	{string(v2(proxyproto.PROXY, "192.0.2.1")), "192.0.2.1"},
	{string(v2(proxyproto.PROXY, "2001:db8::1")), "2001:db8::1"},
	{string(v2(proxyproto.PROXY, "192.0.2.1", proxyproto.TLV{Type: 0xea, Value: make([]byte, 300)})),
		"192.0.2.1"},
	{string(v2(proxyproto.PROXY, "")), ""},
	{string(v2(proxyproto.LOCAL, "")), ""},
	{string(v2(proxyproto.LOCAL, "192.0.2.1")), ""},
	{string(v2(proxyproto.LOCAL, "", proxyproto.TLV{Type: 4, Value: []byte("padding")})), ""},
}

// TestHeader parses each PROXY header with data following it. It also checks that a truncated header is reported as
// incomplete.
func TestHeader(t *testing.T) {
	for _, c := range headers {
		b := []byte(c.header + "GET / HTTP/1.1\r\n")
		for n := SniffBytes; n < len(c.header); n++ {
			if _, size, err := Header(b[:n]); err != nil || size <= n || size > len(c.header) {
				t.Fatalf("%d bytes of %q: size %d, %v", n, c.header, size, err)
			}
		}
		client, size, err := Header(b)
		want, _ := netip.ParseAddr(c.client)
		if !IsHeader(b) || err != nil || size != len(c.header) || client != want {
			t.Errorf("%q: %v, size %d, %v", c.header, client, size, err)
		}
	}
	for _, bad := range []string{
		"PROXY TCP4 192.0.2.1\r\n", "PROXY TCP4 ::x ::1 1 1\r\n", "PROXY TCP4 192.0.2.1 10.0.0.1 1 1\n",
		"PROXY " + strings.Repeat("x", 101), "PROXIES\r\n", "\r\n\r\nGET / HTTP",
		string(proxyproto.SIGV2) + "\x31\x11\x00\x00", string(proxyproto.SIGV2) + "\x21\x11\x00\x01x",
	} {
		if client, size, err := Header([]byte(bad)); err == nil {
			t.Errorf("%q is the header of %v, of size %d", bad, client, size)
		}
	}
}

func FuzzHeader(f *testing.F) {
	for _, c := range headers {
		f.Add([]byte(c.header))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if !IsHeader(b) {
			return
		}
		client, size, err := Header(b)
		switch {
		case err != nil && (size != 0 || client.IsValid()):
			t.Fatalf("%v, size %d, %v", client, size, err)
		case err == nil && (size <= SniffBytes || size > HeaderBytesMax):
			t.Fatalf("size %d", size)
		case err == nil && size <= len(b):
			if again, _, err := Header(b[:size]); err != nil || again != client {
				t.Fatalf("%v alone, else %v, %v", again, client, err)
			}
		}
	})
}

var trusted = Networks{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("2001:db8:1::/48")}

func TestForwardedFor(t *testing.T) {
	for forwarded, want := range map[string]string{
		"192.0.2.1":           "192.0.2.1",
		"192.0.2.1, 10.0.0.2": "192.0.2.1",
		// The first address comes from the client and is ignored.
		"198.51.100.9, 192.0.2.1,10.0.0.2,10.1.1.1": "192.0.2.1",
		"192.0.2.1:5000, [2001:db8:1::7]:443":       "192.0.2.1",
		"2001:db8::1, 10.0.0.2":                     "2001:db8::1",
		"[2001:db8::1]":                             "2001:db8::1",
		"[2001:db8::1]:5000":                        "2001:db8::1",
		"::ffff:192.0.2.1":                          "192.0.2.1",
		"10.0.0.3, 10.0.0.2":                        "10.0.0.3", // The client itself is in a trusted network.
		"unknown, 10.0.0.2":                         "10.0.0.2",
		"192.0.2.1, unknown":                        "",
		"":                                          "",
		" , ":                                       "",
	} {
		addr, _ := netip.ParseAddr(want)
		if got, _ := trusted.nearest(forwarded); got != addr {
			t.Errorf("%q: %v, want %v", forwarded, got, addr)
		}
	}
}

// FuzzForwardedFor checks that the address appended by a trusted proxy is used, whatever the client put in the header.
func FuzzForwardedFor(f *testing.F) {
	f.Add("10.0.0.3, unknown")
	f.Add("[::1]:9,,")
	f.Fuzz(func(t *testing.T, said string) {
		want := netip.MustParseAddr("192.0.2.1")
		if got, _ := trusted.nearest(said + ", 192.0.2.1, 10.0.0.2"); got != want {
			t.Fatalf("%q: %v", said, got)
		}
		_, _ = trusted.nearest(said)
	})
}
