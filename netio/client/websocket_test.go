package client

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/gobwas/ws"
)

func TestMoveNeverLeavesTLS(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listener.Close()
	afterMoveToTLS := tlsOf(&webSocket{Conn: new(tls.Conn)})
	for scheme, secure := range map[string]*tls.Config{"ws": afterMoveToTLS, "http": nil} {
		_, err := dialWebSocket(t.Context(), &url.URL{Scheme: scheme, Host: listener.Addr().String()}, secure)
		if err == nil || !strings.Contains(err.Error(), "will not connect") {
			t.Errorf("%s: %v", scheme, err)
		}
	}
}

// writtenConn records what is written to it.
type writtenConn struct {
	net.Conn
	written bytes.Buffer
}

func (c *writtenConn) Write(b []byte) (int, error) { return c.written.Write(b) }

func TestWebSocketAnswersPingsAndSurvivesATimeout(t *testing.T) {
	long := bytes.Repeat([]byte("x"), 300)
	var sent []byte
	for _, f := range []ws.Frame{
		ws.NewBinaryFrame(long), ws.NewPingFrame([]byte("ping")), ws.NewBinaryFrame([]byte("y")), ws.NewCloseFrame(nil),
	} {
		sent = append(sent, ws.MustCompileFrame(f)...)
	}
	// The timeout comes after the first byte of a header.
	conn := new(writtenConn)
	w := &webSocket{Conn: conn, in: bufio.NewReader(iotest.TimeoutReader(iotest.OneByteReader(bytes.NewReader(sent))))}
	if _, err := io.ReadAll(w); err != iotest.ErrTimeout {
		t.Fatalf("got %v, want a timeout", err)
	}
	if got, err := io.ReadAll(w); err != nil || string(got) != string(long)+"y" {
		t.Errorf("got %q, %v", got, err)
	}
	header, err := ws.ReadHeader(&conn.written)
	if err != nil {
		t.Fatal(err)
	}
	pong := ws.UnmaskFrame(ws.Frame{Header: header, Payload: conn.written.Bytes()})
	if pong.Header.OpCode != ws.OpPong || string(pong.Payload) != "ping" {
		t.Errorf("the answer to the ping is %+v", pong)
	}
}
