package sim

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// endpoint implements peer.Peers for one process. The network's lock guards all fields that change after it joins.
type endpoint struct {
	net        *network
	address    string
	wrongClock *atomic.Int64
	stop       chan struct{}
	handlers   [peer.ChannelsEnd]peer.Handler
	watchers   []func(peer.Event)

	origin grid.Origin // node number and incarnation; 0 until the node is reachable
	closed bool
	nodes  []peer.Node // the peers passed to SetNodes
	boxes  map[source]*inQueue
	calls  map[uint64]call
	last   uint64 // number of the newest call
}

var _ peer.Peers = (*endpoint)(nil)

// call is a request that awaits its reply.
type call struct {
	link *link
	done peer.Done
}

type message struct {
	channel peer.Channel
	id      uint64 // links a call and its reply; 0 for a one-way message
	answer  bool
	body    []byte
}

// item is a connection event or a message that a node receives from the network.
type item struct {
	link  *link
	event peer.State // a connection event, or 0 if the item is a message
	due   time.Time
	message
}

// source identifies an ordered connection from another node.
type source struct {
	*endpoint
	bulk bool
}

// inQueue holds a node's incoming messages and events from one connection, in order.
type inQueue struct {
	queue []item
	wake  chan struct{}
}

func (b *inQueue) kick() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// join creates the endpoint of a new process. Call Serve and Watch next, then begin.
func (n *network) join(address string, wrongClock *atomic.Int64) *endpoint {
	s := &endpoint{net: n, address: address, wrongClock: wrongClock, stop: make(chan struct{}),
		boxes: make(map[source]*inQueue), calls: make(map[uint64]call)}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.endpoints[address] = s
	return s
}

// begin sets the node's number and incarnation, which makes the node reachable.
func (s *endpoint) begin(o grid.Origin) {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	s.origin = o
}

// close simulates a crash: the endpoint stops sending, and its pending calls fail.
func (s *endpoint) close() {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	if s.closed {
		return
	}
	s.closed = true
	close(s.stop)
	lost := s.calls
	s.calls = make(map[uint64]call)
	go func() {
		for _, c := range lost {
			c.done(nil, peer.ErrLost)
		}
	}()
}

func (s *endpoint) knows(o *endpoint) bool {
	return slices.ContainsFunc(s.nodes, func(n peer.Node) bool { return n.Number == o.origin.Node() })
}

// enqueue queues a message or connection event from endpoint o. The caller holds the network's lock.
func (s *endpoint) enqueue(o *endpoint, i item) {
	if s.closed {
		return
	}
	key := source{o, i.link.bulk}
	b := s.boxes[key]
	if b == nil {
		b = &inQueue{wake: make(chan struct{}, 1)}
		s.boxes[key] = b
		go s.receive(b, o)
	}
	b.queue = append(b.queue, i)
	b.kick()
}

// awaitsPredecessorOf reports whether events about an earlier process of a node are still queued. The mesh has one
// goroutine for each node, so it reports those before the next connection. The caller holds the network's lock.
func (s *endpoint) awaitsPredecessorOf(o *endpoint) bool {
	for from, b := range s.boxes {
		isPredecessor := from.endpoint != o && from.origin.Node() == o.origin.Node()
		if isPredecessor && !from.bulk && len(b.queue) > 0 {
			return true
		}
	}
	return false
}

// receive delivers each queued item once its network delay has passed.
func (s *endpoint) receive(b *inQueue, from *endpoint) {
	for {
		i, pause := s.next(b, from)
		if pause == 0 {
			s.handle(i, from)
			continue
		}
		late := time.NewTimer(pause)
		select {
		case <-b.wake:
		case <-late.C:
		case <-s.stop:
			late.Stop()
			return
		}
		late.Stop()
	}
}

// next dequeues the next deliverable item, or returns how long to wait for one.
func (s *endpoint) next(b *inQueue, from *endpoint) (item, time.Duration) {
	n := s.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for len(b.queue) > 0 {
		i := b.queue[0]
		switch {
		case s.closed:
			return i, time.Hour
		case i.event != 0 && n.paused[s.address]:
			return i, time.Hour
		case i.event == 0 && n.link(s, from, i.link.bulk) != i.link: // the message's connection has closed
			b.queue = b.queue[1:]
			continue
		case i.event == 0 && n.stuck(from.address, s.address):
			return i, time.Hour
		}
		if wait := time.Until(i.due); wait > 0 {
			return i, wait
		}
		b.queue = b.queue[1:]
		return i, 0
	}
	return item{}, time.Hour
}

// handle dispatches a received event, reply or request.
func (s *endpoint) handle(i item, from *endpoint) {
	switch {
	case i.event != 0:
		if i.event != peer.Up {
			s.fail(i.link)
		}
		if i.link.bulk {
			return // watchers are not notified about snapshot connections
		}
		for _, f := range s.watchers {
			f(peer.Event{Node: from.origin, State: i.event, Silent: i.event == peer.Down})
		}
	case i.answer:
		if c, ok := s.answered(i.id); ok {
			c.done(i.body, nil)
		}
	case s.handlers[i.channel] != nil:
		var answer func([]byte)
		if i.id != 0 {
			answer = func(body []byte) {
				_ = s.send(from.origin.Node(), i.link,
					message{channel: i.channel, id: i.id, answer: true, body: body})
			}
		}
		s.handlers[i.channel](from.origin, i.body, answer)
	}
}

