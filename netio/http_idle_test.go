package netio

import (
	"bufio"
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/wire"
)

// httpServer is a server with one loop, whose clock advances by 36 s for each call of laps(1).
type httpServer struct {
	*serving
	client  *tls.Config // nil without TLS
	release func()      // lets requests for /v2/rpc/slow finish
}

const largeBytes = 12 << 20 // size of the response to /v2/large; more than a socket buffers

func serveHTTP(t *testing.T, secured bool, change func(*Options)) *httpServer {
	released, release := context.WithCancel(t.Context())
	s := &httpServer{release: release}
	s.serving = serveLaps(t, func(o *Options) {
		o.HTTPPaths, o.HTTPIdleTimeout = []string{"/v2/", "/healthcheck"}, 24*time.Hour
		o.HTTP = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch _, err := io.ReadAll(r.Body); {
			case err != nil:
				w.WriteHeader(http.StatusBadRequest)
			case r.URL.Path == "/v2/rpc/slow":
				<-released.Done()
			case r.URL.Path == "/v2/large", r.URL.RawQuery == "large":
				w.Write(make([]byte, largeBytes))
			case r.URL.Path == "/v2/panic":
				panic("a fault")
			}
		})
		if secured {
			o.TLS, s.client = withTLS(t)
			s.client.ServerName = "127.0.0.1"
		}
		if change != nil {
			change(o)
		}
	})
	return s
}

func getRequest(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n" }

// secure adds TLS to a client's socket if the server uses it.
func (s *httpServer) secure(c net.Conn) net.Conn {
	if s.client != nil {
		return tls.Client(c, s.client)
	}
	return c
}

// send opens a connection and writes to it.
func (s *httpServer) send(text string) net.Conn {
	s.t.Helper()
	c := s.secure(s.dial().Conn)
	if _, err := io.WriteString(c, text); err != nil {
		s.t.Fatal(err)
	}
	return c
}

// expect reads one response for each status, and returns the last.
func (s *httpServer) expect(c net.Conn, statuses ...int) (r *http.Response) {
	s.t.Helper()
	in := bufio.NewReader(c)
	for _, want := range statuses {
		var err error
		if r, err = http.ReadResponse(in, nil); err == nil {
			_, err = io.Copy(io.Discard, r.Body)
		}
		if err != nil || r.StatusCode != want {
			s.t.Fatalf("got %+v, %v, want status %d", r, err, want)
		}
	}
	return r
}

func (s *httpServer) expectClosed(c net.Conn) {
	s.t.Helper()
	if rest, err := io.ReadAll(c); len(rest) > 0 || err != nil {
		s.t.Fatalf("got %.80q, %v, want the end of the connection", rest, err)
	}
	c.Close()
}

// idle returns a connection that has made one request.
func (s *httpServer) idle() net.Conn {
	s.t.Helper()
	c := s.send(getRequest("/v2/"))
	s.expect(c, 200)
	s.turn()
	return c
}

// expectEmpty waits until the server has released all connections and quotas.
func (s *httpServer) expectEmpty() {
	s.t.Helper()
	s.until("everything is released", func() bool {
		v := s.Stats()
		return v.Connections == 0 && v.HTTPIdle == 0 && v.HTTPRequests == 0 && v.HTTPBytes == 0 && v.Panics == 0
	})
}

func withAndWithoutTLS(t *testing.T, test func(t *testing.T, secured bool)) {
	for _, secured := range []bool{false, true} {
		t.Run(fmt.Sprint("TLS ", secured), func(t *testing.T) { test(t, secured) })
	}
}

// TestIdleHTTPIsSmall compares the memory of idle HTTP connections and idle sockets. Both figures include the client's
// TCP socket, but not its TLS session.
func TestIdleHTTPIsSmall(t *testing.T) {
	// Use a new process, because timers of earlier tests can release their memory during the measurement.
	if only := "^" + t.Name() + "$"; flag.Lookup("test.run").Value.String() != only {
		if out, err := exec.Command(os.Args[0], "-test.run", only).CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		const n = 400
		s := serveHTTP(t, secured, nil)
		heap := func() int {
			var m runtime.MemStats
			runtime.GC()
			runtime.GC() // empties sync.Pools
			runtime.ReadMemStats(&m)
			return int(m.HeapAlloc)
		}
		measure := func(use func(net.Conn)) int {
			use(s.secure(s.dial().Conn))
			before := heap()
			for range n {
				use(s.secure(s.dial().Conn))
			}
			return (heap() - before) / n
		}
		socket := measure(func(c net.Conn) {
			p, h := &peer{Conn: c, t: t}, helloWith(wire.ProviderCustom, c.LocalAddr().String())
			p.send(wire.KindHello, 0, h.Append(nil))
			p.welcomed()
		})
		goroutines := runtime.NumGoroutine()
		web := measure(func(c net.Conn) { httpGet(t, c, "/v2/", "A: "+strings.Repeat("x", 10_000)+"\r\n") })
		t.Logf("bytes per idle connection: socket %d, HTTP %d", socket, web)
		if added := runtime.NumGoroutine() - goroutines; web > socket*11/10 || added > n/10 {
			t.Errorf("HTTP connections are larger than sockets, or have added goroutines (%d)", added)
		}
	})
}

