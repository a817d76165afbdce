package netio

import (
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/internal/conns"
)

// behindProxy enables per-address limits and trusts loopback as a proxy, so that a test can choose each client's
// address with proxyLine.
func behindProxy(o *Options) {
	o.ConnectionsMax = 0
	o.Limits = &Limits{ConnectionsPerIP: 10_000, Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}}
}

// proxyLine returns a PROXY header for the client 192.0.2.host.
func proxyLine(host string) string { return "PROXY TCP4 192.0.2." + host + " 127.0.0.1 1 2\r\n" }

func TestHTTPRequestQuota(t *testing.T) {
	const share = conns.HTTPRequestsMax / 8
	s := serveHTTP(t, false, behindProxy)
	slow := getRequest("/v2/rpc/slow")
	for range share {
		s.send(proxyLine("1") + slow)
	}
	s.until("the handlers run", func() bool { return s.Stats().HTTPRequests == share })
	c := s.send(proxyLine("1") + slow)
	if r := s.expect(c, 503); r.Header.Get("Retry-After") == "" ||
		r.Header.Get("Access-Control-Expose-Headers") != "Retry-After" {
		t.Errorf("the refusal has the headers %v", r.Header)
	}
	io.WriteString(c, getRequest("/healthcheck")+slow+getRequest("/v2/rpc/fast"))
	s.expect(c, 200, 503, 200)
	other := s.send(proxyLine("2") + slow)
	s.until("another address is admitted", func() bool { return s.Stats().HTTPRequests == share+1 })
	s.release()
	s.expect(other, 200)
	s.until("the quota is free", func() bool { return s.Stats().HTTPRequests == 0 })
}

func TestHTTPInputQuota(t *testing.T) {
	s := serveHTTP(t, false, behindProxy)
	partial := "POST /v2/ HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n" + strings.Repeat("x", 999_999)
	for range 40 {
		s.send(proxyLine("1") + partial)
	}
	s.until("requests are refused", func() bool { return s.metric("throng_http_requests_shed_total") > 0 })
	if n := s.Stats().HTTPBytes; n > conns.HTTPInputBytesMax/4+2*len(partial) {
		t.Errorf("one address holds %d bytes", n)
	}
	s.expect(s.send(proxyLine("1")+getRequest("/v2/")), 200)
	s.expect(s.send(proxyLine("2")+partial+"x"), 200)
}

func TestHTTPOutputQuota(t *testing.T) {
	s := serveHTTP(t, false, behindProxy)
	large := getRequest("/v2/large")
	var unread net.Conn
	for held := 0; held < conns.HTTPOutputBytesMax/4; held += largeBytes {
		unread = s.send(proxyLine("1") + large)
		s.until("the response waits", func() bool { return s.Stats().HTTPBytes >= held+largeBytes })
	}
	s.expect(s.send(proxyLine("1")+large+getRequest("/v2/")), 429, 200)
	for route, status := range map[string]int{"POST /v2/storage": 429, "PUT /v2/storage": 409, "GET /v2/rpc/buy": 409} {
		r := s.expect(s.send(proxyLine("1")+route+"?large HTTP/1.1\r\nHost: a\r\n\r\n"), status)
		if retry := r.Header.Get("Retry-After"); (retry != "") != (status == 429) {
			t.Errorf("%s: Retry-After is %q, but only reads may be repeated", route, retry)
		}
	}
	s.expect(s.send(proxyLine("2")+large), 200)
	s.expect(unread, 200)
	s.expect(s.send(proxyLine("1")+large), 200)
}

// TestDefaultAddressLimit checks that one address can open thousands of connections, but cannot fill a node.
func TestDefaultAddressLimit(t *testing.T) {
	const half = 4200
	s := serveHTTP(t, false, func(o *Options) {
		o.ConnectionsMax, o.Limits = 2*half, new(DefaultLimits())
		o.Limits.Exempt = nil
	})
	var all []net.Conn
	for range half {
		all = append(all, s.dial())
	}
	s.until("all have connected", func() bool { return s.Stats().Connections == half })
	s.laps(50) // as in a reconnect storm, all stay unauthenticated beyond the grace period
	for _, c := range all {
		io.WriteString(c, getRequest("/healthcheck"))
	}
	s.until("all are served and kept", func() bool { return s.Stats().HTTPIdle == half })
	s.expect(s.send(getRequest("/v2/")), 503)
}

type watchedConn struct {
	net.Conn
	wrote atomic.Bool
}

func (c *watchedConn) Write(b []byte) (int, error) {
	defer c.wrote.Store(true)
	return c.Conn.Write(b)
}

// TestHandshakesQueue checks that a client waits while too many TLS handshakes are in progress.
func TestHandshakesQueue(t *testing.T) {
	const stalled = "\x16\x03\x01\x00\x01\x01" // a whole record with the first byte of a ClientHello
	for _, how := range []string{"one ends", "they are slow", "they share an address"} {
		s := serveHTTP(t, true, behindProxy)
		probe, prefix := s.idle(), ""
		settle := func(connections int64) { // waits until the loop has read all input
			s.until("all have connected", func() bool { return s.Stats().Connections == 1+connections })
			for range 10 {
				httpGet(t, probe, "/v2/", "")
			}
		}
		if how == "they share an address" {
			prefix = proxyLine("1")
		}
		var last net.Conn
		for range conns.HandshakesMax {
			last = s.dial()
			io.WriteString(last, prefix+stalled)
		}
		settle(conns.HandshakesMax)
		raw := &watchedConn{Conn: s.dial()}
		c, sent := s.secure(raw), make(chan error, 1)
		go func() {
			_, err := io.WriteString(c, getRequest("/v2/"))
			sent <- err
		}()
		s.until("the ClientHello is sent", raw.wrote.Load)
		if settle(conns.HandshakesMax + 1); prefix == "" && len(sent) > 0 {
			t.Fatalf("%s: the client did not wait: %v", how, <-sent)
		}
		switch how {
		case "one ends":
			last.Close()
		case "they are slow":
			s.laps(90)
		}
		s.expect(c, 200)
	}
}

// TestHandshakeStorm checks that no client is turned away when many start their TLS handshakes at once.
func TestHandshakeStorm(t *testing.T) {
	if testing.Short() {
		t.Skip("runs thousands of TLS handshakes")
	}
	s := serveHTTP(t, true, func(o *Options) { o.Loops, o.ConnectionsMax = 2, 0 })
	clients := make([]net.Conn, 3*conns.HandshakesMax)
	for i := range clients {
		clients[i] = s.secure(s.dial())
		clients[i].SetDeadline(time.Now().Add(5 * time.Minute))
	}
	var all sync.WaitGroup
	for _, c := range clients {
		all.Go(func() { io.WriteString(c, getRequest("/v2/")) })
	}
	all.Wait()
	for _, c := range clients {
		s.expect(c, 200)
	}
}
