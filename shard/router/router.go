package router

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// NodeBytesMax limits the total size of unanswered requests sent to one other node.
	NodeBytesMax = 64 << 20
	// HeldBytesMax limits the memory of requests that are waiting for a retry, including overhead.
	HeldBytesMax = 64 << 20
	// ReadBytesMax limits the memory of queued queries from other nodes, including overhead.
	ReadBytesMax = 16 << 20

	defaultTimeout = 10 * time.Second
	// pause is the maximum retry backoff, and pauseMin is the initial one. The backoff starts low
	// because a migrating slot is unavailable only briefly. A new leader is tried immediately.
	pause    = 100 * time.Millisecond
	pauseMin = 2 * time.Millisecond
	// restPerRequest is how long the retry goroutine sleeps between scans, per waiting request.
	restPerRequest = 5 * time.Microsecond
	// messageBytes is the size at which a batch of requests or results is sent without waiting for
	// more.
	messageBytes = 256 << 10
)

// Host is the subset of host.Host that a Router uses.
type Host interface {
	grid.Shards
	// OpenInternal opens a shard client for internal commands.
	OpenInternal(deliver grid.Deliver) grid.ShardClient
	// Table returns the slot table; nil if there is none yet.
	Table() *shard.Table
	// Leader returns a Raft group's leader according to the local replica, or 0 if it is unknown.
	Leader(number int) uint32
}

// Options configures a Router. Host, Peers and Clock are required.
type Options struct {
	Host  Host
	Peers peer.Peers
	Clock clock.Clock
	// Repeatable, if set, reports whether commands of a given kind are safe to retry without a
	// request ID.
	Repeatable func(grid.Kind) bool
	// Replicas, if set, appends the numbers of a shard's replica nodes to out. Those nodes serve
	// stale reads when the leader is unknown.
	Replicas func(number int, out []uint32) []uint32
	// Moved, if set, is called when a shard's leader or term changes. It runs on any goroutine and
	// must not block.
	Moved func(number int)
	// Timeout is how long the router keeps retrying a request. The default is 10 s.
	Timeout time.Duration
}

// Router implements grid.Shards for all slots of the cluster. It is safe for concurrent use.
type Router struct {
	Options
	leaders [shard.ShardsMax]atomic.Uint64 // each shard's leader and term; see type leadership
	wake    chan struct{}                  // wakes the retry goroutine
	moved   atomic.Bool                    // a leader or the slot table has changed
	moves   atomic.Uint32                  // counts leader and slot table changes
	armed   atomic.Bool                    // the regular retry timer is pending
	soon    atomic.Bool                    // the timer for a shorter backoff is pending
	stop    chan struct{}
	closing sync.Once
	running sync.WaitGroup
	retries *client       // sends retries; owned by the retry goroutine
	reads   *reads        // serves the retries of reads on this node
	turn    atomic.Uint32 // round-robin counter for choosing a replica
	pool    sync.Pool     // holds *grid.Outcomes for reuse
	recycle func(*grid.Outcomes)

	readBytes atomic.Int64 // the size of all unanswered queries; see ReadBytesMax
	spawning  sync.Mutex   // orders spawn and Close

	// Every message between nodes reads these, so they need no lock.
	clients atomic.Pointer[[]*client] // indexed by their numbers; appended to under mu
	remotes sync.Map                  // node number → *remote
	links   sync.Map                  // node number → *link

	mu struct {
		sync.Mutex
		up     map[uint32]bool
		lost   []uint32 // disconnected nodes that the retry goroutine has yet to handle
		tasks  map[uint64]*task
		serial uint64
		bytes  int // total size of the requests being retried
		closed bool
		cut    bool // true while this node is cut off from the cluster
	}
}

var _ grid.Shards = (*Router)(nil)

// New starts a router and registers its message handlers with o.Peers, which must not be started
// yet. Call Close to stop the router.
func New(o Options) *Router {
	o.Timeout = cmp.Or(o.Timeout, defaultTimeout)
	r := &Router{Options: o, wake: make(chan struct{}, 1), stop: make(chan struct{})}
	r.clients.Store(new([]*client))
	r.mu.up = make(map[uint32]bool)
	r.mu.tasks = make(map[uint64]*task)
	r.recycle = r.recycleOutcomes
	r.retries = r.open(r.retried, true)
	r.reads = newReads(r, 0)
	o.Peers.Serve(peer.Requests, r.takeRequests)
	o.Peers.Serve(peer.Outcomes, r.takeOutcomes)
	o.Peers.Watch(r.nodeChanged)
	r.running.Go(r.run)
	return r
}

