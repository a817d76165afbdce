package conns

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// perTick is joinsMin for the default tick of 100 ms.
const perTick = joinsMin / 10

const (
	loginPath     = "/v2/login"
	grpcLoginPath = grpcPath + "Login"
	refreshPath   = "/v2/refresh"
)

// httpClient is a socket that has sent one request.
type httpClient struct {
	connstest.Socket
	k  Conn
	in []byte
}

func (c *httpClient) RemoteAddr() net.Addr     { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
func (c *httpClient) Peek(int) ([]byte, error) { return c.in, nil }
func (c *httpClient) Discard(int) (int, error) { c.in = nil; return 0, nil }

// busyLoop is a loop whose ticks a test makes late.
type busyLoop struct {
	*Loop
	t       *testing.T
	handled atomic.Int64
}

func newBusyLoop(t *testing.T) *busyLoop {
	l := &busyLoop{t: t}
	l.Loop, _ = newFakeLoop(t)
	synctest.Wait() // the loop's own ticker keeps its long period
	l.server.options.HelloTimeout = 10 * time.Second
	l.server.options.HTTP = httpserver.New(httpserver.Options{Paths: []string{"/v2/", grpcPath},
		Priorities: map[string]grid.Priority{
			loginPath: grid.NewPlayer, grpcLoginPath: grid.NewPlayer, refreshPath: grid.Essential},
		Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { l.handled.Add(1) })})
	return l
}

func (l *busyLoop) request(path string) *httpClient {
	c := &httpClient{in: []byte("POST " + path + " HTTP/1.1\r\nHost: a\r\n\r\n")}
	l.Open(c, &c.k, &c.k)
	c.k.beginHTTP()
	return c
}

// tickLate runs a tick with the given lag, and returns how many handlers ran.
func (l *busyLoop) tickLate(lag time.Duration) int64 {
	l.due.Store(new(time.Now().Add(-lag)))
	l.Tick()
	for range 2 { // the second turn sends the responses
		_ = l.Run(l.t.Context())
		l.sendResponses()
		synctest.Wait()
	}
	return l.handled.Swap(0)
}

func (l *busyLoop) saturate() {
	for i := range lateTicksMax {
		if l.load.level() != onTime {
			l.t.Errorf("saturated after %d late ticks", i)
		}
		l.tickLate(2 * lagMax)
	}
}

func TestSaturatedLoopDelaysOnlyLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBusyLoop(t)
		l.saturate()
		var clients []*httpClient
		for range 40 {
			clients = append(clients, l.request(loginPath), l.request("/v2/storage"))
		}
		clients[2*perTick].k.Closed() // the first login that has to wait
		if n := l.tickLate(2 * lagMax); n != 40+2*perTick {
			t.Errorf("%d requests ran in two ticks, want all 40 saves and %d logins", n, 2*perTick)
		}
		if n := l.tickLate(0) + l.tickLate(0) + l.tickLate(0); n != 39-2*perTick || l.load.level() != onTime {
			t.Errorf("%d logins ran once the loop was on time, want the others that have a client", n)
		}
		for i, c := range clients {
			if !bytes.HasPrefix(c.Got, []byte("HTTP/1.1 200")) && i != 2*perTick {
				t.Errorf("request %d got %q", i, c.Got)
			}
		}
	})
}

func TestSaturatedLoopDelaysHTTP2Logins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBusyLoop(t)
		c := &http2Conn{conn: &Conn{loop: l.Loop, State: HTTP}}
		c.client = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
		l.saturate()
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		for range perTick { // these must not take a turn
			c.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(cancelled, "POST", loginPath, nil))
		}
		var refused atomic.Int64
		for range 3 * perTick {
			for _, path := range []string{loginPath, grpcLoginPath, "/v2/storage"} {
				go func() {
					w := httptest.NewRecorder()
					if c.ServeHTTP(w, httptest.NewRequest("POST", path, nil)); w.Code == http.StatusServiceUnavailable {
						refused.Add(1)
					}
				}()
			}
		}
		synctest.Wait()
		if n := l.tickLate(2 * lagMax); n != 4*perTick {
			t.Errorf("%d requests ran, want all %d saves and %d logins", n, 3*perTick, perTick)
		}
		time.Sleep(httpWaitMax + 1)
		if n := l.tickLate(0); n != 0 || refused.Load() != 5*perTick {
			t.Errorf("%d expired logins ran and %d were refused, want 0 and %d", n, refused.Load(), 5*perTick)
		}
	})
}

func TestExpiredRequestsDoNotRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBusyLoop(t)
		l.saturate()
		clients := []*httpClient{l.request("/v2/storage")}
		for range 2 * perTick {
			clients = append(clients, l.request(loginPath))
		}
		time.Sleep(httpWaitMax + 1)
		if n := l.tickLate(0); n != 0 {
			t.Errorf("%d expired requests ran", n)
		}
		for i, c := range clients {
			if !bytes.HasPrefix(c.Got, []byte("HTTP/1.1 503")) || !bytes.Contains(c.Got, []byte("Retry-After")) {
				t.Errorf("request %d got %q", i, c.Got)
			}
		}
	})
}

// A crowd settles near the rate that the CPU can serve, and the limit ends with the crowd.
func TestPacerFindsTheCapacity(t *testing.T) {
	const capacity, ticks = 200, 100
	var p Pacer
	admitted := 0
	for tick := range 20 + ticks {
		n := 0
		for n < 10_000 && p.Allow() {
			n++
		}
		if p.adapt(n > capacity, perTick); tick >= 20 {
			admitted += n
		}
	}
	if mean := admitted / ticks; mean < capacity*2/3 || mean > capacity {
		t.Errorf("%d joins per tick at a capacity of %d", mean, capacity)
	}
	if p.adapt(false, perTick); p.limit != 0 {
		t.Errorf("the limit is %d after a tick without joins", p.limit)
	}
}
