package client

import (
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// CloseIn is the maximum time that Close takes.
const CloseIn = time.Second

var errClosed = fault.New(fault.Cancelled, "the client was closed")

// Close ends the session and removes it from all its streams. Pending calls return an error. If no
// server replies within CloseIn, the session expires after its grace period. Use Suspend to keep
// the session resumable.
//
// Close always returns nil. It is safe to call more than once, and on a nil Client.
func (c *Client) Close() error {
	if c == nil {
		return nil
	}
	ended, k := c.beginClose()
	if k != nil {
		select {
		case <-k.done:
		case <-ended:
		case <-time.After(c.closeIn):
		}
		c.close()
	}
	<-ended
	return nil
}

// beginClose fails all pending calls and queues the request that ends the session. k is nil if
// Close was already called or the client has already failed.
func (c *Client) beginClose() (ended chan struct{}, k *call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.isClosing():
		return c.ended, nil
	case c.mu.err != nil:
		c.close()
		return c.ended, nil
	}
	c.fail(errClosed)
	clear(c.mu.streams) // prevent rejoining
	k = c.request(&session.End.Op, &session.EndRequest{})
	c.window(k).push(k)
	close(c.closing)
	c.wake()
	return c.ended, k
}

// isClosing reports whether Close has begun.
func (c *Client) isClosing() bool { return isClosed(c.closing) }

// Suspend stops the client but leaves its session resumable for session_grace (one minute by
// default). It returns the same data as State. Pending calls return an error. The session stays
// present on its streams until it expires.
func (c *Client) Suspend() []byte {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	state := c.state(time.Now())
	if c.mu.err == nil {
		c.fail(errClosed)
	}
	c.close()
	ended := c.ended
	c.mu.Unlock()
	<-ended
	return state
}
