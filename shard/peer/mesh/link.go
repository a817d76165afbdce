package mesh

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// A link maintains one connection to a peer, and reconnects when the connection breaks. Each peer
// has a main link and a snapshot link. A single goroutine dials, reads and reports connection state
// changes, so messages and events stay in order.
type link struct {
	mesh    *Mesh
	node    *node
	purpose purpose
	wake    chan struct{} // wakes the link's goroutine
	before  chan struct{} // if not nil, closed when the previous link to this node has stopped
	ended   chan struct{} // closed when the link's goroutine exits
	senders atomic.Pointer[conn]
	counts  counts
	redial  redial // owned by the link's goroutine

	mu struct {
		sync.Mutex
		closed  bool
		opening *conn // queues messages until connected; snapshot link only
		next    *conn // a connection that is established but not yet being read
		live    *conn // the connection currently being read
		backoff clock.Timer
		dialing context.CancelFunc // cancels the current dial, if any
		greeted bool               // the dial in progress has sent its first handshake message
		last    uint64             // id of the newest connection
	}
}

func newLink(n *node, p purpose) *link {
	return &link{mesh: n.mesh, node: n, purpose: p, wake: make(chan struct{}, 1),
		ended: make(chan struct{})}
}

// nudge wakes the link's goroutine.
func (l *link) nudge() { chans.Wake(l.wake) }

// send queues a message on the link's current connection. The done callback receives the reply, or
// is nil for a one-way message.
func (l *link) send(c peer.Channel, body []byte, done peer.Done) error {
	to := l.senders.Load()
	if to == nil && l.purpose == forBulk {
		to = l.open()
	}
	if to == nil {
		return peer.ErrUnreachable
	}
	return to.send(c, body, done)
}

// open returns the connection for sending snapshots, and starts dialling if there is none yet.
// Messages are queued until the dial completes.
func (l *link) open() *conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if to := l.senders.Load(); to != nil || l.mu.closed {
		return to
	}
	if l.node.links[forMain].senders.Load() == nil {
		return nil // the main link is down, so do not queue messages for this node
	}
	c := cmp.Or(l.mu.next, l.mu.live)
	if c == nil {
		c = newConn(l)
		l.mu.opening = c
		l.nudge()
	}
	l.senders.Store(c)
	return c
}

// run connects to the peer and reads its messages, reconnecting until the link is closed.
func (l *link) run() {
	defer close(l.ended)
	if l.before != nil {
		<-l.before
	}
	for c := l.nextConn(); c != nil; c = l.nextConn() {
		l.readAll(c)
	}
	l.redial.finish(l)
}

// readAll starts a connection's writer and handles incoming messages until the connection ends. It
// then fails the unanswered calls.
func (l *link) readAll(c *conn) {
	began := l.mesh.o.Clock.Micros()
	c.lastRead.Store(began)
	c.followCredentials()
	l.senders.Store(c)
	written := make(chan struct{})
	go func() {
		defer close(written)
		c.write()
	}()
	l.redial.begun(l, c.origin())
	if l.purpose == forMain && c.handshake.dialed == "" && l.node.address() != "" {
		l.mesh.verify(l.node, &c.handshake.them)
	}
	err := c.read()
	c.shut(err)
	<-written
	l.mu.Lock()
	l.mu.live = nil
	l.senders.CompareAndSwap(c, nil)
	l.mu.Unlock()
	c.lose(peer.ErrLost)
	l.redial.ended(l, c.ended(), after(l.mesh.o.Clock.Micros(), began, steady))
}

// nextConn waits for a new connection to the peer, dialling if needed. It returns nil once the link
// is closed.
func (l *link) nextConn() *conn {
	for {
		l.mu.Lock()
		c := l.mu.next
		l.mu.live, l.mu.next = c, nil
		closed := l.mu.closed
		dial := l.mu.backoff == nil && l.mesh.self.Load().number != 0 && l.node.address() != "" &&
			(l.purpose == forMain || l.mu.opening != nil)
		l.mu.Unlock()
		switch {
		case closed:
			if c != nil {
				c.shut(errRemoved)
				c.lose(peer.ErrLost)
			}
			return nil
		case c != nil:
			return c
		case dial:
			if err := l.mesh.withFallback(l.dial); err != nil {
				l.fail(err)
			}
		default:
			<-l.wake
		}
	}
}

