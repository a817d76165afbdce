package mesh

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// A node holds what this process knows about one peer, and the main and snapshot links to that
// peer.
type node struct {
	mesh   *Mesh
	number uint32
	links  [2]*link // the main link (forMain) and the snapshot link (forBulk)

	offset, roundTrip atomic.Int64 // latest clock offset and round-trip time, in µs

	mu struct {
		sync.Mutex
		address     string
		state       peer.State // connection state last passed to Watch callbacks, or 0
		why         error      // error of the last connection attempt
		said        reasons    // reasons for refused connections logged since the last success
		early       int64      // when a connection was first refused for a transient reason, in µs
		incarnation uint64     // the node's highest incarnation that has connected
		instance    uint64     // random ID of the last connected process
		reached     string     // the address at which we successfully dialled the current process
	}
}

func newNode(m *Mesh, n peer.Node) *node {
	out := &node{mesh: m, number: n.Number}
	out.mu.address = n.Address
	for p := range out.links {
		out.links[p] = newLink(out, purpose(p))
	}
	return out
}

func (n *node) address() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.address
}

// move sets the current address of the node.
func (n *node) move(address string) {
	n.mu.Lock()
	moved := n.mu.address != address
	n.mu.address = address
	n.mu.Unlock()
	if moved {
		n.links[forMain].nudge()
	}
}

// known checks that a hello message comes from the expected peer. It returns a reason to refuse the
// connection if the sender is a different node, has an outdated data directory, or is a duplicate
// process.
func (n *node) known(h *hello) *peer.Refusal {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case h.number != n.number:
		return wrongNode(n.number, h)
	case h.generation < n.mesh.self.Load().generation:
		return leftBehind(h)
	case h.incarnation < n.mu.incarnation:
		return stale(h, n.mu.incarnation)
	case h.incarnation == n.mu.incarnation && n.mu.instance != 0 && h.instance != n.mu.instance:
		return twin(h)
	}
	return nil
}

// reached reports whether we have successfully dialled the node's latest process at its current
// address. Only then does "connection refused" prove that the process has exited.
func (n *node) reached() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.reached != "" && n.mu.reached == n.mu.address
}

// answered records that dialling address reached the peer. It does nothing unless instance
// identifies the peer's current process.
func (n *node) answered(address string, instance uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.mu.instance == instance {
		n.mu.reached = address
	}
}

// connected records the peer's identity and clock offset after a successful handshake.
func (n *node) connected(g *handshake) {
	n.mu.Lock()
	if g.dialed != "" {
		n.mu.reached = g.dialed
	} else if n.mu.instance != g.them.instance {
		n.mu.reached = ""
	}
	n.mu.incarnation, n.mu.instance = g.them.incarnation, g.them.instance
	n.mu.why, n.mu.said, n.mu.early = nil, 0, 0
	n.mu.Unlock()
	n.measured(g.offset, g.roundTrip)
}

func (n *node) measured(offset, roundTrip time.Duration) {
	n.offset.Store(offset.Microseconds())
	n.roundTrip.Store(roundTrip.Microseconds())
}

// refused records why a connection with this peer was refused, and logs each reason once until the
// peer next connects.
func (n *node) refused(r *peer.Refusal) {
	if quiet(r) {
		return
	}
	n.mu.Lock()
	n.mu.why = r
	fresh := !premature(r, &n.mu.early, n.mesh.o.Clock.Micros()) && n.mu.said.add(r.Reason)
	address := n.mu.address
	n.mu.Unlock()
	if fresh {
		n.mesh.logRefusal(r, "node", n.number, "address", address)
	}
}

// missed records a failed dial without logging it, since the node may simply be down.
func (n *node) missed(why error) {
	n.mu.Lock()
	n.mu.why, n.mu.early = why, 0
	n.mu.Unlock()
}

// report notifies the Watch callbacks if the peer's connection state has changed. Only the main
// link's goroutine may call report.
func (n *node) report(event peer.Event) {
	n.mu.Lock()
	same := n.mu.state == event.State
	n.mu.state = event.State
	n.mu.Unlock()
	if same {
		return
	}
	n.mesh.o.Logger.Info("the state of a node has changed", "node", n.number,
		"incarnation", event.Node.Incarnation(), "state", event.State.String())
	for _, f := range n.mesh.watchers {
		f(event)
	}
}

// close closes the main and snapshot links to the peer.
func (n *node) close(why error) {
	for _, l := range n.links {
		l.close(why)
	}
}

// follow makes n delay connecting until the goroutines of old have stopped. It is needed when a
// peer is removed (old) and then added again (n). It does nothing if old is nil.
func (n *node) follow(old *node) {
	for p, l := range n.links {
		if old != nil {
			l.before = old.links[p].ended
		}
	}
}

// left reports whether the goroutines of both links to the peer have exited.
func (n *node) left() bool {
	return chans.Closed(n.links[forMain].ended) && chans.Closed(n.links[forBulk].ended)
}
