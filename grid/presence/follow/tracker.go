package follow

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/presence"
)

// Gateway writes a Tracker's pushes to connections. Its methods must not block.
type Gateway interface {
	// Send queues a push of a status stream for the given connections, restricted to an audience.
	// It may reorder conns, and must not retain its arguments.
	Send(conns []uint64, key []byte, to grid.Audience, kind grid.Kind, body []byte)
	// Congested reports whether so much is queued that the Tracker should stop sending.
	Congested() bool
}

// Tracker holds the follows of one gateway. Its methods are safe for concurrent use.
type Tracker struct {
	open    func(grid.Deliver) grid.ShardClient
	gateway Gateway
	clock   clock.Clock
	atLevel func() bool // reports whether grid.StatusLevel is active
	wake    chan struct{}
	used    atomic.Bool // Follow or Mirror has been called; until then, pushes are ignored

	mu struct {
		sync.Mutex
		inbox
		stats Stats
		rate  rate
	}

	// The remaining fields belong to Run.
	graph
	mirror  *mirror          // nil on a single node
	moved   bool             // statuses are read from their users' slots; see grid.StatusLevel
	shards  grid.ShardClient // nil until the first query
	spare   inbox
	now     int64 // start of Run's current iteration, in µs
	queries int   // queries in flight
	stats   Stats

	unsent        int   // queries that wait for a flush; they count as in flight
	unsentRereads int   // the rereads among them
	flushPaidAt   int64 // when the debt for flushes ends, in µs; see queryCost
	flushSet      bool  // the next flush is scheduled

	queued   []*request          // follow requests that have not started, oldest first
	checking map[uint64]*request // requests with KindStatusPending queries in flight
	serial   uint64              // the latest key in checking
	closed   []uint64            // closed connections whose follows have yet to end

	waiting     map[userID]waiters // what waits for the reads in flight
	rereads     int                // reads in flight that refresh a stale user
	due         []userID           // includes all stale users, in the order of their next read
	dueLeft     int                // how many of them the current refresh may still examine
	rereadsLeft int                // how many it may still read from other nodes
	dataDebt    int64              // when the node's debt for stream data ends; see dataBurstCost
	timerSet    bool               // the next refresh is scheduled
	lost        slotSet            // slots that have lost pushes since the current scan began
	scanSlots   slotSet            // slots whose users the current scan marks as stale
	scanAt      userID             // the next user to scan, or zero between scans

	key, query, reply, event, packed, row []byte // reusable buffers
	conns                                 []uint64
}

// inbox holds the input queued for the next iteration of Run.
type inbox struct {
	tasks  []func()
	pushes grid.Effects
	closed []uint64
	lost   slotSet
	drops  uint64 // pushes dropped because the inbox was full
}

// slotSet is a bitmap of slots, as in presence.KindStatusesLost.
type slotSet [grid.Slots / 8]byte

func (s *slotSet) add(slot grid.Slot)      { s[slot/8] |= 1 << (slot % 8) }
func (s *slotSet) has(slot grid.Slot) bool { return s[slot/8]&(1<<(slot%8)) != 0 }

func (s *slotSet) addAll(bitmap []byte) {
	for i := range min(len(s), len(bitmap)) {
		s[i] |= bitmap[i]
	}
}

// Stats holds a Tracker's sizes and counters.
type Stats struct {
	Followers int    // connections that follow somebody
	Follows   int    // pairs of a connection and a user that it follows
	Users     int    // cached users
	Mirrored  int64  // bytes in the copy of other nodes' statuses
	Rate      int    // pushes received in the last full second, even about unfollowed users
	Skipped   uint64 // pushes dropped under load; the affected statuses are fetched again

	// MirrorNeeds is the size that the copy would have if every slot were like its fullest.
	MirrorNeeds int64
}

// Metrics adds the sizes and counters to r.
func (s *Stats) Metrics(r *metrics.Registry) {
	r.Gauge("throng_status_change_rate", "Status changes of the whole cluster in the last "+
		"second; on a single node, 0 until a socket follows.", s.Rate)
	r.Gauge("throng_following_sockets", "Realtime sockets that follow at least one user.",
		s.Followers)
	r.Gauge("throng_follows", "Follows that this node holds for realtime sockets.", s.Follows)
	r.Gauge("throng_followed_users", "Users whose status this node caches for followers.", s.Users)
	r.Gauge("throng_status_mirror_bytes", "Encoded size of this node's copy of the statuses "+
		"that other nodes store.", s.Mirrored)
	r.Counter("throng_status_pushes_skipped_total", "Pushes to followers skipped in a burst or "+
		"overload; the last status still arrives.", s.Skipped)
}

// rate counts pushes in the current second and the one before.
type rate struct {
	second        int64
	current, last int
}

func (r *rate) add(micros int64, n int) {
	switch second := micros / 1e6; {
	case second == r.second+1:
		*r = rate{second: second, last: r.current}
	case second > r.second:
		*r = rate{second: second}
	}
	r.current += n
}

