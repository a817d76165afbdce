package player

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/tunnel"
)

// Dialer opens a connection to one node, and passes the connection's input to r.
type Dialer func(ctx context.Context, r tunnel.Receiver) (io.WriteCloser, error)

// TCP returns a Dialer for real sockets. A nil config turns TLS off.
func TCP(addr string, config *tls.Config) Dialer {
	return func(ctx context.Context, r tunnel.Receiver) (io.WriteCloser, error) {
		conn, err := load.DialWith(ctx, load.CrowdDialer(addr), addr, config,
			func(net.Conn) error { return nil })
		if err != nil {
			return nil, err
		}
		go func() {
			defer r.Closed()
			defer conn.Close()
			_ = load.Consume(conn, 2<<10, func(b []byte) (int, error) {
				r.Receive(b)
				return len(b), nil
			})
		}()
		return conn, nil
	}
}

// exchange is a connection with one request in flight at most. While it is idle, it needs no
// goroutine, channel or buffer, so that one process can hold millions.
type exchange struct {
	mu      sync.Mutex
	conn    io.WriteCloser
	partial []byte      // the start of an incomplete message
	reply   chan []byte // receives the reply; nil unless a request is in flight
	lost    bool
}

// dial opens the connection. Its input goes to r, which must be the struct that embeds x.
func (x *exchange) dial(ctx context.Context, dial Dialer, r tunnel.Receiver) (err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.conn, err = dial(ctx, r)
	return err
}

// ask sends a request and waits for the reply. If ctx ends first, ask closes the connection,
// because a late reply would be mistaken for the reply to the next request.
func (x *exchange) ask(ctx context.Context, request []byte) ([]byte, error) {
	reply := make(chan []byte, 1)
	x.mu.Lock()
	x.reply = reply
	x.mu.Unlock()
	if !x.isOpen() {
		return nil, errLost
	}
	if _, err := x.conn.Write(request); err != nil {
		return nil, errLost
	}
	select {
	case b := <-reply:
		if b == nil {
			return nil, errLost
		}
		return b, nil
	case <-ctx.Done():
		x.conn.Close()
		return nil, ctx.Err()
	}
}

// receive passes new input to parse, after any bytes that parse left unused the last time. If parse
// fails, receive closes the connection.
func (x *exchange) receive(b []byte, parse func([]byte) (used int, err error)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.partial) > 0 {
		b = append(x.partial, b...)
	}
	used, err := parse(b)
	if x.partial = append([]byte(nil), b[used:]...); err != nil {
		x.conn.Close()
	}
}

// deliver gives a copy of b to the waiting request, or fails that request if b is nil. The caller
// holds x.mu.
func (x *exchange) deliver(b []byte) {
	if x.reply != nil {
		x.reply <- append([]byte(nil), b...)
		x.reply = nil
	}
}

// markLost marks the connection as closed and fails any request in flight. It reports whether the
// connection was open before the call.
func (x *exchange) markLost() (wasOpen bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	wasOpen, x.lost = !x.lost, true
	x.deliver(nil)
	return wasOpen
}

func (x *exchange) isOpen() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return !x.lost
}
