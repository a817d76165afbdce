package follow

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/presence"
)

// Gateway writes a Tracker's pushes to connections. Its methods must not block, and must be safe
// for concurrent use.
type Gateway interface {
	// Send queues a push of a status stream for the given connections, restricted to an audience.
	// It may change conns, and must not retain its arguments. A number may include Stored.
	Send(conns []uint64, key []byte, to grid.Audience, kind grid.Kind, body []byte)
	// Congested reports whether so much is queued that the Tracker should stop sending.
	Congested() bool
}

// Tracker holds the follows of one gateway. Its methods are safe for concurrent use.
type Tracker struct {
	shared
	partitions []*partition
	used       atomic.Bool // pushes are ignored until the first follow, or Mirror
}

// shared is the part of a Tracker that its partitions use.
type shared struct {
	open    func(grid.Deliver) grid.ShardClient
	gateway Gateway
	clock   clock.Clock
	mirror  atomic.Pointer[mirror] // nil on a single node
	count   int                    // of the partitions
}

// share returns one partition's part of a limit that protects other nodes.
func (s *shared) share(limit int) int { return limit / s.count }

// New returns a Tracker for a gateway with the given number of event loops. It does nothing until
// Run is called. The open argument is grid.Shards.Open.
func New(open func(grid.Deliver) grid.ShardClient, g Gateway, loops int, c clock.Clock) *Tracker {
	partitions := striped.Count(loops)
	t := &Tracker{open: open, gateway: g, clock: c, count: partitions}
	for range partitions {
		t.partitions = append(t.partitions, newPartition(&t.shared))
	}
	return t
}

// Run does the Tracker's work until ctx ends.
func (t *Tracker) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, p := range t.partitions {
		running.Go(func() { p.run(ctx) })
	}
	running.Wait()
}

// partitionOf returns the partition that serves a connection, or loads a slot.
func (t *Tracker) partitionOf(number uint64) *partition {
	return t.partitions[number%uint64(len(t.partitions))]
}

// Follow makes a connection follow users, and takes ownership of the list. The caller must limit
// how many calls are outstanding.
//
// The done callback receives the encoded statuses (see KindFollow) or an error. It runs on the
// goroutine that calls Gateway.Send for this connection, and must not block. After an error, some
// of the users may be followed.
func (t *Tracker) Follow(conn uint64, users Users, done func(reply []byte, err error)) {
	t.used.Store(true)
	p := t.partitionOf(conn)
	p.post(func() { p.enqueue(&request{conn: conn, users: users, done: done}) })
}

// Unfollow ends a connection's follows of the given users, and takes ownership of the list. No
// event about these users is sent to the connection after the callback, which must not block.
func (t *Tracker) Unfollow(conn uint64, users Users, done func()) {
	p := t.partitionOf(conn)
	p.post(func() {
		p.unfollow(conn, users)
		done()
	})
}

// Disconnect ends all follows of a connection, whose number must not be used again.
func (t *Tracker) Disconnect(conn uint64) {
	if t.used.Load() {
		t.partitionOf(conn).postClosed(conn)
	}
}

// HandlePush copies a push if it concerns followers, and ignores it otherwise. Pass it every push
// that the gateway receives for a stream.
func (t *Tracker) HandlePush(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	if grid.StreamKind(key[0]) != grid.StreamStatus || len(key) != 1+len(grid.ID{}) ||
		kind == presence.KindChange || kind == grid.KindNodes || !t.used.Load() {
		return
	}
	if kind == presence.KindStatusesLost {
		t.Recheck(grid.SlotsOfBitmap(body))
		return
	}
	if m := t.mirror.Load(); m != nil && kind == presence.KindStatusChange {
		m.change(key, body) // first, for I5
	}
	for _, p := range t.partitions {
		p.postPush(key, to, kind, body)
	}
}

// Recheck refreshes the cached statuses that come from the given slots. Call it when pushes from
// these slots may have been lost.
func (t *Tracker) Recheck(slots *grid.SlotSet) {
	if m := t.mirror.Load(); m != nil {
		m.lose(slots) // first, for I5
	}
	for _, p := range t.partitions {
		p.postLoss(slots)
	}
}

// Mirror makes the Tracker keep all statuses, so that a follow asks no other node. Call it once
// HandlePush receives the gateway's pushes.
//
// An online player takes about 38 bytes, plus the status. Every slot has an equal share of
// bytesMax. Follows of the users in a slot that exceeds it ask the slot's leader.
func (t *Tracker) Mirror(bytesMax int64) {
	t.used.Store(true)
	t.mirror.Store(newMirror(bytesMax, t.scheduleLoad))
	t.Recheck(grid.EverySlot())
}

// scheduleLoad makes a partition load a slot into the mirror, after a pause.
func (t *Tracker) scheduleLoad(at grid.Slot, pause time.Duration) {
	p := t.partitionOf(uint64(at))
	enqueue := func() { p.unloaded = append(p.unloaded, at) }
	if pause == 0 {
		p.post(enqueue)
	} else {
		p.postAfter(pause, enqueue)
	}
}

// Online returns the users who appear online in the mirror, and the users whose slots are not
// mirrored.
func (t *Tracker) Online(users []grid.ID) (online, unknown []grid.ID) {
	m := t.mirror.Load()
	if m == nil {
		return nil, users
	}
	var row []byte
	var v version
	for _, user := range users {
		row, v = m.read(user, row[:0])
		if v == 0 {
			unknown = append(unknown, user)
		} else if len(row) > 0 {
			online = append(online, user)
		}
	}
	return online, unknown
}
