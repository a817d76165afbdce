package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"time"

	"github.com/gobwas/ws"
)

// webSocket carries the protocol's byte stream over WebSocket. A node's public URL may be a path on
// a proxy, which plain TCP cannot reach.
type webSocket struct {
	net.Conn
	in   *bufio.Reader
	left int64 // the unread bytes of the current data frame
}

// dialWebSocket connects to a ws or wss URL. With a TLS configuration, it refuses plain text.
func dialWebSocket(ctx context.Context, u *url.URL, secure *tls.Config) (net.Conn, error) {
	dial := dialTCP
	switch {
	case u.Scheme == "wss":
		dial = overTLS(dial, cmp.Or(secure, new(tls.Config)))
	case u.Scheme != "ws" || secure != nil:
		return nil, fmt.Errorf("will not connect to %q", u)
	}
	conn, err := dial(ctx, hostOf(u))
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Unix(1, 0)) })
	in, _, err := ws.Dialer{}.Upgrade(conn, u)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &webSocket{Conn: conn, in: cmp.Or(in, bufio.NewReader(conn))}, nil
}

// tlsOf returns the default TLS configuration if conn is a wss connection, and otherwise nil.
func tlsOf(conn net.Conn) *tls.Config {
	if w, is := conn.(*webSocket); is {
		if _, isSecure := w.Conn.(*tls.Conn); isSecure {
			return new(tls.Config)
		}
	}
	return nil
}

func (w *webSocket) Write(b []byte) (int, error) {
	if err := w.writeFrame(ws.NewBinaryFrame(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}

// writeFrame uses a single write, because the reader goroutine sends pongs.
func (w *webSocket) writeFrame(f ws.Frame) error {
	b, err := ws.CompileFrame(ws.MaskFrame(f))
	if err == nil {
		_, err = w.Conn.Write(b)
	}
	return err
}

// Read can be repeated after a timeout.
func (w *webSocket) Read(b []byte) (int, error) {
	for w.left == 0 {
		if err := w.nextFrame(); err != nil {
			return 0, err
		}
	}
	n, err := w.in.Read(b[:min(int64(len(b)), w.left)])
	w.left -= int64(n)
	return n, err
}

// nextFrame consumes a data frame's header or a control frame, but only once all of it has arrived.
func (w *webSocket) nextFrame() error {
	h, size, err := w.peekHeader()
	switch {
	case err != nil:
		return err
	case h.OpCode == ws.OpClose:
		return io.EOF
	case h.OpCode.IsData():
		w.left = h.Length
		_, err = w.in.Discard(size)
		return err
	case h.Length > ws.MaxControlFramePayloadSize:
		return ws.ErrProtocolControlPayloadOverflow
	}
	frame, err := w.in.Peek(size + int(h.Length))
	if err == nil && h.OpCode == ws.OpPing {
		err = w.writeFrame(ws.NewPongFrame(frame[size:]))
	}
	if err == nil {
		_, err = w.in.Discard(len(frame))
	}
	return err
}

func (w *webSocket) peekHeader() (h ws.Header, size int, _ error) {
	for size = ws.MinHeaderSize; ; size++ {
		b, err := w.in.Peek(size)
		if err != nil {
			return h, 0, err
		}
		h, err = ws.ReadHeader(bytes.NewReader(b))
		if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return h, size, err
		}
	}
}
