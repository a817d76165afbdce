package netio

import (
	"io"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/internal/proxy"
	"github.com/thronggrid/throng/netio/wire"
)

// serveProxied starts a server that allows one connection per address and optionally trusts loopback proxies.
func serveProxied(t *testing.T, trusted bool) *serving {
	return serve(t, func(o *Options) {
		o.Limits = &Limits{ConnectionsPerIP: 1}
		if trusted {
			o.Limits.Proxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		}
	})
}

const upgradeFor = "GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"

// through connects and sends the given bytes in two writes, divided at offset split.
func (s *serving) through(first string, split int) *peer {
	p := s.dial()
	p.write([]byte(first[:split]))
	if split > 0 && split < len(first) {
		time.Sleep(time.Millisecond) // make it likely that the two parts arrive separately
	}
	p.write([]byte(first[split:]))
	return p
}

func helloFrame() string {
	h := aHello()
	return string(request(wire.KindHello, 0, 1, h.Append(nil)))
}

// answer reads until EOF and returns the data.
func (p *peer) answer() string {
	b, err := io.ReadAll(p)
	if err != nil {
		p.t.Fatal(err)
	}
	return string(b)
}

func says(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(text, w) {
			t.Errorf("%q does not name %s", text, w)
		}
	}
}

// A trusted proxy's connection counts towards the limit of the address in its PROXY header, even if the header arrives
// in parts.
func TestClientsBehindAProxy(t *testing.T) {
	s := serveProxied(t, true)
	const header = "PROXY TCP4 192.0.2.1 10.0.0.1 5000 7400\r\n"
	hello := helloFrame()
	for split := range len(header) {
		p := s.through(header, split)
		p.hello()
		p.works()
		says(t, s.through(header+hello, 0).goodbye(wire.Overloaded),
			"192.0.2.1", "connections_per_ip_max", "trusted_proxies")
		p.Close()
		s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	}
	for _, first := range []string{
		"", "", "PROXY UNKNOWN\r\n", "PROXY UNKNOWN\r\n", header,
		"\r\n\r\n\x00\r\nQUIT\n\x21\x11\x00\x0c\xc0\x00\x02\x02\x0a\x00\x00\x01\x13\x88\x1c\xe8",
		"\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00",
	} {
		p := s.through(first, 0)
		p.hello()
		defer p.Close()
	}
	s.through("PROXY TCP4 nobody\r\n", 0).goodbye(wire.BadFrame)
	if from := s.Stats().LastLimitedIP; from != "192.0.2.1" {
		t.Errorf("too many come from %s", from)
	}
}

// A proxied WebSocket counts towards the connection limit of the address that the trusted proxies report. Addresses
// that the client claims are ignored.
func TestForwardedFor(t *testing.T) {
	s := serveProxied(t, true)
	for i, forwarded := range []string{
		"X-Forwarded-For: 192.0.2.1\r\n",
		"X-Forwarded-For: 198.51.100.7, 192.0.2.1:5000, 127.0.0.9\r\n",
		"x-forwarded-for: 198.51.100.8\r\nX-Forwarded-For: 192.0.2.1\r\nX-Forwarded-For: 127.0.0.9\r\n",
	} {
		answer := s.through(upgradeFor+forwarded+"\r\n", 0)
		if i > 0 {
			says(t, answer.answer(), "HTTP/1.1 503 ", "192.0.2.1", "connections_per_ip_max")
			continue
		}
		head := make([]byte, 12)
		if _, err := io.ReadFull(answer, head); err != nil || string(head) != "HTTP/1.1 101" {
			t.Fatalf("%q, %v", head, err)
		}
	}
	says(t, s.through("PROXY TCP4 192.0.2.1 10.0.0.1 5000 7400\r\n"+upgradeFor+"\r\n", 0).answer(),
		"HTTP/1.1 503 ", "192.0.2.1")
	if v := s.Stats(); v.OverIPLimit != 3 || v.Rejected != 3 {
		t.Errorf("%+v", v)
	}
}

// An untrusted proxy is treated as an ordinary client. Its PROXY header is rejected, and its X-Forwarded-For header is
// ignored.
func TestUntrustedProxies(t *testing.T) {
	s := serveProxied(t, false)
	const header = "PROXY TCP4 192.0.2.1 10.0.0.1 5000 7400\r\n"
	hello := helloFrame()
	says(t, s.through(header+hello, len(header)).goodbye(wire.HelloExpected),
		"127.0.0.1", "trusted_proxies")
	s.alone()
	says(t, s.through(header+upgradeFor+"\r\n", 0).answer(), "HTTP/1.1 403 ", "trusted_proxies")
	s.alone()
	s.through(upgradeFor+"X-Forwarded-For: 192.0.2.1\r\n\r\n", 0)
	s.until("it is there", func() bool { return s.Stats().Connections == 1 })
	says(t, s.through(upgradeFor+"X-Forwarded-For: 192.0.2.2\r\n\r\n", 0).answer(),
		"HTTP/1.1 503 ", "127.0.0.1")
	// These connections are rejected before they send anything.
	for _, split := range []int{0, 5, len(header), len(header) + 2} {
		says(t, s.through(header+upgradeFor+"\r\n", split).answer(), "HTTP/1.1 503 ", "127.0.0.1")
	}
}

func (s *serving) alone() {
	s.until("all are gone", func() bool { return s.Stats().Connections == 0 })
}

// TestOtherProtocols: clients of unsupported protocols get an error that they can display.
func TestOtherProtocols(t *testing.T) {
	s := serve(t, nil)
	says(t, s.through("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 0).answer(),
		"HTTP/1.1 400 ", "TLS", "client_addr", "trusted_proxies")
	says(t, s.through("GET / HTTP/1.1\r\nHost: x\r\n\r\n", 0).answer(),
		"HTTP/1.1 426 ", "client_addr", "WebSocket", "http_addr")
}

// A version 2 header may be as long as its format allows.
func TestLongestProxyHeader(t *testing.T) {
	s := serveProxied(t, true)
	header := "\r\n\r\n\x00\r\nQUIT\n\x21\x11\xff\xff\xc0\x00\x02\x02\x0a\x00\x00\x01\x13\x88\x1c\xe8"
	header += strings.Repeat("\x00", proxy.HeaderBytesMax-len(header))
	s.through(header, 5000).hello()
	says(t, s.through(header+helloFrame(), 0).goodbye(wire.Overloaded), "192.0.2.2")
}

// logLines passes each record of a log to a channel.
type logLines chan string

func (l logLines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

func TestUnreadableProxyHeadersAreLogged(t *testing.T) {
	lines := make(logLines, 100)
	s := serve(t, func(o *Options) {
		o.Limits = &Limits{Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}}
		o.Logger = slog.New(slog.NewTextHandler(lines, &slog.HandlerOptions{Level: slog.LevelWarn}))
	})
	for sent, cause := range map[string]string{
		"PROXY TCP4 nobody\r\n": "nobody",
		upgradeFor + "X-Forwarded-For: 192.0.2.1, unknown\r\n\r\n": "unknown",
		upgradeFor + "X-Real-IP: 192.0.2.1\r\n\r\n":                "X-Real-Ip",
		upgradeFor + "Forwarded: for=192.0.2.1\r\n\r\n":            "header=Forwarded",
	} {
		if _, err := s.through(sent, 0).Read(make([]byte, 1)); err != nil || len(lines) == 0 {
			t.Fatalf("%q is not logged: %v", sent, err)
		}
		says(t, <-lines, "proxy=127.0.0.1", cause)
	}
}
