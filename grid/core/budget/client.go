package budget

import (
	"context"
	"sync"

	"github.com/thronggrid/throng/grid/fault"
)

// ErrAbandoned ends a function whose client has gone before its first write.
var ErrAbandoned = fault.New(fault.Cancelled,
	"the client closed its connection, so the function was stopped before it wrote anything")

// Client is a context for a function whose client may leave before the reply. Such a client usually
// retries, so the function then stops. If it has begun to write, it finishes instead, because
// stopping would leave it half done. A Client is safe for concurrent use.
type Client struct {
	context.Context

	mu      sync.Mutex
	gone    bool
	written bool
	cancels []context.CancelFunc
}

type clientKey struct{}

// Value implements context.Context.
func (c *Client) Value(key any) any {
	if key == (clientKey{}) {
		return c
	}
	return c.Context.Value(key)
}

func clientOf(ctx context.Context) *Client {
	c, _ := ctx.Value(clientKey{}).(*Client)
	return c
}

// Leave records that the client has gone. It does not block.
func (c *Client) Leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gone = true
	// Cancel under the lock, so that no write can begin with a context that is about to end.
	for _, cancel := range c.cancels {
		cancel()
	}
	c.cancels = nil
}

// Written reports whether the function has begun a write.
func (c *Client) Written() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.written
}

// Abandoned reports whether the function of ctx must stop, because its client has gone.
func Abandoned(ctx context.Context) bool {
	c := clientOf(ctx)
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gone && !c.written
}

// CancelIfAbandoned calls cancel if the client of ctx leaves, or has left, before the first write.
func CancelIfAbandoned(ctx context.Context, cancel context.CancelFunc) {
	c := clientOf(ctx)
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.written:
	case c.gone:
		cancel()
	default:
		c.cancels = append(c.cancels, cancel)
	}
}

// BeginWrite must precede each write. It returns ErrAbandoned if ctx was cancelled because its
// client has gone. Otherwise the function is no longer stopped for that reason.
func BeginWrite(ctx context.Context) error {
	c := clientOf(ctx)
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	// Code that must finish in any case uses a context that is not cancelled.
	if c.gone && !c.written && ctx.Err() != nil {
		return ErrAbandoned
	}
	c.written = true
	c.cancels = nil
	return nil
}
