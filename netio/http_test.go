package netio

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"

	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// echo is an HTTP handler that responds with the request's method, path and body.
func echo(w http.ResponseWriter, r *http.Request) {
	b, _ := io.ReadAll(r.Body)
	fmt.Fprintf(w, "%s %s %s", r.Method, r.URL.Path, b)
}

// TestHTTP: the client port serves keep-alive HTTP alongside raw frames and WebSockets.
func TestHTTP(t *testing.T) {
	s := serve(t, func(o *Options) { o.HTTP, o.HTTPPaths = http.HandlerFunc(echo), []string{"/v2/"} })
	url := "http://" + s.Addr().String()
	for _, method := range []string{"GET", "POST", "PUT", "DELETE", "OPTIONS"} {
		for _, size := range []int{0, 10, 1 << 20} {
			body := strings.Repeat("x", size)
			r, err := http.NewRequestWithContext(t.Context(), method, url+"/v2/a", strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			answer, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(answer.Body)
			answer.Body.Close()
			if want := method + " /v2/a " + body; string(got) != want || err != nil {
				t.Errorf("%s with %d bytes: %.40q, %v", method, size, got, err)
			}
		}
	}
	http.DefaultClient.CloseIdleConnections()
	for _, login := range []func() *peer{s.login, func() *peer { p, _ := s.loginWeb(1); return p }} {
		if err := login().Close(); err != nil {
			t.Error(err)
		}
	}
	s.until("no connection is left", func() bool { return s.Stats().Connections == 0 })
}

// TestHTTPInPieces checks that a request may arrive one byte at a time, and that two requests may arrive in one packet.
func TestHTTPInPieces(t *testing.T) {
	s := serve(t, func(o *Options) { o.HTTP, o.HTTPPaths = http.HandlerFunc(echo), []string{"/v2/"} })
	c, err := net.Dial("tcp", s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	request := "GET /v2/one HTTP/1.1\r\nHost: a\r\n\r\n"
	for i := range request {
		if _, err := io.WriteString(c, request[i:i+1]); err != nil {
			t.Fatal(err)
		}
	}
	post := "POST /v2/two HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi"
	if _, err := io.WriteString(c, post+post); err != nil {
		t.Fatal(err)
	}
	in := bufio.NewReader(c)
	for _, want := range []string{"GET /v2/one ", "POST /v2/two hi", "POST /v2/two hi"} {
		r, err := http.ReadResponse(in, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r.Body); string(got) != want || err != nil {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
}

// TestShutdownWaitsForHTTP: requests in progress finish, and all connections close.
func TestShutdownWaitsForHTTP(t *testing.T) {
	came, goOn := make(chan struct{}), make(chan struct{})
	s := serve(t, func(o *Options) {
		o.HTTPPaths = []string{"/v2/"}
		o.HTTP = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			close(came)
			<-goOn
			echo(w, r)
		})
	})
	answered := make(chan error, 1)
	go func() {
		r, err := http.Get("http://" + s.Addr().String() + "/v2/late")
		if err == nil {
			r.Body.Close()
		}
		answered <- err
	}()
	<-came
	player := s.login()
	ended := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		ended <- s.Shutdown(ctx)
	}()
	player.goodbye(wire.Shutdown)
	close(goOn)
	if err := <-answered; err != nil {
		t.Errorf("the request: %v", err)
	}
	if err := <-ended; err != nil {
		t.Errorf("the shutdown: %v", err)
	}
}

// httpGet sends a GET request on a keep-alive connection and returns the status and body.
func httpGet(t *testing.T, c net.Conn, path, headers string) (status int, text string) {
	t.Helper()
	if _, err := io.WriteString(c, "GET "+path+" HTTP/1.1\r\nHost: a\r\n"+headers+"\r\n"); err != nil {
		t.Fatal(err)
	}
	r, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return r.StatusCode, string(b)
}

// TestWebSocketAfterHTTP checks that an HTTP keep-alive connection, plain or TLS, can upgrade to WebSocket. Afterwards
// it must still count towards the connection limits.
func TestWebSocketAfterHTTP(t *testing.T) {
	for _, secured := range []bool{false, true} {
		for _, path := range []string{"/", "/v2/x", "/ws?lang=en"} {
			t.Run(fmt.Sprintf("%s, TLS %v", path, secured), func(t *testing.T) {
				server, client := withTLS(t)
				s := serve(t, func(o *Options) {
					o.HTTP, o.HTTPPaths = http.HandlerFunc(echo), []string{"/v2/"}
					o.Limits = &Limits{ConnectionsPerIP: 1}
					if secured {
						o.TLS = server
					}
				})
				c := s.dial().Conn
				if secured {
					client.ServerName = "127.0.0.1"
					c = tls.Client(c, client)
				}
				if status, text := httpGet(t, c, "/v2/a", ""); status != 200 {
					t.Fatal(status, text)
				}
				d := ws.Dialer{Protocols: []string{websocket.Subprotocol},
					NetDial: func(context.Context, string, string) (net.Conn, error) { return c, nil }}
				if _, _, _, err := d.Dial(t.Context(), "ws://a"+path); err != nil {
					t.Fatal(err)
				}
				c.SetDeadline(time.Now().Add(patience))
				p := &peer{Conn: &webConn{Conn: c}, t: t}
				h := aHello()
				p.send(wire.KindHello, 0, h.Append(nil))
				p.welcomed()
				p.works()
				s.until("the first loop has let go", func() bool { return s.Stats().Connections == 1 })
				if v := s.Stats(); v.Accepted != 1 || s.metric("throng_connections_upgraded_total") != 1 {
					t.Errorf("%+v", v)
				}
				if !secured { // this check can read only a plaintext rejection
					says(t, s.through(upgradeFor+"\r\n", 0).answer(), "503", "connections_per_ip_max")
				}
				p.Close()
				s.until("no connection is left", func() bool { return s.Stats().Connections == 0 })
				if !secured {
					s.login().works()
				}
			})
		}
	}
}

// TestStoppingSpeaksHTTP: a stopping or isolated server rejects HTTP and HTTPS requests with an HTTP error.
func TestStoppingSpeaksHTTP(t *testing.T) {
	for _, secured := range []bool{false, true} {
		server, client := withTLS(t)
		s := serve(t, func(o *Options) {
			o.HTTP, o.HTTPPaths = http.HandlerFunc(echo), []string{"/v2/"}
			if secured {
				o.TLS = server
			}
		})
		client.ServerName = "127.0.0.1"
		dial := func() net.Conn {
			if c := s.dial().Conn; !secured {
				return c
			} else {
				return tls.Client(c, client)
			}
		}
		half := dial()
		if _, err := io.WriteString(half, "GET / HT"); err != nil {
			t.Fatal(err)
		}
		s.until("it is there", func() bool { return s.Stats().Connections == 1 })
		s.Isolate(true)
		if said, _ := io.ReadAll(half); !strings.Contains(string(said), "HTTP/1.1 503 ") {
			t.Errorf("half a request, TLS %v: %q", secured, said)
		}
		c := dial()
		if _, err := io.WriteString(c, "GET /v2/ HTTP/1.1\r\nHost: a\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		r, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			t.Fatal(err)
		}
		if r.StatusCode != 503 || r.Header.Get("Retry-After") == "" || !r.Close {
			t.Errorf("TLS %v: %+v", secured, r)
		}
	}
}

// TestForwardedHTTP sends requests through a trusted proxy. While a request is in progress, it must count as a
// connection from the address in X-Forwarded-For.
func TestForwardedHTTP(t *testing.T) {
	came, goOn := make(chan string), make(chan struct{})
	s := serve(t, func(o *Options) {
		o.HTTPPaths = []string{"/v2/"}
		o.HTTP = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v2/slow" {
				came <- r.RemoteAddr
				<-goOn
			}
			fmt.Fprint(w, r.RemoteAddr)
		})
		o.Limits = &Limits{ConnectionsPerIP: 1, Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}}
	})
	const ann, bob = "X-Forwarded-For: 192.0.2.1\r\n", "X-Forwarded-For: 9.9.9.9, 192.0.2.2\r\n"
	done := make(chan struct{})
	go func() {
		defer close(done)
		httpGet(t, s.dial(), "/v2/slow", ann)
	}()
	if from := <-came; !strings.HasPrefix(from, "192.0.2.1:") {
		t.Errorf("the request is said to come from %s", from)
	}
	c := s.dial()
	if status, text := httpGet(t, c, "/v2/", bob); status != 200 || !strings.HasPrefix(text, "192.0.2.2:") {
		t.Errorf("another client: %d, %q", status, text)
	}
	if status, text := httpGet(t, c, "/v2/", ann); status != 503 || !strings.Contains(text, "connections_per_ip_max") {
		t.Errorf("the same client: %d, %q", status, text)
	}
	close(goOn)
	<-done
	s.until("the first request, which counts until its response is written, has ended", func() bool {
		status, _ := httpGet(t, s.dial(), "/v2/", ann)
		return status == 200
	})
}