// TestHTTPTimeouts checks that incomplete requests, unread responses and idle connections time out.
func TestHTTPTimeouts(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		s := serveHTTP(t, secured, func(o *Options) { o.HTTPIdleTimeout, o.UnauthenticatedMax = 2*time.Hour, 1 })
		used, unused := s.idle(), s.idle()
		for _, part := range []string{"GET /v2/ HT", "POST /v2/ HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf"} {
			c := s.send(part)
			s.until("the request has begun", func() bool { return s.Stats().HTTPBytes > 0 })
			s.laps(2)
			s.expect(c, 400)
			s.expectClosed(c)
		}
		s.send(getRequest("/v2/large"))
		s.until("the response waits", func() bool { return s.Stats().HTTPBytes >= largeBytes })
		s.laps(3)
		s.until("the slow reader is closed", func() bool { return s.Stats().SlowReaders == 1 })
		s.laps(150) // longer than the hello timeout
		httpGet(t, used, "/v2/", "")
		s.laps(50)
		s.expectClosed(unused)
		httpGet(t, used, "/v2/", "")
		s.laps(201)
		s.expectClosed(used)
		s.expectEmpty()
	})
}

func TestLongerReadTimeout(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.HTTPReadTimeout = time.Hour })
	c := s.send("POST /v2/ HTTP/1.1\r\nHost: a\r\nContent-Length: 8\r\n\r\nhalf")
	s.until("the request has begun", func() bool { return s.Stats().HTTPBytes > 0 })
	s.laps(10) // the default ends after two
	io.WriteString(c, "half")
	s.expect(c, 200)
}

// TestIdleHTTPMakesRoom checks the order of eviction at the connection limit.
func TestIdleHTTPMakesRoom(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.ConnectionsMax = 4 })
	busy, partial, recent, oldest := s.send(getRequest("/v2/rpc/slow")), s.send("GET /v2/ HT"), s.idle(), s.idle()
	httpGet(t, recent, "/v2/", "")
	if v := s.Stats(); v.Full() {
		t.Error("a node with idle connections reports that it is full")
	}
	for _, c := range []net.Conn{oldest, recent} {
		s.login().works()
		s.expectClosed(c)
	}
	s.expect(s.send(getRequest("/v2/")), 503)
	s.release()
	io.WriteString(partial, "TP/1.1\r\nHost: a\r\n\r\n")
	s.expect(partial, 200)
	s.expect(busy, 200)
}

func TestSlowSenderMakesRoom(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.ConnectionsMax, o.HelloTimeout = 1, 20*time.Second })
	partial := s.send("GET /v2/ HT")
	s.until("the request has begun", func() bool { return s.Stats().HTTPBytes > 0 })
	s.laps(20)
	s.login().works()
	s.expect(partial, 503)
}

func TestIdleHTTPMakesRoomOnOtherLoops(t *testing.T) {
	s := serveHTTP(t, false, func(o *Options) { o.Loops, o.ConnectionsMax = 4, 1 })
	previous := s.idle()
	for range 20 {
		c := s.dial()
		s.expectClosed(previous)
		if status, text := httpGet(t, c, "/v2/", ""); status != 200 {
			t.Fatal(status, text)
		}
		s.until("the connection is idle", func() bool { return s.Stats().HTTPIdle == 1 })
		previous = c
	}
}

// TestHTTPHalfClose closes the client's sending side while a handler runs, and while a response is partly sent.
func TestHTTPHalfClose(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		s := serveHTTP(t, secured, nil)
		for _, first := range []string{"/v2/rpc/slow", "/v2/large"} {
			c := s.send(getRequest(first) + getRequest("/v2/large") + getRequest("/healthcheck") + "GET /")
			s.until("the request waits", func() bool { return s.Stats().HTTPBytes > 0 })
			if first == "/v2/large" {
				s.until("the response waits", func() bool { return s.Stats().HTTPBytes >= largeBytes })
				for range 50 { // fill the socket
					s.turn()
				}
			}
			socket := c
			if session, is := c.(*tls.Conn); is {
				session.CloseWrite()
				socket = session.NetConn()
			}
			socket.(*net.TCPConn).CloseWrite()
			s.idle().Close() // the loop has now seen the end of the input
			s.release()
			s.expect(c, 200, 200, 200, 400)
			s.expectClosed(c)
			s.expectEmpty()
		}
	})
}

// TestHTTPAbandoned checks that nothing leaks when a client disconnects at any stage, or a handler panics.
func TestHTTPAbandoned(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		s := serveHTTP(t, secured, nil)
		for _, request := range []string{"GET /v2/ HT", getRequest("/v2/rpc/slow") + "GET", getRequest("/v2/large")} {
			for _, linger := range []int{-1, 0} { // 0 resets the connection
				socket := s.dial().Conn.(*net.TCPConn)
				io.WriteString(s.secure(socket), request)
				s.idle().Close()
				socket.SetLinger(linger)
				socket.Close()
			}
		}
		s.expectClosed(s.send(getRequest("/v2/panic")))
		s.release()
		s.expectEmpty()
	})
}

// TestHTTPDraining checks that idle connections close, and busy ones after their response, however long that takes.
func TestHTTPDraining(t *testing.T) {
	for _, how := range []string{"isolate", "shut down"} {
		s := serveHTTP(t, false, nil)
		idle, busy := s.idle(), s.send(getRequest("/v2/rpc/slow"))
		s.until("the handler runs", func() bool { return s.Stats().HTTPRequests == 1 })
		if how == "isolate" {
			s.Isolate(true)
		} else {
			s.conns.Leave()
			s.conns.CloseIdle()
		}
		s.expectClosed(idle)
		s.laps(2)
		if s.release(); !s.expect(busy, 200).Close {
			t.Errorf("%s: the response does not announce the close", how)
		}
		s.expectClosed(busy)
	}
}
