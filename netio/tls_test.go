package netio

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/wire"
)

// withTLS returns matching server and client TLS configurations.
func withTLS(t testing.TB) (server, client *tls.Config) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := x509.ParseCertificate(cert)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(parsed)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}}},
		&tls.Config{RootCAs: roots}
}

func serveTLS(t testing.TB) (s *serving, client *tls.Config) {
	server, client := withTLS(t)
	return serve(t, func(o *Options) {
		o.TLS, o.HTTP, o.HTTPPaths = server, http.HandlerFunc(echo), []string{"/v2/"}
	}), client
}

// TestTLS checks that frames of any size are served over TLS 1.2 and 1.3, however the bytes are split across writes.
func TestTLS(t *testing.T) {
	s, config := serveTLS(t)
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		for _, piece := range []int{1, 1000, 1 << 20} {
			t.Run(fmt.Sprintf("%s in pieces of %d", tls.VersionName(version), piece), func(t *testing.T) {
				c, err := net.Dial("tcp", s.Addr().String())
				if err != nil {
					t.Fatal(err)
				}
				config := config.Clone()
				config.MaxVersion, config.ServerName = version, "127.0.0.1"
				p := s.peerOn(tls.Client(&pieces{c, piece}, config))
				h := aHello()
				p.send(wire.KindHello, 0, h.Append(nil))
				p.welcomed()
				for range 3 {
					p.works()
				}
				p.Close()
			})
		}
	}
	s.until("no connection is left", func() bool { return s.Stats().Connections == 0 })
}

// pieces is a connection that splits each write into chunks of a fixed size.
type pieces struct {
	net.Conn
	size int
}

func (p *pieces) Write(b []byte) (n int, err error) {
	for len(b) > 0 && err == nil {
		var m int
		m, err = p.Conn.Write(b[:min(len(b), p.size)])
		b, n = b[m:], n+m
	}
	return n, err
}

// TestHTTPS: HTTP requests are served over TLS, several on a connection.
func TestHTTPS(t *testing.T) {
	s, config := serveTLS(t)
	transport := &http.Transport{TLSClientConfig: config}
	client := &http.Client{Transport: transport}
	for _, size := range []int{0, 10, 1 << 20} {
		body := strings.Repeat("x", size)
		r, err := client.Post("https://"+s.Addr().String()+"/v2/a", "", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r.Body)
		r.Body.Close()
		if want := "POST /v2/a " + body; string(got) != want || err != nil {
			t.Errorf("%d bytes: %.40q, %v", size, got, err)
		}
	}
	transport.CloseIdleConnections()
	s.until("no connection is left", func() bool { return s.Stats().Connections == 0 })
}

// TestHandshakeThatStops: a stalled or nested TLS handshake times out without blocking the loop.
func TestHandshakeThatStops(t *testing.T) {
	server, config := withTLS(t)
	s := servePaused(t, func(o *Options) { o.TLS, o.Loops = server, 1 })
	config.ServerName = "127.0.0.1"
	begin := "\x16\x03\x01\x00\x05"
	for range 3 {
		if _, err := io.WriteString(s.dial(), begin); err != nil {
			t.Fatal(err)
		}
	}
	inner := tls.Client(s.dial(), config)
	if _, err := io.WriteString(inner, begin); err != nil {
		t.Fatal(err)
	}
	pause := s.runClock()
	s.until("all are ended", func() bool {
		return s.Stats().Connections == 0
	})
	pause()
	p := s.peerOn(tls.Client(s.dial(), config))
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	p.welcomed()
	p.works()
}

// TestPlainAtTLS: a plaintext client gets an explanation, and failed handshakes leak nothing.
func TestPlainAtTLS(t *testing.T) {
	s, _ := serveTLS(t)
	r, err := http.Get("http://" + s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r.Body)
	r.Body.Close()
	if r.StatusCode != http.StatusBadRequest || !strings.Contains(string(text), "speaks TLS") || err != nil {
		t.Errorf("HTTP: %s, %q, %v", r.Status, text, err)
	}
	p := s.dial()
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	if text := p.goodbye(wire.HelloExpected); !strings.Contains(text, "speaks TLS") {
		t.Errorf("frames: %q", text)
	}
	for _, begin := range []string{"\x16\x03\x01\x00\x05", "\x16\x03\x01\xff\xff", "\x16\x03\x01\x00\x01a"} {
		c, err := net.Dial("tcp", s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(c, begin); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
		c.Close()
	}
	s.until("no connection is left", func() bool {
		return s.Stats().Connections == 0
	})
}

// TestGoodbyesOverTLS: sending a goodbye to a disconnected client does not panic.
func TestGoodbyesOverTLS(t *testing.T) {
	s, config := serveTLS(t)
	config.ServerName = "127.0.0.1"
	for range 50 {
		p := s.peerOn(tls.Client(s.dial(), config))
		h := aHello()
		p.send(wire.KindHello, 0, h.Append(nil))
		p.welcomed()
		p.send(kindPut, 0, []byte{0xc1}) // invalid MessagePack
		// An invalid frame makes the server send a goodbye.
		if _, err := io.WriteString(p, "\xff\xff\xff\xff"); err != nil {
			t.Fatal(err)
		}
		p.Close()
	}
	s.until("no connection is left", func() bool { return s.Stats().Connections == 0 })
	if n := s.Stats().Panics; n != 0 {
		t.Errorf("%d faults", n)
	}
}
