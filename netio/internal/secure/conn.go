// Package secure adds TLS to connections on gnet event loops.
//
// crypto/tls blocks on I/O, which an event loop must not do. The handshake therefore runs on its
// own goroutine, fed by the loop. Afterwards the loop calls crypto/tls directly. Reading an
// incomplete record returns a temporary error, after which crypto/tls can continue;
// TestRecordsInPieces guards that assumption.
//
// A Conn is used like a plaintext gnet.Conn.
package secure

import (
	"crypto/tls"
	"errors"
	"io"
	"slices"

	"github.com/panjf2000/gnet/v2"
)

// Conn is a TLS connection on an event loop. All methods except Handshake must be called from the
// loop.
type Conn struct {
	gnet.Conn
	session *tls.Conn
	socket  *transport
	hidden  privateBuffers
	plain   []byte // decrypted input not yet consumed, or nil
	open    bool   // the handshake has succeeded
}

// Server wraps c as the server side of a TLS connection.
func Server(c gnet.Conn, config *tls.Config) *Conn {
	t := newTransport(c)
	session := tls.Server(t, config)
	return &Conn{Conn: c, socket: t, session: session, hidden: buffersOf(session)}
}

// Handshake blocks until the handshake finishes or Abort is called. Run it on its own goroutine
// while the loop calls Receive.
func (c *Conn) Handshake() error { return c.session.Handshake() }

// Open sends the final handshake messages and, if succeeded is set, enables reads and writes.
func (c *Conn) Open(succeeded bool) error {
	c.open = succeeded
	_, err := c.Conn.Write(c.socket.endHandshake())
	return err
}

// IsOpen reports whether the handshake is over, and has succeeded.
func (c *Conn) IsOpen() bool { return c.open }

// Receive decrypts pending input. It returns io.EOF if the client closed the TLS session.
func (c *Conn) Receive() error {
	if !c.open {
		return c.feed()
	}
	c.hidden.lend()
	defer c.hidden.release()
	for {
		if c.plain == nil {
			c.plain = takeBuffer()
		}
		c.plain = slices.Grow(c.plain, readMin)
		n, err := c.session.Read(c.plain[len(c.plain):cap(c.plain)])
		c.plain = c.plain[:len(c.plain)+n]
		if err != nil {
			c.trim()
			if errors.Is(err, errEmpty) {
				return nil
			}
			return err
		}
	}
}

// feed passes pending input to the handshake goroutine.
func (c *Conn) feed() error {
	b, err := c.Conn.Peek(-1)
	if err != nil || len(b) == 0 {
		return err
	}
	c.socket.feed(b)
	_, err = c.Conn.Discard(len(b))
	return err
}

// trim releases the plaintext buffer if it is empty.
func (c *Conn) trim() {
	if len(c.plain) == 0 && c.plain != nil {
		giveBuffer(c.plain)
		c.plain = nil
	}
}

// InboundBuffered returns the number of decrypted bytes that are buffered.
func (c *Conn) InboundBuffered() int { return len(c.plain) }

// Peek returns the next n decrypted bytes, or all if n is negative.
func (c *Conn) Peek(n int) ([]byte, error) {
	if n > len(c.plain) {
		return nil, io.ErrShortBuffer
	}
	if n < 0 {
		n = len(c.plain)
	}
	return c.plain[:n], nil
}

// Discard drops the next n decrypted bytes, or all of them if n is negative.
func (c *Conn) Discard(n int) (int, error) {
	if n < 0 || n > len(c.plain) {
		n = len(c.plain)
	}
	c.plain = c.plain[:copy(c.plain, c.plain[n:])]
	c.trim()
	return n, nil
}

// DiscardAll drops all pending input without decrypting it.
func (c *Conn) DiscardAll() {
	_, _ = c.Conn.Discard(-1)
	c.plain = nil
}

var errHandshake = errors.New("nothing can be written before the TLS handshake is over")

// Write encrypts and sends b. It fails during the handshake, when writing would deadlock the loop.
func (c *Conn) Write(b []byte) (int, error) {
	if !c.open {
		return 0, errHandshake
	}
	return c.session.Write(b)
}

// Writev encrypts and writes the parts of a message together.
func (c *Conn) Writev(parts [][]byte) (int, error) {
	b := takeBuffer()
	for _, p := range parts {
		b = append(b, p...)
	}
	n, err := c.Write(b)
	giveBuffer(b)
	return n, err
}

// CloseWrite sends a TLS close alert.
func (c *Conn) CloseWrite() error {
	if !c.open {
		return nil
	}
	return c.session.CloseWrite()
}

// Abort ends the session after its socket has closed, failing any handshake in progress.
func (c *Conn) Abort() { _ = c.socket.Close() }

// MoveTo continues the session on another handle of the same socket. The handshake must be over.
func (c *Conn) MoveTo(socket gnet.Conn) { c.Conn, c.socket.conn = socket, socket }
