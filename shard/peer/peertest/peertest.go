// Package peertest implements peer.Peers in memory for tests, with delays, message loss, partitions
// and crashes. It works inside a testing/synctest bubble.
//
// One goroutine per direction delivers messages in order. Cutting a direction drops its messages.
// Pending calls fail with peer.ErrLost immediately if both directions are cut, and otherwise after
// Silence.
package peertest

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// Silence is how long nodes take to notice a one-way partition and drop the connection.
const Silence = 4 * time.Second

// Network is a simulated network of nodes. It is safe for concurrent use.
type Network struct {
	// Delay, if set, returns the latency of a message. Set it before the first Join.
	Delay func() time.Duration
	// Loss, if set, decides whether to drop a message. A dropped call stays pending until the
	// connection ends. Set Loss before the first Join. It may be called on any goroutine.
	Loss func() bool

	clock clock.Clock

	mu    sync.Mutex
	nodes map[uint32]*Node
	cut   map[[2]uint32]bool
}

// New returns a network without nodes.
func New(c clock.Clock) *Network {
	return &Network{clock: c, nodes: make(map[uint32]*Node), cut: make(map[[2]uint32]bool)}
}

// Node implements peer.Peers for one incarnation of a node.
type Node struct {
	net     *Network
	origin  grid.Origin
	stop    chan struct{}
	once    sync.Once
	running sync.WaitGroup

	handlers [peer.ChannelsEnd]peer.Handler
	watchers []func(peer.Event)

	mu    sync.Mutex
	links map[uint32]*link // outgoing links, by node number
	calls map[uint64]call
	last  uint64
	ended bool
}

var _ peer.Peers = (*Node)(nil)

// A call is an outgoing call that is waiting for its reply.
type call struct {
	to   uint32
	done peer.Done
}

type message struct {
	channel peer.Channel
	id      uint64 // call ID; 0 for a one-way message
	answer  bool
	body    []byte
}

// A link carries messages in one direction between two nodes.
type link struct {
	queue []message
	wake  chan struct{}
	down  bool // true while the nodes are disconnected
}

// Join adds a node to the network. Register the node's handlers with Serve and Watch, and then call
// Start.
func (n *Network) Join(origin grid.Origin) *Node {
	return &Node{net: n, origin: origin, stop: make(chan struct{}),
		links: make(map[uint32]*link), calls: make(map[uint64]call)}
}

// Start connects the node to all other nodes. Any earlier node with the same number must have
// ended.
func (d *Node) Start() {
	d.net.mu.Lock()
	delete(d.net.nodes, d.origin.Node())
	others := slices.Collect(maps.Values(d.net.nodes))
	d.net.nodes[d.origin.Node()] = d
	d.net.mu.Unlock()
	for _, o := range others {
		d.open(o)
		o.open(d)
		d.notify(peer.Event{Node: o.origin, State: peer.Up})
		o.notify(peer.Event{Node: d.origin, State: peer.Up})
	}
}

// open opens the link to another node.
func (d *Node) open(to *Node) {
	w := &link{wake: make(chan struct{}, 1)}
	d.mu.Lock()
	d.links[to.origin.Node()] = w
	d.mu.Unlock()
	d.running.Go(func() { d.deliver(w, to) })
}

// deliver passes the messages queued on w to the receiving node, until either node ends.
func (d *Node) deliver(w *link, to *Node) {
	for {
		select {
		case <-w.wake:
		case <-d.stop:
			return
		case <-to.stop:
			return
		}
		for {
			d.mu.Lock()
			if len(w.queue) == 0 {
				d.mu.Unlock()
				break
			}
			p := w.queue[0]
			w.queue = w.queue[1:]
			d.mu.Unlock()
			if d.net.Delay != nil {
				clock.Wait(d.net.clock, d.net.Delay(), nil)
			}
			if !d.net.loses(d.origin.Node(), to.origin.Node()) {
				to.take(d.origin, p)
			}
		}
	}
}

// take dispatches an incoming message or reply.
func (d *Node) take(from grid.Origin, p message) {
	if chans.Closed(d.stop) {
		return
	}
	if p.answer {
		if c, ok := d.answered(p.id); ok {
			c.done(p.body, nil)
		}
		return
	}
	h := d.handlers[p.channel]
	if h == nil {
		return
	}
	var answer func([]byte)
	if p.id != 0 {
		answer = func(body []byte) {
			_ = d.send(from.Node(), message{channel: p.channel, id: p.id, answer: true, body: body})
		}
	}
	h(from, p.body, answer)
}

// answered removes and returns the pending call with the given ID.
func (d *Node) answered(id uint64) (call, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c, ok := d.calls[id]
	delete(d.calls, id)
	return c, ok
}