// fail records why a dial failed, fails the calls that were waiting for the connection, and
// schedules another dial.
func (l *link) fail(err error) {
	refusal := explain(err)
	switch {
	case refusal != nil:
		l.node.refused(refusal)
		if refusal.Permanent() {
			l.refused(refusal)
		}
	case !errors.Is(err, errCrossed):
		l.node.missed(err)
	}
	l.mu.Lock()
	if l.mu.next != nil || l.mu.closed {
		l.mu.Unlock()
		return
	}
	lost := l.mu.opening
	if refusal != nil && refusal.Reason == peer.Crossed {
		lost = nil // keep the queued messages for the connection that the peer dialled
	}
	if lost != nil {
		l.mu.opening = nil
		l.senders.CompareAndSwap(lost, nil)
	}
	l.mu.Unlock()
	if lost != nil {
		lost.shut(err)
		lost.lose(peer.ErrUnreachable)
	}
	l.redial.failed(l, err)
}

// settle replaces the link's connection with the newly authenticated one in g. The bytes passed as
// first are written before any queued messages. The caller holds mu.
func (l *link) settle(g *handshake, first []byte) {
	for _, old := range [...]*conn{l.mu.live, l.mu.next} {
		if old != nil {
			old.shut(errReplaced)
		}
	}
	c := l.mu.opening
	if c == nil {
		c = newConn(l)
	}
	l.mu.opening = nil
	c.mu.Lock()
	c.handshake, c.first = g, first
	c.mu.Unlock()
	if dropped := l.mu.next; dropped != nil {
		l.mesh.fails.addAll(dropped.forget(), peer.ErrLost)
	}
	l.mu.next, l.mu.last = c, g.id()
	l.node.connected(g)
	l.nudge()
}

// admit accepts or refuses a connection that the peer dialed. On an accepted connection, our final
// handshake message is written before any frame.
func (l *link) admit(g *handshake, seal func(*peer.Refusal) []byte) *peer.Refusal {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.mu.closed {
		return unknown(&g.them)
	}
	lower := g.us.number < g.them.number // the lower node number wins simultaneous dials
	have := cmp.Or(l.mu.next, l.mu.live)
	switch {
	case have != nil && have.origin() != g.them.origin():
		// The peer has restarted, so the existing connection is dead.
	case have != nil && have.handshake.dialed != "" && lower && have.handshake.id() != g.them.last,
		have == nil && l.mu.greeted && lower:
		// Both nodes dialed at the same time, so keep our connection and refuse the peer's.
		return refuse(peer.Crossed, "both nodes have dialled, and the connection of node %d stays",
			g.us.number)
	}
	if l.mu.dialing != nil {
		l.mu.dialing()
	}
	l.settle(g, seal(nil))
	return nil
}

// backOff keeps the link from dialling for d.
func (l *link) backOff(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.mu.closed {
		return
	}
	l.mu.backoff = l.mesh.o.Clock.AfterFunc(d, func() {
		l.mu.Lock()
		l.mu.backoff = nil
		l.mu.Unlock()
		l.nudge()
	})
}

// close closes the link without waiting for its goroutine to exit.
func (l *link) close(why error) {
	l.mu.Lock()
	l.mu.closed = true
	conns := [...]*conn{l.mu.opening, l.mu.next, l.mu.live}
	opening := l.mu.opening
	l.mu.opening = nil
	l.senders.Store(nil)
	if l.mu.dialing != nil {
		l.mu.dialing()
	}
	if l.mu.backoff != nil {
		l.mu.backoff.Stop()
	}
	l.mu.Unlock()
	for _, c := range conns {
		if c != nil {
			c.shut(why)
		}
	}
	if opening != nil { // fail the calls asynchronously: callbacks may need the caller's locks
		l.mesh.fails.addAll(opening.forget(), peer.ErrUnreachable)
	}
	l.nudge()
}

// report passes a connection state to the callbacks registered with Watch. It does nothing for a
// snapshot link. Only the link's goroutine may call it.
func (l *link) report(s peer.State) {
	if l.purpose == forMain && !l.mesh.closing() {
		l.node.report(peer.Event{Node: l.redial.origin, State: s,
			Silent: s == peer.Down && l.redial.silent})
	}
}

// refused notifies the Watch callbacks that the peer has permanently refused this node's
// connections.
func (l *link) refused(r *peer.Refusal) {
	if l.purpose == forMain && !l.mesh.closing() {
		l.node.report(peer.Event{Node: grid.OriginOf(l.node.number, 0),
			State: peer.Refused, Why: r})
	}
}
