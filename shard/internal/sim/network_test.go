package sim

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// lookEvery is how often the network opens and times out connections.
const lookEvery = 40 * time.Millisecond

// A snapshot chunk's latency and failure probability are both multiplied by piecesLarge.
const piecesLarge = 8

// tearsInFaults is the lowest probability that a snapshot chunk breaks its connection while faults are injected.
// Without it, a snapshot would be cut off only if it happened to be sent during a bad network.
const tearsInFaults = 0.02

// network simulates package mesh over TCP. A blocked message arrives late if the link is restored in time, and is
// otherwise lost with the connection. Machines are identified by address.
type network struct {
	stop chan struct{}
	// snapshots counts the snapshots sent between nodes.
	snapshots atomic.Int32
	sent      atomic.Int64 // messages between nodes, including replies; see message.count
	torn      atomic.Int32 // number of snapshot connections that broke on their own

	mu        sync.Mutex
	rand      *rand.Rand
	endpoints map[string]*endpoint // the latest process at each address
	links     map[linkKey]*link
	serial    uint64 // last link number
	cut       map[[2]string]bool
	paused    map[string]bool
	late      map[[2]string]time.Duration // extra delay by {sender, receiver}; sender "" matches all
	breaks    float64                     // probability that a message breaks its connection
	tears     float64                     // the lowest such probability for a snapshot chunk
	slow      time.Duration
}

// linkKey identifies the main or snapshot link between two endpoints, which are ordered by address.
type linkKey struct {
	ends [2]*endpoint
	bulk bool // true for the snapshot connection
}

// link is a connection between two nodes.
type link struct {
	serial uint64
	linkKey
	held time.Time // when the link became blocked; zero if it is not
	due  [2]time.Time
}

func newNetwork(seed uint64) *network {
	return &network{rand: rand.New(rand.NewPCG(seed, 1)), slow: 2 * time.Millisecond,
		stop: make(chan struct{}), endpoints: make(map[string]*endpoint),
		links: make(map[linkKey]*link), cut: make(map[[2]string]bool),
		paused: make(map[string]bool), late: make(map[[2]string]time.Duration)}
}

// run checks the connections until the network is closed.
func (n *network) run() {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			n.check()
		case <-n.stop:
			return
		}
	}
}

func (n *network) close() { close(n.stop) }

// check closes timed-out or broken connections and opens missing ones.
func (n *network) check() {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	for _, l := range n.links {
		a, b := l.ends[0], l.ends[1]
		blocked := n.blocked(a.address, b.address)
		switch {
		case !blocked:
			l.held = time.Time{}
		case l.held.IsZero():
			l.held = now
		}
		switch {
		case blocked && now.Sub(l.held) >= peer.SilenceMax, !a.knows(b) || !b.knows(a):
			n.drop(l, peer.Down, peer.Down)
		case !blocked && (a.closed || b.closed):
			n.drop(l, goneIf(b.closed), goneIf(a.closed))
		}
	}
	for _, a := range n.endpoints {
		for _, b := range n.endpoints {
			if a.address < b.address && n.rand.IntN(4) > 0 {
				n.connect(a, b)
			}
		}
	}
}

func goneIf(closed bool) peer.State {
	if closed {
		return peer.Gone
	}
	return peer.Down
}

// connect opens the main link between two nodes if needed and possible. The snapshot link opens on demand.
func (n *network) connect(a, b *endpoint) {
	key := linkKey{ends: [2]*endpoint{a, b}}
	if n.links[key] != nil || a.closed || b.closed || a.origin == 0 || b.origin == 0 ||
		n.blocked(a.address, b.address) || !a.knows(b) || !b.knows(a) {
		return
	}
	if a.awaitsPredecessorOf(b) || b.awaitsPredecessorOf(a) {
		return
	}
	if apart := a.wrongClock.Load() - b.wrongClock.Load(); !clock.Agree(time.Duration(apart)*time.Microsecond, 0) {
		return // the handshake fails
	}
	l := n.open(key)
	a.enqueue(b, item{event: peer.Up, link: l})
	b.enqueue(a, item{event: peer.Up, link: l})
}

func (n *network) open(w linkKey) *link {
	n.serial++
	n.links[w] = &link{serial: n.serial, linkKey: w}
	return n.links[w]
}

// drop closes a link. Its first endpoint receives an event with state a, and its second an event with state b.
func (n *network) drop(l *link, a, b peer.State) {
	delete(n.links, l.linkKey)
	l.ends[0].enqueue(l.ends[1], item{event: a, link: l})
	l.ends[1].enqueue(l.ends[0], item{event: b, link: l})
}

// link returns a connection between two nodes, nil if there is none.
func (n *network) link(a, b *endpoint, bulk bool) *link {
	if a.address > b.address {
		a, b = b, a
	}
	return n.links[linkKey{[2]*endpoint{a, b}, bulk}]
}

// blocked reports whether traffic between two machines is blocked in either direction.
func (n *network) blocked(a, b string) bool { return n.stuck(a, b) || n.stuck(b, a) }

// stuck reports whether traffic from the first machine to the second is blocked.
func (n *network) stuck(from, to string) bool {
	return n.cut[[2]string{from, to}] || n.paused[from] || n.paused[to]
}

// delay returns a random latency for a message.
func (n *network) delay(from, to string) time.Duration {
	return time.Duration(n.rand.Int64N(int64(n.slow))) + n.late[[2]string{"", to}] + n.late[[2]string{from, to}]
}

// change runs f under the network's lock, then wakes all receivers to recheck their queues.
func (n *network) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
	for _, s := range n.endpoints {
		for _, b := range s.boxes {
			b.kick()
		}
	}
}

// setCut cuts or restores the link from one machine to another.
func (n *network) setCut(from, to string, cut bool) {
	n.change(func() { n.cut[[2]string{from, to}] = cut })
}

// setPaused holds or releases all traffic to and from a machine.
func (n *network) setPaused(address string, paused bool) {
	n.change(func() { n.paused[address] = paused })
}

// setLate adds a delay to future messages between two machines. An empty sender matches any machine.
func (n *network) setLate(from, to string, by time.Duration) {
	n.change(func() { n.late[[2]string{from, to}] = by })
}

func (n *network) setWeather(breaks float64, slow time.Duration) {
	n.change(func() { n.breaks, n.slow = breaks, slow })
}

// tearSnapshots makes some snapshot transfers fail, until the network is healed.
func (n *network) tearSnapshots() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.tears = tearsInFaults
}

func (n *network) heal() {
	n.change(func() {
		clear(n.cut)
		clear(n.paused)
		clear(n.late)
		n.breaks = 0
		n.tears = 0
		n.slow = 2 * time.Millisecond
	})
}

// describe returns which nodes know each other, for logs.
func (n *network) describe() (all []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, s := range n.endpoints {
		all = append(all, fmt.Sprintf("%s: node %d knows %v", s.address, s.origin.Node(), s.nodes))
	}
	return all
}
