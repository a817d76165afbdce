package router

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/peer"
)

// client implements grid.ShardClient. Only one goroutine may use it, except for the inFlight field,
// which has a lock.
type client struct {
	router   *Router
	deliver  grid.Deliver
	local    grid.ShardClient // client for the shards that this node leads
	internal bool             // if set, commands bypass admission control
	number   uint32
	staged   []*batch // unsent requests, one batch per node; node 0 means an unknown leader
	last     uint32   // sequence number of the newest request batch

	inFlight struct {
		sync.Mutex
		batches map[uint32]*batch
		free    []*batch
	}
}

// link counts the bytes in flight to a node from all clients. Node 0 stands for an unknown leader.
type link struct {
	node     uint32
	inFlight atomic.Int64 // total size of the node's unanswered requests, in bytes
}

func (r *Router) link(node uint32) *link {
	to, found := r.links.Load(node)
	if !found {
		to, _ = r.links.LoadOrStore(node, &link{node: node})
	}
	return to.(*link)
}

// A batch is a group of requests sent to one node in a single message.
type batch struct {
	number uint32
	moves  uint32 // count of leader changes when the batch was created
	*link
	until int64  // deadline of the batch's requests, in µs
	bytes []byte // the encoded message
	items []item
	open  int // number of requests still awaiting a result
}

// item is one request of a batch.
type item struct {
	ref   grid.Ref
	from  uint32 // offset of the encoded command in batch.bytes
	to    uint32
	level byte // a read's consistency level, or 0xff for a write
	hasID bool // true for a write that has a request id
	done  bool
}

// Write queues a command for the leader of the slot's shard. Flush sends it.
func (c *client) Write(
	s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	node := c.router.leader(s, kind)
	if node == c.router.self() {
		err := c.local.Write(s, kind, id, body, ref)
		if err == nil || !leaderless(err) {
			return err
		}
		node = 0
	}
	return c.stage(node, &slot.Command{Slot: s, Kind: kind, ID: id, Body: body}, command, ref)
}

// Confirm queues the leadership check for a linearizable read. It returns grid.ErrRemote if this
// node does not lead the slot's shard.
func (c *client) Confirm(s grid.Slot, ref grid.Ref) error {
	if c.router.leader(s, ref.Kind) != c.router.self() {
		return grid.ErrRemote
	}
	err := c.local.Confirm(s, ref)
	if err != nil && leaderless(err) {
		return grid.ErrRemote
	}
	return err
}

// Read answers a query on this node, or returns grid.ErrRemote if the query must go to another
// node.
func (c *client) Read(
	s grid.Slot, level grid.Level, kind grid.Kind, body, out []byte,
) ([]byte, error) {
	if level != grid.Stale && c.router.leader(s, kind) != c.router.self() {
		return out, grid.ErrRemote
	}
	reply, err := c.local.Read(s, level, kind, body, out)
	if err == nil || err == grid.ErrPartial || !leaderless(err) {
		return reply, err
	}
	return out, grid.ErrRemote
}

// Ask queues a query for the leader of the slot's shard. Flush sends it.
func (c *client) Ask(
	s grid.Slot, level grid.Level, kind grid.Kind, body []byte, ref grid.Ref,
) error {
	node := c.router.leader(s, kind)
	if node == c.router.self() {
		node = 0 // the local read has already failed, so treat the leader as unknown
	}
	if node == 0 && level == grid.Stale {
		node = c.router.replica(c.router.shardOf(s, kind))
	}
	return c.stage(node, &slot.Command{Slot: s, Kind: kind, Body: body}, byte(level), ref)
}

// stage adds a request to the unsent batch for a node. It sends the batch early if it grows beyond
// messageBytes.
func (c *client) stage(node uint32, cmd *slot.Command, level byte, ref grid.Ref) error {
	if cmd.Slot >= grid.Slots {
		return fault.New(fault.InvalidArgument, "slot %d: there are %d", cmd.Slot, grid.Slots)
	}
	b := c.batch(node)
	if b.inFlight.Load()+int64(len(b.bytes)+len(cmd.Body)) > NodeBytesMax {
		return errPeerFull
	}
	b.bytes = append(b.bytes, level, 0, 0, 0, 0)
	from := len(b.bytes)
	b.bytes = cmd.Append(b.bytes)
	binary.BigEndian.PutUint32(b.bytes[from-4:], uint32(len(b.bytes)-from))
	ref.Slot = cmd.Slot
	b.items = append(b.items, item{ref: ref, from: uint32(from), to: uint32(len(b.bytes)),
		level: level, hasID: cmd.ID.Seq != 0})
	if len(b.bytes) > messageBytes {
		c.staged = slices.DeleteFunc(c.staged, func(s *batch) bool { return s == b })
		c.send(b)
	}
	return nil
}