func (d *Node) send(to uint32, p message) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	w := d.links[to]
	if w == nil || w.down || d.ended {
		return peer.ErrUnreachable
	}
	w.queue = append(w.queue, p)
	chans.Wake(w.wake)
	return nil
}

// Tell implements peer.Peers.
func (d *Node) Tell(node uint32, c peer.Channel, body []byte) error {
	return d.send(node, message{channel: c, body: body})
}

// Call implements peer.Peers.
func (d *Node) Call(node uint32, c peer.Channel, body []byte, done peer.Done) {
	d.mu.Lock()
	d.last++
	id := d.last
	d.calls[id] = call{node, done}
	d.mu.Unlock()
	if err := d.send(node, message{channel: c, id: id, body: body}); err != nil {
		if _, ok := d.answered(id); ok {
			done(nil, err)
		}
	}
}

// Ask implements peer.Peers. It always fails, because simulated nodes have no addresses.
func (d *Node) Ask(_ string, _ peer.Channel, _ []byte, done peer.Done) {
	done(nil, peer.ErrUnreachable)
}

// Serve implements peer.Peers.
func (d *Node) Serve(c peer.Channel, h peer.Handler) { d.handlers[c] = h }

// Watch implements peer.Peers.
func (d *Node) Watch(f func(peer.Event)) { d.watchers = append(d.watchers, f) }

// SetNodes implements peer.Peers. It does nothing, because Start connects all nodes.
func (d *Node) SetNodes([]peer.Node) {}

func (d *Node) notify(e peer.Event) {
	for _, f := range d.watchers {
		f(e)
	}
}

// lose closes this node's side of a connection, fails the pending calls and notifies the Watch
// callbacks.
func (d *Node) lose(other grid.Origin, state peer.State) {
	d.mu.Lock()
	var lost []peer.Done
	for id, c := range d.calls {
		if c.to == other.Node() {
			lost = append(lost, c.done)
			delete(d.calls, id)
		}
	}
	if state == peer.Gone {
		delete(d.links, other.Node())
	} else if w := d.links[other.Node()]; w != nil {
		w.queue, w.down = nil, true
	}
	d.mu.Unlock()
	for _, done := range lost {
		done(nil, peer.ErrLost)
	}
	d.notify(peer.Event{Node: other, State: state})
}

// End simulates a crash of the node. The other nodes receive a Gone event.
func (d *Node) End() {
	d.once.Do(func() {
		d.net.mu.Lock()
		if d.net.nodes[d.origin.Node()] == d {
			delete(d.net.nodes, d.origin.Node())
		}
		others := slices.Collect(maps.Values(d.net.nodes))
		d.net.mu.Unlock()
		d.mu.Lock()
		d.ended = true
		d.mu.Unlock()
		close(d.stop)
		for _, o := range others {
			d.lose(o.origin, peer.Down)
			o.lose(d.origin, peer.Gone)
		}
	})
}

// Wait blocks until the node's goroutines have exited. Call End first.
func (d *Node) Wait() { d.running.Wait() }

// Cut blocks or restores traffic in one direction between two nodes. The nodes disconnect
// immediately if both directions are blocked, and otherwise after the Silence timeout.
func (n *Network) Cut(from, to uint32, cut bool) {
	n.mu.Lock()
	was := n.cut[[2]uint32{from, to}]
	n.cut[[2]uint32{from, to}] = cut
	both := cut && n.cut[[2]uint32{to, from}]
	a, b := n.nodes[from], n.nodes[to]
	n.mu.Unlock()
	if was == cut || a == nil || b == nil {
		return
	}
	switch {
	case both:
		n.disconnect(a, b)
	case cut:
		n.clock.AfterFunc(Silence, func() {
			if n.isCut(from, to) {
				n.disconnect(a, b)
			}
		})
	case !n.isCut(to, from):
		a.reconnect(b.origin)
		b.reconnect(a.origin)
	}
}

// reconnect restores the connection to another node if it is down.
func (d *Node) reconnect(other grid.Origin) {
	d.mu.Lock()
	w := d.links[other.Node()]
	was := w != nil && w.down
	if was {
		w.down = false
	}
	d.mu.Unlock()
	if was {
		d.notify(peer.Event{Node: other, State: peer.Up})
	}
}

// disconnect makes two nodes notice that they have lost each other.
func (n *Network) disconnect(a, b *Node) {
	a.lose(b.origin, peer.Down)
	b.lose(a.origin, peer.Down)
}

// loses reports whether a message from one node to another is lost.
func (n *Network) loses(from, to uint32) bool {
	return n.isCut(from, to) || n.Loss != nil && n.Loss()
}

func (n *Network) isCut(from, to uint32) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.cut[[2]uint32{from, to}]
}
