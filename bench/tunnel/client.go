package tunnel

import (
	"io"
	"net"
	"sync"

	"github.com/thronggrid/throng/bench/load"
)

// frameBytesMax limits a frame from the server.
const frameBytesMax = 2 << 20

// Receiver handles a connection's input. Its methods are called one at a time and must not block.
type Receiver interface {
	// Receive handles bytes that are valid only during the call.
	Receive(b []byte)
	// Closed is called once either side has closed the connection. No calls follow it.
	Closed()
}

// Client is the load generator's end of a tunnel. It is safe for concurrent use.
type Client struct {
	socket  net.Conn
	running sync.WaitGroup

	mu        sync.Mutex
	changed   sync.Cond           // signalled when there is output or the tunnel has closed
	out       []byte              // frames that wait for the writer
	receivers map[uint32]Receiver // nil once the tunnel has closed
	lastID    uint32
}

// NewClient starts a tunnel over socket. The server at the other end must use Wrap.
func NewClient(socket net.Conn) *Client {
	t := &Client{socket: socket, receivers: make(map[uint32]Receiver)}
	t.changed.L = &t.mu
	t.running.Go(t.read)
	t.running.Go(t.write)
	return t
}

// Open opens an in-memory connection. Writes to it never block.
func (t *Client) Open(r Receiver) (io.WriteCloser, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.receivers == nil {
		return nil, net.ErrClosed
	}
	t.lastID++
	t.receivers[t.lastID] = r
	t.out = appendFrame(t.out, opOpen, t.lastID)
	t.changed.Signal()
	return clientConn{t, t.lastID}, nil
}

// Close closes the tunnel and all of its connections.
func (t *Client) Close() {
	t.socket.Close()
	t.running.Wait()
}

func (t *Client) read() {
	// Ignore the error: each receiver is notified below that its connection has closed.
	_ = load.Consume(t.socket, frameBytesMax, func(b []byte) (int, error) {
		return scan(b, t.handle), nil
	})
	t.mu.Lock()
	receivers := t.receivers
	t.receivers = nil
	t.mu.Unlock()
	t.changed.Signal()
	for _, r := range receivers {
		r.Closed()
	}
}

func (t *Client) handle(op byte, id uint32, payload []byte) {
	t.mu.Lock()
	r := t.receivers[id]
	if op == opClose {
		delete(t.receivers, id)
	}
	t.mu.Unlock()
	switch {
	case r == nil:
	case op == opClose:
		r.Closed()
	default:
		r.Receive(payload)
	}
}

func (t *Client) write() {
	defer t.socket.Close()
	for b := t.takeOutput(nil); len(b) > 0; b = t.takeOutput(b[:0]) {
		if _, err := t.socket.Write(b); err != nil {
			return
		}
	}
}

// takeOutput waits for outgoing frames and returns them. The spare slice becomes the new output
// buffer. Once the tunnel has closed, takeOutput no longer waits, and may return no frames.
func (t *Client) takeOutput(spare []byte) (frames []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.out) == 0 && t.receivers != nil {
		t.changed.Wait()
	}
	frames, t.out = t.out, spare
	return frames
}

func (t *Client) send(op byte, id uint32, payload []byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.receivers == nil {
		return net.ErrClosed
	}
	t.out = appendFrame(t.out, op, id, payload)
	t.changed.Signal()
	return nil
}

type clientConn struct {
	tunnel *Client
	id     uint32
}

func (c clientConn) Write(b []byte) (int, error) { return len(b), c.tunnel.send(opData, c.id, b) }
func (c clientConn) Close() error                { return c.tunnel.send(opClose, c.id, nil) }