// Open returns a client for all slots of the cluster. Its commands go through admission control on
// the node that executes them.
func (r *Router) Open(deliver grid.Deliver) grid.ShardClient { return r.open(deliver, false) }

// OpenInternal returns a client for internal commands, which bypass admission control.
func (r *Router) OpenInternal(deliver grid.Deliver) grid.ShardClient {
	return r.open(deliver, true)
}

func (r *Router) open(deliver grid.Deliver, internal bool) *client {
	c := &client{router: r, deliver: deliver, internal: internal}
	c.inFlight.batches = make(map[uint32]*batch)
	if internal {
		c.local = r.Host.OpenInternal(c.delivered)
	} else {
		c.local = r.Host.Open(c.delivered)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	clients := *r.clients.Load()
	c.number = uint32(len(clients))
	r.clients.Store(new(append(clients, c)))
	return c
}

// Listen sets the listener for pushes of the shards that this node leads.
func (r *Router) Listen(pushes func(*grid.Effects)) { r.Host.Listen(pushes) }

// Origin returns this node's number and incarnation.
func (r *Router) Origin() grid.Origin { return r.Host.Origin() }

func (r *Router) self() uint32 { return r.Host.Origin().Node() }

// Close fails all waiting requests and stops the router's goroutines. Later failures are not
// retried.
func (r *Router) Close() {
	r.closing.Do(func() {
		r.spawning.Lock()
		close(r.stop)
		r.spawning.Unlock()
		r.running.Wait()
		r.mu.Lock()
		r.mu.closed = true
		r.mu.Unlock()
		r.answerAll(func(*client) bool { return true })
	})
}

// spawn starts a goroutine that Close waits for. After Close, it does nothing.
func (r *Router) spawn(run func()) {
	r.spawning.Lock()
	defer r.spawning.Unlock()
	if !chans.Closed(r.stop) {
		r.running.Go(run)
	}
}

// Cut sets whether this node is cut off from its cluster. On a node that is cut off, client
// requests fail with UNAVAILABLE instead of waiting, because the clients' connections are about to
// close.
func (r *Router) Cut(off bool) {
	r.mu.Lock()
	r.mu.cut = off
	r.mu.Unlock()
	if off {
		r.answerAll(func(c *client) bool { return !c.internal })
	}
}

// answerAll fails all pending requests of each client for which chosen returns true.
func (r *Router) answerAll(chosen func(*client) bool) {
	var left []*task
	r.mu.Lock()
	for serial, t := range r.mu.tasks {
		if chosen(t.client) {
			t.unknown = t.unknown || t.inFlight && t.level == command
			r.drop(serial, t)
			left = append(left, t)
		}
	}
	clients := *r.clients.Load()
	r.mu.Unlock()
	for _, t := range left {
		t.client.fail(t.ref, t.outcome())
	}
	for _, c := range clients {
		if chosen(c) {
			c.failItems(func(*batch, *item) bool { return true })
		}
	}
}

// kick wakes the retry goroutine.
func (r *Router) kick() { chans.Wake(r.wake) }

// arm wakes the retry goroutine after the maximum backoff, unless such a timer is already pending.
func (r *Router) arm() { r.kickAfter(pause, &r.armed) }

// kickAfter starts a timer that wakes the retry goroutine after d. The pending flag is set while
// the timer runs, and prevents a second timer.
func (r *Router) kickAfter(d time.Duration, pending *atomic.Bool) {
	if !pending.Load() && pending.CompareAndSwap(false, true) {
		r.Clock.AfterFunc(d, func() {
			pending.Store(false)
			r.kick()
		})
	}
}

var (
	errNoLeader = &fault.Error{Code: fault.Unavailable, Retry: 500 * time.Millisecond,
		Message: "timed out because the shard has no leader that can be reached; retry"}
	errUnknown = &fault.Error{Code: fault.Unavailable, Unknown: true, Retry: 500 * time.Millisecond,
		Message: "the shard's leader was lost before the command was acknowledged; retry with " +
			"the same request id to learn the outcome"}
	errPeerFull = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
		Message: "too many requests are in flight to this shard's leader; send fewer at a " +
			"time and retry"}
)

// leaderless reports whether err means that no leader was available, so a retry may succeed.
func leaderless(err error) bool {
	return err == grid.ErrRemote || fault.CodeOf(err) == fault.Unavailable
}