// New returns a Tracker, which does nothing until Run is called. The open argument is
// grid.Shards.Open, and moved reports whether grid.StatusLevel is active.
func New(
	open func(grid.Deliver) grid.ShardClient, g Gateway, c clock.Clock, moved func() bool,
) *Tracker {
	return &Tracker{open: open, gateway: g, clock: c, atLevel: moved, wake: make(chan struct{}, 1),
		graph: newGraph(), checking: map[uint64]*request{}, waiting: map[userID]waiters{}}
}

// Stats returns the sizes and counters as of Run's latest iteration.
func (t *Tracker) Stats() Stats {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mu.rate.add(t.clock.Micros(), 0)
	t.mu.stats.Rate = t.mu.rate.last
	return t.mu.stats
}

// HandlePush copies a push if it concerns followers, and ignores it otherwise. Pass it every push
// that the gateway receives for a stream.
func (t *Tracker) HandlePush(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	if grid.StreamKind(key[0]) != grid.StreamStatus || len(key) != 1+len(grid.ID{}) ||
		kind == presence.KindChange || kind == grid.KindNodes || !t.used.Load() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch e := &t.mu.pushes; {
	case kind == presence.KindStatusesLost:
		t.mu.lost.addAll(body)
	case len(e.Bytes)+len(body) > InboxBytesMax:
		t.mu.lost.add(grid.SlotOfStream(key, true))
		t.mu.lost.add(grid.SlotOfStream(key, t.atLevel()))
		t.mu.drops++
	default:
		e.PushNodes(&grid.Turn{}, nil, key, kind, append(e.Begin(), body...))
		e.Select(to)
	}
	t.signal()
}

// Recheck refreshes the cached statuses that come from the chosen slots. Call it when pushes from
// these slots may have been lost.
func (t *Tracker) Recheck(chosen func(grid.Slot) bool) {
	var slots slotSet
	for s := range grid.Slot(grid.Slots) {
		if chosen(s) {
			slots.add(s)
		}
	}
	t.post(func() { t.lose(slots[:]) })
}

// post makes Run call a function. Tasks run in order.
func (t *Tracker) post(task func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mu.tasks = append(t.mu.tasks, task)
	t.signal()
}

func (t *Tracker) postAfter(d time.Duration, task func()) {
	t.clock.AfterFunc(d, func() { t.post(task) })
}

func (t *Tracker) signal() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// Run does the Tracker's work until ctx ends.
func (t *Tracker) Run(ctx context.Context) {
	for {
		select {
		case <-t.wake:
			t.turn()
		case <-ctx.Done():
			return
		}
	}
}

// turn is one iteration of Run. It processes the inbox, and then does a limited amount of each kind
// of other work.
func (t *Tracker) turn() {
	t.now = t.clock.Micros()
	if !t.moved && t.atLevel() {
		t.move()
	}
	t.handleInbox()
	t.disconnectSome()
	t.scanSome()
	t.startSome()
	t.flush(t.loadSome() + t.refreshSome())
	if t.users.len() == 0 && t.users.last() > usersKept { // release the memory
		t.graph, t.due, t.dueLeft, t.scanAt = newGraph(), nil, 0, 0
	}
	scans := t.scanAt != 0 || t.lost != (slotSet{}) || t.canLoad()
	if scans || len(t.closed) > 0 || len(t.queued) > 0 && t.hasRoom() || t.canRefresh() {
		t.signal()
	}
	if !t.timerSet && len(t.queued)+len(t.due) > 0 {
		t.timerSet = true
		t.postAfter(refreshPause, t.beginRefresh)
	}
	if t.mirror != nil {
		t.stats.Mirrored = t.mirror.bytes
	}
	t.stats.Followers, t.stats.Follows, t.stats.Users = t.followers.len(), t.follows, t.users.len()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mu.stats = t.stats
}

// move switches to the users' slots. Their logical times cannot be compared with the cached ones,
// so every status is read again.
func (t *Tracker) move() {
	t.moved = true
	t.lose(allSlots())
}

func (t *Tracker) handleInbox() {
	t.mu.Lock()
	t.spare, t.mu.inbox = t.mu.inbox, t.spare
	t.mu.rate.add(t.now, len(t.spare.pushes.Pushes)+int(t.spare.drops))
	t.mu.Unlock()
	in, e := &t.spare, &t.spare.pushes
	if in.lost != (slotSet{}) {
		t.lose(in.lost[:])
	}
	t.stats.Skipped += in.drops
	for i := range e.Pushes {
		p := &e.Pushes[i]
		t.pushed(e.Of(p.Stream), e.Of(p.Audience), p.Kind, e.Of(p.Body))
	}
	for _, task := range in.tasks {
		task()
	}
	clear(in.tasks)
	e.Reset()
	t.closed = append(t.closed, in.closed...)
	*in = inbox{tasks: in.tasks[:0], pushes: *e, closed: in.closed[:0]}
	if cap(in.tasks)+cap(e.Pushes) > bufferKept {
		*in = inbox{}
	}
}

// hasRoom reports whether more queries may start.
func (t *Tracker) hasRoom() bool { return t.queries < queriesMax && !t.gateway.Congested() }
