package httpserver

import (
	"net"
	"sync"
	"time"
)

// Read is the socket's, but for two things that net/http does for each request, and that cost more
// than a short request itself.
//
// While a handler runs, net/http reads one byte beside it, to learn whether the client has left,
// and interrupts that read afterwards. No handler here cares: who has closed its half may still
// want the answer. So that read ends at once, with nothing. Any other caller with room for one byte
// asks again, and is served.
//
// And it sets six deadlines for one read: see deadline.
func (c *conn) Read(b []byte) (int, error) {
	if c.passed = cap(b) == 1 && !c.passed; c.passed {
		return 0, nil
	}
	if len(c.begun) > 0 {
		n := copy(b, c.begun)
		c.begun = c.begun[n:]
		return n, nil
	}
	c.deadline.begin(c.Conn)
	defer c.deadline.end()
	return c.Conn.Read(b)
}

// SetReadDeadline is the socket's; a read may end a little earlier.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.deadline.want(c.Conn, t)
	return nil
}

// SetDeadline is the socket's.
func (c *conn) SetDeadline(t time.Time) error {
	c.deadline.want(c.Conn, t)
	return c.Conn.SetWriteDeadline(t)
}

// deadline is that for reads. The socket, which has a timer for it, learns of it only when somebody
// reads, and not if the one that it has is nearly as late.
type deadline struct {
	mu          sync.Mutex
	wanted, set time.Time // zero: none
	reading     bool
}

// earlyParts says by which part of its time a read may end early.
const earlyParts = 64

func (d *deadline) want(socket net.Conn, t time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.wanted = t; d.reading {
		d.apply(socket)
	}
}

func (d *deadline) begin(socket net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.reading = true
	early := d.wanted.Sub(d.set)
	if early != 0 && (d.wanted.IsZero() || early < 0 || early > time.Until(d.wanted)/earlyParts) {
		d.apply(socket)
	}
}

func (d *deadline) end() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.reading = false
}

func (d *deadline) apply(socket net.Conn) {
	d.set = d.wanted
	_ = socket.SetReadDeadline(d.set) // it fails for one that is closed, and so does the read
}
