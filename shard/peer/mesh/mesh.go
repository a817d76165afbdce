package mesh

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// Mesh manages a node's connections to the other nodes of its cluster. It implements peer.Peers.
type Mesh struct {
	o        Options
	instance uint64 // random ID of this process
	listener net.Listener
	handlers [peer.ChannelsEnd]peer.Handler // not changed after Start
	watchers []func(peer.Event)             // not changed after Start

	credentials atomic.Pointer[credentials]

	self       atomic.Pointer[self]
	nodes      atomic.Pointer[map[uint32]*node] // peers by node number; copy-on-write, under mu
	nodesKnown atomic.Bool                      // SetNodes was called
	fails      failures
	inbound
	running sync.WaitGroup // tracks the mesh's goroutines

	mu struct {
		sync.Mutex
		started, closed bool
		leaving         map[uint32]*node // removed nodes whose goroutines may still be running
		keepalive       clock.Timer
	}
}

var _ peer.Peers = (*Mesh)(nil)

// A self holds this node's identity in the cluster. It is zero until the node has joined.
type self struct {
	number     uint32
	cluster    grid.ID
	generation uint32
}

// Open creates a Mesh and binds its listener. It accepts connections only after Start.
func Open(o Options) (*Mesh, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	credentials, err := o.credentials()
	if err != nil {
		return nil, err
	}
	m := &Mesh{o: o}
	m.credentials.Store(credentials)
	var b [8]byte
	o.Random(b[:])
	m.instance = binary.BigEndian.Uint64(b[:])
	m.self.Store(&self{o.Number, o.Cluster, o.Generation})
	m.nodes.Store(&map[uint32]*node{})
	m.mu.leaving = map[uint32]*node{}
	m.life, m.end = context.WithCancel(context.Background())
	if o.Listen != "" {
		if m.listener, err = o.Network.Listen(o.Listen); err != nil {
			return nil, fmt.Errorf("listen for other nodes at %s: %w", o.Listen, err)
		}
		if o.Address == "" {
			m.o.Address = advertised(o.Listen, m.listener.Addr().String())
		}
	}
	return m, nil
}

// advertised returns the default address to advertise to peers. asked is the configured listen
// address, and got is the address that was bound. If asked has a host name, the result is that name
// with the bound port, because certificates must match the name. Otherwise the result is got.
func advertised(asked, got string) string {
	host, _, err := net.SplitHostPort(asked)
	_, port, err2 := net.SplitHostPort(got)
	if errors.Join(err, err2) != nil || host == "" || net.ParseIP(host) != nil {
		return got
	}
	return net.JoinHostPort(host, port)
}

// Address is the address at which others reach this node.
func (m *Mesh) Address() string { return m.o.Address }

// Serve implements peer.Peers.
func (m *Mesh) Serve(c peer.Channel, h peer.Handler) { m.handlers[c] = h }

// Watch implements peer.Peers. It may be called more than once.
func (m *Mesh) Watch(f func(peer.Event)) { m.watchers = append(m.watchers, f) }

// Start begins to send and receive messages. It is called once, after Serve and Watch.
func (m *Mesh) Start() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.mu.closed || m.mu.started {
		return
	}
	m.mu.started = true
	for _, n := range *m.nodes.Load() {
		m.start(n)
	}
	if m.listener != nil {
		m.running.Go(m.accept)
	}
	m.mu.keepalive = m.o.Clock.AfterFunc(keepaliveEvery, m.newKeepalive())
}

// start starts the goroutines that connect to the peer n.
func (m *Mesh) start(n *node) {
	for _, l := range n.links {
		m.running.Go(l.run)
	}
}

// Close closes all connections and waits for all goroutines, so callbacks must not call it. Pending
// calls fail with peer.ErrLost. Watchers are not notified.
func (m *Mesh) Close() {
	m.mu.Lock()
	closed := m.mu.closed
	m.mu.closed = true
	if m.mu.keepalive != nil {
		m.mu.keepalive.Stop()
	}
	nodes := *m.nodes.Load()
	m.nodes.Store(&map[uint32]*node{})
	m.mu.Unlock()
	if closed {
		return
	}
	if m.listener != nil {
		m.listener.Close()
	}
	m.end() // abort the handshakes and one-off calls in progress
	for _, n := range nodes {
		n.close(errClosing)
	}
	m.running.Wait()
	m.fails.wait()
}

// closing reports whether Close was called.
func (m *Mesh) closing() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.mu.closed
}

// SetSelf sets this node's number, cluster ID and recovery generation once it has joined. Call it
// before SetNodes.
func (m *Mesh) SetSelf(number uint32, cluster grid.ID, generation uint32) {
	m.self.Store(&self{number, cluster, generation})
	for _, n := range *m.nodes.Load() {
		for _, l := range n.links {
			l.nudge()
		}
	}
}

// SetNodes implements peer.Peers. It ignores an entry for this node.
func (m *Mesh) SetNodes(nodes []peer.Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.mu.closed {
		return
	}
	old := *m.nodes.Load()
	next := make(map[uint32]*node, len(nodes))
	for _, n := range nodes {
		if n.Number == m.self.Load().number || n.Number == 0 || n.Number > numberMax {
			continue
		}
		if have := old[n.Number]; have != nil {
			have.move(n.Address)
			next[n.Number] = have
			continue
		}
		next[n.Number] = newNode(m, n)
		next[n.Number].follow(m.mu.leaving[n.Number])
		if m.mu.started {
			m.start(next[n.Number])
		}
	}
	m.nodes.Store(&next)
	m.nodesKnown.Store(true)
	for number, n := range old {
		if next[number] != nil {
			continue
		}
		n.close(errRemoved)
		if m.mu.started {
			m.mu.leaving[number] = n
		}
	}
	maps.DeleteFunc(m.mu.leaving, func(_ uint32, n *node) bool { return n.left() })
}

// node returns the peer with the given node number, or nil if it is not a cluster member.
func (m *Mesh) node(number uint32) *node { return (*m.nodes.Load())[number] }

// Tell implements peer.Peers.
func (m *Mesh) Tell(node uint32, c peer.Channel, body []byte) error {
	return m.send(node, c, body, nil)
}

// Call implements peer.Peers. The callback never runs on the caller's goroutine, even if the call
// fails immediately.
func (m *Mesh) Call(node uint32, c peer.Channel, body []byte, done peer.Done) {
	if err := m.send(node, c, body, done); err != nil {
		m.fails.add(done, err)
	}
}

func (m *Mesh) send(node uint32, c peer.Channel, body []byte, done peer.Done) error {
	if len(body) > peer.BodyBytesMax {
		return peer.ErrTooLarge
	}
	n := m.node(node)
	if n == nil {
		return peer.ErrUnreachable
	}
	if c == peer.Snapshot {
		return n.links[forBulk].send(c, body, done)
	}
	return n.links[forMain].send(c, body, done)
}
