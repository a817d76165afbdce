package netio

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	fromPage  = "Host: a\r\nOrigin: https://game.example\r\n"
	pageGet   = "GET /v2/account HTTP/1.1\r\n" + fromPage
	pagePost  = "POST /v2/account HTTP/1.1\r\n" + fromPage
	preflight = "OPTIONS /v2/rpc/slow HTTP/1.1\r\n" + fromPage +
		"Access-Control-Request-Method: PUT\r\nAccess-Control-Request-Headers: authorization\r\n\r\n"
)

// expectReadable reads a refusal, and checks that a web page can read it and its Retry-After header.
func (s *httpServer) expectReadable(c net.Conn, status int) {
	s.t.Helper()
	h := s.expect(c, status).Header
	retry := status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests
	if h.Get("Access-Control-Allow-Origin") != "*" || (h.Get("Retry-After") != "") != retry ||
		retry && h.Get("Access-Control-Expose-Headers") != "Retry-After" {
		s.t.Errorf("status %d has the headers %v", status, h)
	}
}

func TestRefusalsHaveCORS(t *testing.T) {
	const upgrade = upgradeFor + "Origin: https://game.example\r\n"
	handshake := func(old, new string) string { return strings.Replace(upgrade, old, new, 1) + "\r\n" }
	large := "X: " + strings.Repeat("x", 21<<10) + "\r\n\r\n"
	for name, c := range map[string]struct {
		sent   string
		status int
		ticks  int // how long the client stays silent
		change func(*Options)
	}{
		"malformed":          {sent: pageGet + "X\r\n\r\n", status: 400},
		"no request line":    {sent: "hello\r\n", status: 400},
		"no host":            {sent: "GET / HTTP/1.1\r\n\r\n", status: 400},
		"large headers":      {sent: pageGet + large, status: 431},
		"expectation":        {sent: pageGet + "Expect: much\r\n\r\n", status: 417},
		"transfer encoding":  {sent: pagePost + "Transfer-Encoding: br\r\n\r\n", status: 501},
		"chunks in HTTP/1.0": {sent: "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n", status: 411},
		"version":            {sent: "GET / HTTP/3.0\r\n\r\n", status: 505},
		"slow API request":   {sent: pageGet, status: 400, ticks: 3},
		"slow other request": {sent: "GET / HTTP/1.1\r\n", status: 408, ticks: 101},
		"untrusted proxy":    {sent: proxyLine("1") + pageGet + "\r\n", status: 403},
		"no TLS": {sent: pageGet + "\r\n", status: 400,
			change: func(o *Options) { o.TLS, _ = withTLS(t) }},
		"handshake method":     {sent: handshake("GET", "PUT"), status: 405},
		"handshake version":    {sent: handshake("13", "8"), status: 426},
		"handshake no upgrade": {sent: handshake("Upgrade: websocket\r\n", ""), status: 426},
		"handshake body":       {sent: upgrade + "Content-Length: 1\r\n\r\nx", status: 400},
		"handshake size":       {sent: upgrade + large[:10<<10] + "\r\n\r\n", status: 431},
		"handshake token": {sent: upgrade + "\r\n", status: 401, change: func(o *Options) {
			o.Detect = func(*websocket.Request) (conns.Translator, *wire.Hello, error) {
				return nil, nil, fault.New(fault.Unauthenticated, "no token")
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveHTTP(t, false, c.change)
			conn := s.send(c.sent)
			if c.ticks > 0 {
				s.until("it has connected", func() bool { return s.Stats().Accepted == 1 })
				s.turn()
				s.laps(c.ticks)
			}
			s.expectReadable(conn, c.status)
		})
	}
}

func TestForbiddenOriginGetsNoCORS(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.Origins = []string{"https://game.example"} })
	r := s.expect(s.send(upgradeFor+"Origin: https://other.example\r\n\r\n"), 403)
	if allowed := r.Header.Get("Access-Control-Allow-Origin"); allowed != "" {
		t.Errorf("the refusal allows %s", allowed)
	}
}

