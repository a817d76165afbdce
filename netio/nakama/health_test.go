package nakama

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio"
)

// listen serves the world on a real client port. The callback, if any, can change the port's options.
func (w *world) listen(change func(*netio.Options)) *netio.Server {
	o := netio.Options{Addr: "127.0.0.1:0", Loops: 1, Shards: w.shards, Calls: w.calls, ConnectionsMax: 100,
		HTTP: w.Server, HTTPPaths: Prefixes(), HTTPBodyBytesMax: w.options.BodyBytesMax, Detect: w.Detect,
		Limits: &netio.Limits{Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}}
	if change != nil {
		change(&o)
	}
	port := must(netio.Start(o))
	w.Cleanup(func() { closePort(port) })
	return port
}

func closePort(port *netio.Server) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	port.Shutdown(ctx)
}

// sendRaw opens a connection and sends text on it.
func sendRaw(t testing.TB, port *netio.Server, text string) net.Conn {
	c := must(net.Dial("tcp", port.Addr().String()))
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(time.Minute))
	must(io.WriteString(c, text))
	return c
}

// askRaw sends a request on a new connection, and returns the response without reading its body.
func askRaw(t testing.TB, port *netio.Server, request string) *http.Response {
	t.Helper()
	r, err := http.ReadResponse(bufio.NewReader(sendRaw(t, port, request)), nil)
	if err != nil {
		t.Fatalf("%.80q: %v", request, err)
	}
	return r
}

func TestHealthChecks(t *testing.T) {
	var stopping atomic.Bool
	w := newGRPCWorld(t, func(o *Options) { o.Ready = func() bool { return !stopping.Load() } })
	port := w.listen(func(o *netio.Options) { o.ConnectionsMax = 500 })
	const one = " HTTP/1.1\r\nHost: 10.0.0.7:7350\r\n"
	requests := []string{"OPTIONS *" + one + "\r\n", "GET http://game.example" + one + "\r\n",
		"PROXY UNKNOWN\r\nGET /" + one + "\r\n", "GET /?probe" + one + "\r\n", "GET / HTTP/1.0\n\n"}
	for _, line := range []string{"GET /", "HEAD /", "OPTIONS /", "GET /healthcheck", "HEAD /healthcheck",
		"OPTIONS /healthcheck"} {
		requests = append(requests, line+" HTTP/1.0\r\n\r\n",
			line+one+"Connection: close\r\nUser-Agent: ELB-HealthChecker/2.0\r\n"+
				"Accept-Encoding: gzip, compressed\r\n\r\n",
			line+one+"User-Agent: GoogleHC/1.0\r\nConnection: Keep-alive\r\n\r\n",
			line+one+"Connection: Keep-Alive\r\nUser-Agent: Load Balancer Agent\r\n\r\n",
			line+one+"Connection: upgrade\r\nUpgrade: websocket\r\n\r\n")
	}
	for _, c := range []struct {
		stopping bool
		status   int
		code     codes.Code
	}{{false, 200, codes.OK}, {true, 503, codes.Unavailable}} {
		stopping.Store(c.stopping)
		for _, request := range requests {
			if r := askRaw(t, port, request); r.StatusCode != c.status {
				t.Errorf("%q: %s, want %d", request, r.Status, c.status)
			}
		}
		if _, got := w.invoke("Healthcheck", nil, nil); got.Code() != c.code {
			t.Errorf("gRPC: %v, want %v", got, c.code)
		}
		w.login("custom-ann", "ann")
	}
}

// TestHealthWithoutAPI checks that a node whose API is off stays in its load balancer.
func TestHealthWithoutAPI(t *testing.T) {
	w := newWorld(t)
	w.options.Refuse = func() error { return fault.New(fault.Unauthenticated, "off") }
	for line, status := range map[string]int{"GET /": 200, "OPTIONS /": 200, "GET /healthcheck": 401} {
		if got := w.ask(line, ""); got.Code != status {
			t.Errorf("%s: %d, want %d", line, got.Code, status)
		}
	}
}

// TestTCPChecksAreNotLogged connects without sending anything, and ends with FIN or, as HAProxy does, with RST.
func TestTCPChecksAreNotLogged(t *testing.T) {
	var log bytes.Buffer
	port := newWorld(t).listen(func(o *netio.Options) {
		o.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelInfo}))
	})
	for _, sent := range []string{"", "PROXY UNKNOWN\r\n", "OPTIONS / HTTP/1.0\r\n\r\n"} {
		for _, linger := range []int{-1, 0, -1, 0} {
			c := sendRaw(t, port, sent).(*net.TCPConn)
			c.SetLinger(linger)
			c.Close()
		}
	}
	askRaw(t, port, "GET / HTTP/1.0\r\n\r\n")
	if closePort(port); strings.TrimSpace(log.String()) != "" {
		t.Errorf("the log has:\n%s", &log)
	}
}
