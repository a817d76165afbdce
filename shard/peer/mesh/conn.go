package mesh

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// Reasons why this node closed a connection.
var (
	errSilent   = errors.New("timed out reading from the node")
	errStuck    = errors.New("timed out writing to the node")
	errReplaced = errors.New("replaced by a newer connection")
	errRemoved  = errors.New("the node was removed from the topology")
	errClosing  = errors.New("this node is stopping")
	errIdle     = errors.New("the connection was idle")
	errFull     = errors.New("the reply queue for the node is full")
)

// A conn is one connection to a node. A conn for snapshots can queue messages before it is
// connected, and its handshake field is nil until then.
//
// Any goroutine may send messages. The goroutine of the conn's link reads from the socket, and a
// dedicated goroutine writes to it.
type conn struct {
	link *link
	wake chan struct{} // wakes the writer goroutine

	// The handshake and first fields are set before any goroutine reads or writes the socket.
	handshake *handshake
	first     []byte // our final handshake message, written before any frame

	lastRead atomic.Int64 // time of the last read, in µs
	writing  atomic.Int64 // start of the current write in µs, or 0
	ping     pingState    // owned by the keepalive timer

	mu struct {
		sync.Mutex
		end     error // why the connection ended, or nil while it is open
		out     outbox
		waiting int                  // bytes queued or being written
		last    uint64               // ID of the most recent outgoing call
		calls   map[uint64]peer.Done // outgoing calls awaiting a reply
		open    map[uint64]struct{}  // incoming calls awaiting a reply
		proofs  []byte               // the peer's last frameSecrets
	}
}

func newConn(l *link) *conn {
	c := &conn{link: l, wake: make(chan struct{}, 1)}
	c.mu.calls, c.mu.open = map[uint64]peer.Done{}, map[uint64]struct{}{}
	return c
}

func (c *conn) origin() grid.Origin { return c.handshake.them.origin() }

// send queues a message for the peer. The done callback receives the reply, or is nil for a one-way
// message.
func (c *conn) send(channel peer.Channel, body []byte, done peer.Done) error {
	h := head{frameType: frameMessage, channel: channel}
	c.mu.Lock()
	if c.mu.end != nil || c.mu.waiting+len(body)+headBytes > c.link.mesh.o.QueueBytesMax ||
		len(c.mu.calls) >= callsMax {
		c.mu.Unlock()
		return peer.ErrUnreachable
	}
	if done != nil {
		c.mu.last++
		h.frameType, h.call = frameCall, c.mu.last
		c.mu.calls[h.call] = done
	}
	c.add(h, body)
	c.mu.Unlock()
	c.link.counts.out()
	return nil
}

// add queues a frame and wakes the writer. The caller holds mu.
func (c *conn) add(h head, body []byte) {
	idle := c.mu.out.bytes == 0
	c.mu.out.add(h, body)
	c.mu.waiting += headBytes + len(body)
	if idle {
		c.nudge()
	}
}

// nudge wakes the connection's writer goroutine.
func (c *conn) nudge() { chans.Wake(c.wake) }

// control queues a ping or pong, even if the send queue is full.
func (c *conn) control(h head, body []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.end == nil {
		c.add(h, body)
	}
}

// answer queues the reply to an incoming call. It drops the reply if the call was already answered
// or the connection has ended.
func (c *conn) answer(h head, body []byte) {
	if len(body) > peer.BodyBytesMax {
		c.link.mesh.o.Logger.Error("dropped an oversized reply to a node",
			"node", c.link.node.number, "channel", h.channel, "bytes", len(body))
		h.frameType, body = frameTooLong, nil
	}
	c.mu.Lock()
	_, open := c.mu.open[h.call]
	if !open || c.mu.end != nil {
		c.mu.Unlock()
		return
	}
	delete(c.mu.open, h.call)
	// Replies may fill the send queue to twice its normal limit, because the peer needs them to
	// make progress.
	full := c.mu.waiting > 2*c.link.mesh.o.QueueBytesMax
	c.add(h, body)
	c.mu.Unlock()
	c.link.counts.out()
	if full {
		c.shut(errFull)
	}
}

// shut closes the connection and records why. Later calls do not replace the reason.
func (c *conn) shut(why error) {
	c.mu.Lock()
	first := c.mu.end == nil
	if first {
		c.mu.end = why
		c.mu.out = outbox{}
	}
	raw := c.handshake
	c.mu.Unlock()
	if first && raw != nil {
		raw.raw.Close() // close the socket directly, because closing the TLS layer could block
	}
	c.nudge()
}

// ended returns why the connection has ended, or nil.
func (c *conn) ended() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.end
}

// lose fails all calls that are waiting for a reply on this connection, which must already be
// closed.
func (c *conn) lose(err error) {
	for _, done := range c.forget() {
		done(nil, err)
	}
}

// forget removes and returns all calls that wait for an answer.
func (c *conn) forget() map[uint64]peer.Done {
	c.mu.Lock()
	defer c.mu.Unlock()
	calls := c.mu.calls
	c.mu.calls = nil
	return calls
}