// TestLimitsAreVisibleToBrowsers reaches each limit. A preflight must then succeed, and other requests must get a
// readable refusal.
func TestLimitsAreVisibleToBrowsers(t *testing.T) {
	const slow, forwarded = "GET /v2/rpc/slow HTTP/1.1\r\n" + fromPage, "X-Forwarded-For: 192.0.2.1\r\n"
	onePerAddress := func(o *Options) { behindProxy(o); o.Limits.ConnectionsPerIP = 1 }
	hold := func(n int, request string) func(*httpServer) {
		return func(s *httpServer) {
			for range n {
				s.send(request)
			}
			s.until("the handlers run", func() bool { return s.Stats().HTTPRequests == n })
		}
	}
	for name, c := range map[string]struct {
		change         func(*Options)
		reach          func(*httpServer)
		secured        bool
		prefix, header string
		handled        bool // the preflight reaches the handler
	}{
		"connections": {change: func(o *Options) { o.ConnectionsMax = 1 }, reach: hold(1, slow+"\r\n")},
		"connections, with TLS": {change: func(o *Options) { o.ConnectionsMax = 1 }, reach: hold(1, slow+"\r\n"),
			secured: true},
		"address":  {change: func(o *Options) { o.Limits.ConnectionsPerIP = 1 }, reach: hold(1, slow+"\r\n")},
		"isolated": {reach: func(s *httpServer) { s.Isolate(true) }},
		"address in a PROXY header": {change: onePerAddress, reach: hold(1, proxyLine("1")+slow+"\r\n"),
			prefix: proxyLine("1")},
		"forwarded address": {change: onePerAddress, reach: hold(1, slow+forwarded+"\r\n"), header: forwarded,
			handled: true},
		"requests": {change: behindProxy, reach: hold(conns.HTTPRequestsMax/8, proxyLine("1")+slow+"\r\n"),
			prefix: proxyLine("1"), handled: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveHTTP(t, c.secured, func(o *Options) {
				if c.change != nil {
					c.change(o)
				}
				next := o.HTTP
				o.HTTP = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.Method != http.MethodOptions {
						next.ServeHTTP(w, r)
					}
				})
			})
			c.reach(s)
			asked := strings.Replace(preflight, fromPage, fromPage+c.header, 1)
			conn := s.send(c.prefix + asked[:20])
			s.turn()
			io.WriteString(conn, asked[20:])
			if h := s.expect(conn, 200).Header; !c.handled && (h.Get("Access-Control-Allow-Origin") != "*" ||
				!strings.Contains(h.Get("Access-Control-Allow-Methods"), "PUT") ||
				!strings.Contains(h.Get("Access-Control-Allow-Headers"), "Authorization")) {
				t.Errorf("the preflight gets the headers %v", h)
			}
			s.expectReadable(s.send(c.prefix+slow+c.header+"\r\n"), 503)
			if !c.handled { // a health check is not a preflight
				s.expectReadable(s.send(c.prefix+"OPTIONS / HTTP/1.0\r\n\r\n"), 503)
			}
		})
	}
}

// TestRejectedUploadIsNotReset checks that a client can finish sending its body before it reads the refusal.
func TestRejectedUploadIsNotReset(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.Limits.ConnectionsPerIP = 1 })
	s.idle()
	c := s.send(pagePost + "Content-Length: 100000\r\n\r\n")
	s.expectReadable(c, 503)
	for range 10 {
		if _, err := c.Write(make([]byte, 10_000)); err != nil {
			t.Fatal(err)
		}
		s.turn()
	}
	s.laps(6)
	s.until("it is closed", func() bool { return s.Stats().Connections == 1 })
}

// TestIncompleteRequestGetsHTTPError checks that a client is not sent a goodbye frame in the middle of its request.
func TestIncompleteRequestGetsHTTPError(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.UnauthenticatedMax = 1 })
	evicted := s.send("GET / HTTP/1.1\r\n")
	s.dial()
	s.until("both have connected", func() bool { return s.Stats().Accepted == 2 })
	s.turn()
	s.laps(21)
	s.expectReadable(evicted, 503)
}

// TestHandshakeOrRequest checks which requests become WebSockets, on new and on used connections.
func TestHandshakeOrRequest(t *testing.T) {
	s := serveHTTP(t, false, nil)
	on := func(line string) string { return strings.Replace(upgradeFor, "GET / HTTP/1.1", line, 1) }
	const fixed = " HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n"
	for request, want := range map[string]int{
		on("GET / HTTP/1.1") + "\r\n":                                                101,
		on("GET /v2/a HTTP/1.1") + "\r\n":                                            101,
		on("GET /ws HTTP/1.0") + "\r\n":                                              101,
		on("GET /ws HTTP/1.1") + "Cookie: " + strings.Repeat("c", 9000) + "\r\n\r\n": 101,
		on("GET /ws HTTP/1.1") + "Connection: keep-alive\r\nUpgrade: h2c\r\n\r\n":    101,
		on("GET /ws HTTP/1.1") + "upgrade: websocket, WebSocket\r\n\r\n":             101,
		on("POST /v2/a HTTP/1.1") + "\r\n":                                           200,
		on("GET /v2/a HTTP/1.1") + "Content-Length: 1\r\n\r\nx":                      200,
		"GET /v2/a" + fixed: 200,
		"GET /" + fixed:     200,
	} {
		for _, c := range []net.Conn{s.dial(), s.idle()} {
			io.WriteString(c, request)
			if r, err := http.ReadResponse(bufio.NewReader(c), nil); err != nil || r.StatusCode != want {
				t.Errorf("%.200q: %+v, %v, want status %d", request, r, err, want)
			}
		}
	}
}
