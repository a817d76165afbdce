package httpserver

import (
	"errors"
	"io"
	"time"
)

var (
	errHeadLarge = errors.New("the request headers are too large")
	errRefused   = errors.New("the request was rejected and its length is unknown")
)

// Read returns the bytes already read by the event loop first, and then reads from the socket.
func (c *conn) Read(b []byte) (n int, err error) {
	switch {
	case c.left == 0:
		return 0, errHeadLarge
	case c.left > 0:
		b = b[:min(len(b), c.left)]
		defer func() { c.left -= n }()
	}
	if len(c.begun) > 0 {
		n = copy(b, c.begun)
		c.begun = c.begun[n:]
		return n, nil
	}
	if c.reads.moves() {
		_ = c.SetReadDeadline(c.reads.set) // if this fails, the socket is closed and Read fails too
	}
	return c.Conn.Read(b)
}

// send writes to the client.
func (c *conn) send(b []byte) error {
	if c.writes.moves() {
		_ = c.SetWriteDeadline(c.writes.set)
	}
	_, err := c.Write(b)
	return err
}

// deadline is a read or write deadline that is applied lazily, to save timer updates. The socket is
// updated only before I/O, and only if its current deadline would fire too late, or too early by
// more than slack.
type deadline struct {
	wanted, set time.Time
	slack       time.Duration // how early the deadline may fire
}

// A socket deadline may fire early by up to its timeout divided by earlyParts.
const earlyParts = 64

func (d *deadline) want(now time.Time, in time.Duration) {
	d.wanted, d.slack = now.Add(in), in/earlyParts
}

// moves reports whether the wanted deadline has moved far enough that the socket needs updating. If
// so, it stores the new deadline in d.set.
func (d *deadline) moves() bool {
	if early := d.wanted.Sub(d.set); early >= 0 && early <= d.slack {
		return false
	}
	d.set = d.wanted
	return true
}

// drainedBytesMax is how much unread request body is discarded to keep a connection alive.
const drainedBytesMax = 256 << 10

// body is the current request's body.
type body struct {
	conn    *conn
	from    io.Reader
	expects bool  // the client is waiting for 100 Continue
	err     error // io.EOF once the whole body has been read
}

func (b *body) Read(to []byte) (n int, err error) {
	if b.expects {
		b.expects, b.err = false, b.conn.send([]byte("HTTP/1.1 100 Continue\r\n\r\n"))
	}
	if b.err == nil {
		n, b.err = b.from.Read(to)
	}
	return n, b.err
}

func (b *body) Close() error { return nil }

// drain discards the rest of the body and reports whether it reached the end.
func (b *body) drain() bool {
	if b.err == nil && !b.expects {
		_, _ = io.CopyN(io.Discard, b, drainedBytesMax+1)
	}
	return b.err == io.EOF
}
