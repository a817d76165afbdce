package secure

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"math/big"
	"net"
	"os"
	"testing"
	"time"

	"github.com/panjf2000/gnet/v2"
)

// loopConn fakes the gnet.Conn methods that Conn uses.
type loopConn struct {
	gnet.Conn // nil; embedded only to satisfy the interface
	socket    net.Conn
	in        []byte
}

func (c *loopConn) InboundBuffered() int        { return len(c.in) }
func (c *loopConn) Peek(int) ([]byte, error)    { return c.in, nil }
func (c *loopConn) Write(b []byte) (int, error) { return c.socket.Write(b) }

func (c *loopConn) Discard(n int) (int, error) {
	c.in = c.in[n:]
	return n, nil
}

func (c *loopConn) Read(b []byte) (int, error) {
	n := copy(b, c.in)
	return c.Discard(n)
}

func (c *loopConn) AsyncWrite(b []byte, _ gnet.AsyncCallback) error {
	_, err := c.socket.Write(b)
	return err
}

// comes reads up to n bytes from the socket and passes them to the Conn.
func (c *loopConn) comes(t *testing.T, to *Conn, n int) {
	t.Helper()
	b := make([]byte, n)
	c.socket.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	n, err := c.socket.Read(b)
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	c.in = append(c.in, b[:n]...)
	if err := to.Receive(); err != nil {
		t.Fatal(err)
	}
}

// connect performs a TLS handshake, delivering the client's bytes in chunks of the given size. It returns both ends.
func connect(t *testing.T, version uint16, piece int) (*Conn, *loopConn, *tls.Conn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	socket, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	at, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socket.Close(); at.Close() })
	client := tls.Client(socket, &tls.Config{InsecureSkipVerify: true, MaxVersion: version})
	go client.Handshake()
	loop := &loopConn{socket: at}
	c := Server(loop, &tls.Config{Certificates: []tls.Certificate{certificate(t)}})
	done := make(chan error, 1)
	go func() { done <- c.Handshake() }()
	for {
		select {
		case err := <-done:
			if err = errors.Join(err, c.Open(err == nil)); err != nil {
				t.Fatal(err)
			}
			return c, loop, client
		default:
			loop.comes(t, c, piece)
		}
	}
}

func certificate(t *testing.T) tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{cert}, PrivateKey: key}
}

// TestRecordsInPieces: crypto/tls resumes a partial record however it was split.
func TestRecordsInPieces(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		for _, piece := range []int{1, 7, 5000} {
			c, loop, client := connect(t, version, piece)
			want := bytes.Repeat([]byte("0123456789"), 500)
			go func() {
				client.Write(want[:1])
				client.Write(want[1:])
			}()
			for len(c.plain) < len(want) {
				loop.comes(t, c, piece)
			}
			if got, err := c.Peek(-1); !bytes.Equal(got, want) || err != nil {
				t.Errorf("%s in pieces of %d: got %.20q", tls.VersionName(version), piece, got)
			}
			if _, err := c.Writev([][]byte{want[:3], want[3:]}); err != nil {
				t.Error(err)
			}
			got := make([]byte, len(want))
			if _, err := io.ReadFull(client, got); !bytes.Equal(got, want) || err != nil {
				t.Errorf("%s: the client got %.20q, %v", tls.VersionName(version), got, err)
			}
		}
	}
}

// TestIdleIsSmall: an idle session retains no large buffers.
func TestIdleIsSmall(t *testing.T) {
	c, loop, client := connect(t, tls.VersionTLS13, 5000)
	for _, size := range []int{1, 10_000} {
		if _, err := client.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		for len(c.plain) < size {
			loop.comes(t, c, 20_000)
		}
		if _, err := c.Discard(size); err != nil {
			t.Fatal(err)
		}
		if c.plain != nil {
			t.Errorf("after %d bytes it has a buffer of its own", size)
		}
		p := c.hidden
		if p.records == nil {
			t.Fatal("the fields of crypto/tls have changed: see buffersOf")
		}
		if n := p.records.Cap() + p.handshake.Cap() + int(p.decrypted.Size()); n > 0 {
			t.Errorf("after %d bytes crypto/tls keeps %d", size, n)
		}
	}
}