// fail fails the calls that went over a connection.
func (s *endpoint) fail(l *link) {
	s.net.mu.Lock()
	var lost []peer.Done
	for id, c := range s.calls {
		if c.link == l {
			lost = append(lost, c.done)
			delete(s.calls, id)
		}
	}
	s.net.mu.Unlock()
	for _, done := range lost {
		done(nil, peer.ErrLost)
	}
}

func (s *endpoint) answered(id uint64) (call, bool) {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	c, ok := s.calls[id]
	delete(s.calls, id)
	return c, ok
}

// send sends a message to a node. The optional callback receives the reply. If a non-nil link is
// given, the send fails unless that link is still the current connection to the node.
func (s *endpoint) send(node uint32, only *link, p message, done ...peer.Done) error {
	n := s.net
	n.mu.Lock()
	defer n.mu.Unlock()
	l, to := s.connection(node, p.channel == peer.Snapshot)
	if l == nil || only != nil && l != only {
		return peer.ErrUnreachable
	}
	for _, d := range done {
		s.last++
		p.id = s.last
		s.calls[p.id] = call{l, d}
	}
	breaks := n.breaks
	if l.bulk {
		breaks = max(breaks*piecesLarge, n.tears)
	}
	if n.rand.Float64() < breaks {
		n.drop(l, peer.Down, peer.Down)
		if l.bulk {
			n.torn.Add(1)
		}
		return nil
	}
	due := &l.due[0]
	if l.ends[0] == s {
		due = &l.due[1]
	}
	delay := n.delay(s.address, to.address)
	if l.bulk {
		delay *= time.Duration(1 + n.rand.IntN(piecesLarge))
	}
	if at := time.Now().Add(delay); at.After(*due) {
		*due = at
	}
	n.sent.Add(p.count())
	to.enqueue(s, item{link: l, due: *due, message: p})
	return nil
}

// connection returns the main or snapshot link to a node, opening the latter on demand. The caller holds the lock.
func (s *endpoint) connection(node uint32, bulk bool) (*link, *endpoint) {
	l, to := s.find(node, bulk)
	if l == nil && bulk {
		if l, to = s.find(node, false); l != nil {
			l = s.net.open(linkKey{l.ends, bulk})
		}
	}
	return l, to
}

func (s *endpoint) find(node uint32, bulk bool) (*link, *endpoint) {
	if s.closed {
		return nil, nil
	}
	for _, l := range s.net.links {
		for i, end := range l.ends {
			if end == s && l.bulk == bulk && l.ends[1-i].origin.Node() == node {
				return l, l.ends[1-i]
			}
		}
	}
	return nil, nil
}

// Tell implements peer.Peers.
func (s *endpoint) Tell(node uint32, c peer.Channel, body []byte) error {
	return s.send(node, nil, message{channel: c, body: body})
}

// Call implements peer.Peers.
func (s *endpoint) Call(node uint32, c peer.Channel, body []byte, done peer.Done) {
	if c == peer.Snapshot && lastPiece(body) {
		s.net.snapshots.Add(1)
	}
	if err := s.send(node, nil, message{channel: c, body: body}, done); err != nil {
		done(nil, err)
	}
}

// Ask implements peer.Peers, with a connection of its own.
func (s *endpoint) Ask(address string, c peer.Channel, body []byte, done peer.Done) {
	n := s.net
	n.mu.Lock()
	from := s.origin // 0 until the node has joined, as in the mesh
	to := n.endpoints[address]
	bad := to == nil || to.closed || to.origin == 0 || s.closed || n.blocked(s.address, address)
	delay := n.delay(s.address, address)
	n.mu.Unlock()
	if bad {
		done(nil, peer.ErrUnreachable)
		return
	}
	go func() {
		time.Sleep(delay)
		heard := make(chan []byte, 1)
		to.handlers[c](from, body, func(b []byte) { heard <- b })
		late := time.NewTimer(peer.SilenceMax)
		defer late.Stop()
		select {
		case b := <-heard:
			time.Sleep(delay)
			done(b, nil)
		case <-to.stop:
			done(nil, peer.ErrLost)
		case <-late.C:
			done(nil, peer.ErrLost)
		}
	}()
}

// Serve implements peer.Peers.
func (s *endpoint) Serve(c peer.Channel, h peer.Handler) { s.handlers[c] = h }

// Watch implements peer.Peers.
func (s *endpoint) Watch(f func(peer.Event)) { s.watchers = append(s.watchers, f) }

// SetNodes implements peer.Peers.
func (s *endpoint) SetNodes(nodes []peer.Node) {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	s.nodes = slices.Clone(nodes)
}

// lastPiece reports whether piece is the final piece of a snapshot. See package raftnet.
func lastPiece(piece []byte) bool {
	for range 3 {
		_, n := binary.Uvarint(piece)
		piece = piece[max(n, 0):]
	}
	return len(piece) == 1 && piece[0] == 3
}

// count returns the number of messages that p adds to an operation's cost. On Raft's channel, a request with entries
// also counts for its reply, and heartbeats do not count.
func (p *message) count() int64 {
	if p.channel != peer.Raft {
		return 1
	}
	var fields [9]uint64 // group, kind, two of freshness, four of the log's state, and the number of entries
	in := bytes.NewReader(p.body)
	for i := range fields {
		fields[i], _ = binary.ReadUvarint(in)
	}
	if p.answer || fields[8] == 0 {
		return 0
	}
	return 2
}
