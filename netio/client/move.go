package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// The server may offer to move the session to the node of its match. The nodes make sure that no
// push is lost or repeated, so the client only has to use one link at a time; see "Moving" in
// docs/protocol.md.

const (
	// movePing is the frame id of the last frame that the old link sends before a move.
	movePing = 2
	// drainMax is how long the game's requests are held while earlier ones await their replies.
	drainMax = time.Second
)

// move is an attempt to follow an offer. Client.mu guards its fields, except for the channels.
type move struct {
	holds    bool          // only pings are sent
	pings    bool          // the writer should send movePing
	answered bool          // movePing has its reply
	drained  chan struct{} // signalled when all requests have their replies too
	cancel   context.CancelFunc
	done     chan struct{} // closed when the goroutine has ended
	secure   *tls.Config   // nil unless the old link uses TLS
	next     *link         // the new link, once it is welcomed
}

// onMove starts to follow an offer. The caller holds mu.
func (c *Client) onMove(in *pack.Cursor) {
	in.Array()
	target, err := url.Parse(string(in.String()))
	if err != nil || in.Err() != nil {
		return
	}
	if !c.options.canMove || c.mu.move != nil || c.mu.rejoining > 0 {
		return
	}
	ctx, cancel := context.WithCancel(c.life)
	m := &move{drained: make(chan struct{}, 1), cancel: cancel, done: make(chan struct{})}
	m.secure = cmp.Or(c.options.TLS, tlsOf(c.mu.link.conn))
	c.mu.move = m
	token := c.mu.resume
	go func() {
		defer close(m.done)
		defer cancel()
		next, inDoubt := c.dialMove(ctx, m, target, &token)
		c.mu.Lock()
		defer c.mu.Unlock()
		m.next = next
		c.mu.mayHaveMoved = c.mu.mayHaveMoved || inDoubt
		if next == nil {
			c.mu.move = nil // go on with the old link
			c.wake()
			return
		}
		// The old node's goodbye is on its way, unless the nodes have lost contact.
		old := c.mu.link
		time.AfterFunc(c.options.HelloIn, func() { old.conn.Close() })
	}()
}

// dialMove returns the new link, or nil. It also reports whether the session may have moved.
func (c *Client) dialMove(
	ctx context.Context, m *move, target *url.URL, token *wire.ResumeToken,
) (next *link, inDoubt bool) {
	dialing, cancel := context.WithTimeout(ctx, c.options.HelloIn)
	defer cancel()
	conn, err := dialWebSocket(dialing, target, m.secure)
	if err != nil {
		return nil, false
	}
	if !c.drain(ctx, m) {
		conn.Close()
		return nil, false
	}
	greeting, cancel := context.WithTimeout(ctx, c.options.HelloIn)
	defer cancel()
	stop := context.AfterFunc(greeting, func() { conn.Close() })
	o := c.options
	o.Credential = Credential{}
	o.moves = true
	next = &link{conn: conn, addr: hostOf(target), moved: true}
	err = next.hello(&o, token)
	if stop() && err == nil {
		return next, true
	}
	conn.Close()
	return nil, err == nil || errors.As(err, new(unanswered)) || fault.Of(err).Unknown
}

// drain stops sending, and reports whether the old node has answered everything in time.
func (c *Client) drain(ctx context.Context, m *move) bool {
	c.mu.Lock()
	m.holds = true
	m.pings = true
	c.mu.Unlock()
	c.wake()
	select {
	case <-m.drained:
		return true
	case <-time.After(drainMax):
	case <-ctx.Done():
	}
	return false
}

// appendPing appends movePing if it is due. The caller holds mu.
func (m *move) appendPing(b []byte) []byte {
	if !m.pings {
		return b
	}
	m.pings = false
	return wire.End(append(wire.Begin(b, wire.KindPing, 0, movePing), wire.EmptyArray), len(b))
}

// checkDrained lets a move go on once no request is in flight. The caller holds mu.
func (c *Client) checkDrained() {
	m := c.mu.move
	if m == nil || !m.answered || c.mu.reads.hasInFlight() || c.mu.writes.hasInFlight() {
		return
	}
	select {
	case m.drained <- struct{}{}:
	default:
	}
}

// finishMove returns the link that continues one that has ended, or nil if the client must
// reconnect.
func (c *Client) finishMove(old *link) (next *link) {
	c.mu.Lock()
	m := c.mu.move
	c.mu.Unlock()
	if m != nil {
		if !old.hasMoved() {
			m.cancel()
		}
		<-m.done
		next = m.next
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	inDoubt := c.mu.mayHaveMoved
	c.mu.mayHaveMoved = false
	c.mu.move = nil
	c.mu.leaving = true
	if next != nil && old.hasMoved() {
		c.mu.stats.Moves++
		c.mu.frameMax = int(next.welcome.FrameBytesMax)
		c.mu.trace = next.welcome.Trace
		c.mu.epoch++ // stops the old link's writer
		c.wake()
		return next
	}
	if next != nil {
		next.conn.Close()
	}
	if inDoubt {
		c.nodes.addLateHello(&old.welcome.Resume)
	}
	return nil
}

// hasMoved reports whether the link's node has handed the session over.
func (l *link) hasMoved() bool { return l.goodbye != nil && l.goodbye.Reason == wire.Moved }

// followAgain repeats the follows, which belong to a connection. The caller holds mu.
func (c *Client) followAgain() {
	var all []*Stream
	for _, s := range c.mu.streams {
		if s.unlogged {
			all = append(all, s)
		}
	}
	c.requestFollows(all)
}
