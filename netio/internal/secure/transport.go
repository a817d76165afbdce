package secure

import (
	"net"
	"sync"
	"time"

	"github.com/panjf2000/gnet/v2"
)

// empty is the error for a read that would block.
type empty struct{}

func (empty) Error() string   { return "incomplete TLS record" }
func (empty) Timeout() bool   { return false }
func (empty) Temporary() bool { return true } // keeps crypto/tls from treating it as fatal

var errEmpty net.Error = empty{}

// transport is the net.Conn beneath crypto/tls. It blocks during the handshake and is non-blocking
// afterwards.
type transport struct {
	conn gnet.Conn

	mu     sync.Mutex
	came   sync.Cond
	in     []byte // unread input
	out    []byte // unsent handshake output
	waits  bool   // the handshake is under way
	closed bool
}

func newTransport(c gnet.Conn) *transport {
	t := &transport{conn: c, waits: true}
	t.came.L = &t.mu
	return t
}

// feed appends input and wakes the handshake.
func (t *transport) feed(b []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.in = append(t.in, b...)
	t.came.Signal()
}

// endHandshake switches to non-blocking mode and returns the unsent handshake output.
func (t *transport) endHandshake() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waits = false
	out := t.out
	t.out = nil
	return out
}

// Read returns buffered input. During the handshake, Read first sends any pending output
// asynchronously. The loop's later writes cannot overtake that output, because the client replies
// only after receiving all of it.
func (t *transport) Read(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.waits && len(t.in) == 0 && len(t.out) > 0 {
		out := t.out
		t.out = nil
		if err := t.conn.AsyncWrite(out, nil); err != nil {
			return 0, err
		}
	}
	for t.waits && len(t.in) == 0 && !t.closed {
		t.came.Wait()
	}
	switch {
	case len(t.in) > 0:
		n := copy(b, t.in)
		if t.in = t.in[n:]; len(t.in) == 0 {
			t.in = nil
		}
		return n, nil
	case t.closed:
		return 0, net.ErrClosed
	case t.conn.InboundBuffered() > 0:
		return t.conn.Read(b)
	}
	return 0, errEmpty
}

func (t *transport) Write(b []byte) (int, error) {
	t.mu.Lock()
	if t.waits {
		defer t.mu.Unlock()
		t.out = append(t.out, b...)
		return len(b), nil
	}
	t.mu.Unlock()
	return t.conn.Write(b)
}

// Close makes reads fail. Only the event loop may close the gnet connection itself.
func (t *transport) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = true
	t.came.Signal()
	return nil
}

func (t *transport) LocalAddr() net.Addr  { return t.conn.LocalAddr() }
func (t *transport) RemoteAddr() net.Addr { return t.conn.RemoteAddr() }

// Deadlines are ignored, because event loops enforce their own timeouts.

func (*transport) SetDeadline(time.Time) error      { return nil }
func (*transport) SetReadDeadline(time.Time) error  { return nil }
func (*transport) SetWriteDeadline(time.Time) error { return nil }
