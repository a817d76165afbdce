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
	in    *bufio.Reader
	left  int64 // the unread bytes of the current frame
	skips bool  // that is a ping or pong; the client's own pings keep the connection alive
}

// dialWebSocket connects to a ws or wss URL. With a TLS configuration, it refuses plain text.
func dialWebSocket(ctx context.Context, address string, secure *tls.Config) (net.Conn, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	dial := dialTCP
	port := "80"
	switch {
	case u.Scheme == "wss":
		dial = overTLS(dial, cmp.Or(secure, new(tls.Config)))
		port = "443"
	case u.Scheme != "ws" || secure != nil:
		return nil, fmt.Errorf("will not connect to %q", address)
	}
	conn, err := dial(ctx, net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port)))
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

func (w *webSocket) Write(b []byte) (int, error) {
	frame, err := ws.CompileFrame(ws.MaskFrame(ws.NewBinaryFrame(b)))
	if err == nil {
		_, err = w.Conn.Write(frame)
	}
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// Read can be repeated after a timeout.
func (w *webSocket) Read(b []byte) (int, error) {
	for {
		if w.left == 0 {
			if err := w.nextFrame(); err != nil {
				return 0, err
			}
			continue
		}
		n, err := w.in.Read(b[:min(int64(len(b)), w.left)])
		w.left -= int64(n)
		if !w.skips {
			return n, err
		}
		if err != nil {
			return 0, err
		}
	}
}

// nextFrame consumes a frame's header, but only once all of it has arrived.
func (w *webSocket) nextFrame() error {
	for size := ws.MinHeaderSize; ; size++ {
		b, err := w.in.Peek(size)
		if err != nil {
			return err
		}
		h, err := ws.ReadHeader(bytes.NewReader(b))
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			continue
		}
		if err != nil {
			return err
		}
		if h.OpCode == ws.OpClose {
			return io.EOF
		}
		w.left = h.Length
		w.skips = h.OpCode.IsControl()
		_, err = w.in.Discard(size)
		return err
	}
}