// batch returns the batch of unsent requests for a node, creating the batch if necessary.
func (c *client) batch(node uint32) *batch {
	for _, b := range c.staged {
		if b.node == node {
			return b
		}
	}
	c.inFlight.Lock()
	b := &batch{}
	if n := len(c.inFlight.free); n > 0 {
		b, c.inFlight.free = c.inFlight.free[n-1], c.inFlight.free[:n-1]
	}
	c.inFlight.Unlock()
	c.last++
	b.number, b.link, b.moves = c.last, c.router.link(node), c.router.moves.Load()
	b.bytes = appendHead(b.bytes[:0], c.internal, c.number, b.number)
	c.staged = append(c.staged, b)
	return b
}

// Flush sends all queued requests.
func (c *client) Flush() {
	c.local.Flush()
	for _, b := range c.staged {
		if len(b.items) > 0 {
			c.send(b)
		} else {
			c.inFlight.Lock()
			c.reuse(b)
			c.inFlight.Unlock()
		}
	}
	c.staged = c.staged[:0]
}

// send sends a batch of requests to its node, and tracks them until they are answered.
func (c *client) send(b *batch) {
	r := c.router
	b.open, b.until = len(b.items), r.deadline()
	b.inFlight.Add(int64(len(b.bytes)))
	node, number, moves := b.node, b.number, b.moves
	var message []byte
	if node != 0 {
		message = slices.Clone(b.bytes)
	}
	c.inFlight.Lock()
	c.inFlight.batches[number] = b
	c.inFlight.Unlock()
	if node == 0 || r.Peers.Tell(node, peer.Requests, message) != nil {
		c.giveUp(func(f *batch, _ *item) bool { return f.number == number }, false)
		return
	}
	if r.arm(); r.moves.Load() != moves { // a leader has changed since the batch was created
		r.recheck()
	}
}

// reuse returns a batch to the free list. The caller holds the inFlight lock.
func (c *client) reuse(b *batch) {
	if cap(b.bytes) <= messageBytes && len(c.inFlight.free) < batchesKept {
		b.bytes, b.items = b.bytes[:0], b.items[:0]
		c.inFlight.free = append(c.inFlight.free, b)
	}
}

// batchesKept is how many empty request batches a client keeps for reuse.
const batchesKept = 16

// settle marks a request as done, and frees its batch if all the batch's requests are done. The
// caller holds the inFlight lock.
func (c *client) settle(b *batch, i *item) {
	i.done = true
	if b.open--; b.open == 0 {
		delete(c.inFlight.batches, b.number)
		b.inFlight.Add(-int64(len(b.bytes)))
		c.reuse(b)
	}
}

// A lostItem is a forwarded request whose reply is no longer awaited. The request will be retried
// or failed.
type lostItem struct {
	ref     grid.Ref
	level   byte
	hasID   bool
	request []byte
	until   int64 // the request's deadline, in µs
}

// takeOut removes the in-flight requests for which chosen returns true, and returns copies of them.
func (c *client) takeOut(chosen func(*batch, *item) bool) (out []lostItem) {
	c.inFlight.Lock()
	defer c.inFlight.Unlock()
	for _, b := range c.inFlight.batches {
		for i := range b.items {
			if t := &b.items[i]; !t.done && chosen(b, t) {
				out = append(out, lostItem{t.ref, t.level, t.hasID,
					slices.Clone(b.bytes[t.from:t.to]), b.until})
				c.settle(b, t)
				if b.open == 0 {
					break
				}
			}
		}
	}
	return out
}

// giveUp stops waiting for the in-flight requests that chosen selects, and retries them where that
// is safe. Set unknown if the requests may already have been executed.
func (c *client) giveUp(chosen func(*batch, *item) bool, unknown bool) {
	for _, t := range c.takeOut(chosen) {
		c.router.hold(c, t.ref, t.level, t.hasID, t.request, unknown && t.level == command, t.until)
	}
}

// failItems fails the in-flight requests for which chosen returns true.
func (c *client) failItems(chosen func(*batch, *item) bool) {
	for _, t := range c.takeOut(chosen) {
		if t.level == command {
			c.fail(t.ref, errUnknown)
		} else {
			c.fail(t.ref, errNoLeader)
		}
	}
}

// fail answers a request with an error.
func (c *client) fail(ref grid.Ref, err error) {
	c.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Err: err})
}

// delivered passes request results from this node's shards to the caller. Commands that found no
// leader are retried instead.
func (c *client) delivered(o *grid.Outcomes) {
	if o.Err == nil || !leaderless(o.Err) {
		c.deliver(o)
		return
	}
	if o.Confirmed {
		o.Err = grid.ErrRemote
	}
	if o.Confirmed || len(o.Bytes) == 0 {
		c.deliver(o)
		return
	}
	unknown, until := fault.Of(o.Err).Unknown, c.router.deadline()
	in := pack.NewCursor(o.Bytes)
	for _, ref := range o.Refs {
		from := in.Offset()
		var cmd slot.Command
		if err := cmd.Decode(&in); err != nil {
			c.fail(ref, fault.New(fault.Internal, "decode a command for retry: %v", err))
			continue
		}
		ref.Slot = cmd.Slot
		c.router.hold(c, ref, command, cmd.ID.Seq != 0,
			slices.Clone(o.Bytes[from:in.Offset()]), unknown, until)
	}
	o.Release()
}
