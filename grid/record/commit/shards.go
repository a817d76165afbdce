package commit

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

var errQueueFull = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
	Message: "the write queue of the record tables is full; slow down and retry"}

// Options configures Over. Ops and Clock are required.
type Options struct {
	Ops     []grid.Op    // operations without a Commit are ignored
	Records record.Store // must include Tables; if nil, writes fail
	Clock   clock.Clock
	Gate    *gate.Gate   // admission control; may be nil
	Logger  *slog.Logger // logs panics; may be nil
	Budgets *budget.Set  // receives the queue's metrics; may be nil
	// Linger is how long a busy node waits for a fuller group, usually DefaultLinger. Zero
	// disables the wait.
	Linger time.Duration
	// Queues is the number of independent queues. The default is one.
	Queues int
	// Groups returns how many groups of one queue may run at once. If it is nil, the answer is one.
	Groups func() int
	// GroupsMax returns how many groups of all queues may run at once. A queue uses its share while
	// enough writes wait to fill another group. It may be nil.
	GroupsMax func() int
	// FindAccount returns NOT_FOUND if a user has no account. If FindAccount is nil, every user is
	// assumed to have an account.
	FindAccount func(context.Context, grid.ID) error
	// Failed, if set, receives the error of each write before it is encoded.
	Failed func(error)
}

// shared is the state that all queues use.
type shared struct {
	options Options
	ops     []*grid.Op // indexed by kind; nil for operations without a Commit

	shortLookupsUntil atomic.Int64 // account lookups use the short timeout until then (µs)
	clients           atomic.Uint64

	committedAt atomic.Int64 // when a group last committed, in µs
	resumedAt   atomic.Int64 // when one last did after a silence

	expiries atomic.Int64 // how many expired clients to delete next
	renewed  atomic.Int64 // when a group last renewed clients, in µs
	expiring atomic.Bool  // a goroutine is deleting them
	expiry   expiry       // that goroutine's progress
}

// committer executes the writes of one queue.
type committer struct {
	*shared
	waking atomic.Bool   // a timer will call c.wake
	filled chan struct{} // ends c.await

	mu struct {
		sync.Mutex
		waiting    []*request           // in arrival order
		bytes      int                  // the size of the waiting writes
		busy       map[record.Owner]int // how many running writes have each owner
		load       load
		groups     int  // the number of running groups
		collecting bool // a goroutine is about to take the next group
		blocked    bool // the last attempt found only writes that wait for a running group
		writers    int  // writes that were in the last group to end, or queued at that time
		awaited    int  // the queue length that c.await waits for, or 0
	}
}

// Over returns a grid.Shards that executes writes to record tables itself, and passes all other
// requests to s.
func Over(s grid.Shards, o Options) Shards {
	if o.Records == nil {
		o.Records = record.None{}
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Groups == nil {
		o.Groups = func() int { return 1 }
	}
	if o.GroupsMax == nil {
		o.GroupsMax = o.Groups
	}
	o.Queues = max(1, o.Queues)
	all := &shared{options: o, ops: commitOps(o.Ops)}
	queues := striped.New(o.Queues, func(int) *committer { return newCommitter(all) })
	shards := Shards{Shards: s, shared: all, queues: queues}
	if o.Budgets != nil {
		o.Budgets.Include(shards.stats)
	}
	return shards
}

// commitOps returns the operations that have a Commit, indexed by kind.
func commitOps(all []grid.Op) []*grid.Op {
	var ops []*grid.Op
	for i := range all {
		op := &all[i]
		if op.Commit == nil {
			continue
		}
		for int(op.Kind) >= len(ops) {
			ops = append(ops, nil)
		}
		ops[op.Kind] = op
	}
	return ops
}

func newCommitter(s *shared) *committer {
	c := &committer{shared: s, filled: make(chan struct{}, 1)}
	c.mu.load.size = groupWritesMax
	c.mu.busy = map[record.Owner]int{}
	return c
}

// Shards is the result of Over.
type Shards struct {
	grid.Shards
	shared *shared
	queues *striped.Set[committer]
}

// Open implements grid.Shards. A client keeps its queue, so its connections' writes stay in order.
func (s Shards) Open(deliver grid.Deliver) grid.ShardClient {
	number := s.shared.clients.Add(1)
	return &client{ShardClient: s.Shards.Open(deliver), committer: s.queues.At(number),
		deliver: deliver, salt: record.Owner(number * 0x9E3779B97F4A7C15)}
}

// client is a grid.ShardClient that diverts record writes to the committer.
type client struct {
	grid.ShardClient
	committer *committer
	deliver   grid.Deliver
	staged    bool
	salt      record.Owner // tells the connections of different shard clients apart
}

// Write implements grid.ShardClient.
func (c *client) Write(
	slot grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	if int(kind) >= len(c.committer.ops) || c.committer.ops[kind] == nil {
		return c.ShardClient.Write(slot, kind, id, body, ref)
	}
	if err := c.committer.add(c, id, body, ref, kind); err != nil {
		return err
	}
	c.staged = true
	return nil
}

// Flush implements grid.ShardClient.
func (c *client) Flush() {
	c.ShardClient.Flush()
	if c.staged {
		c.staged = false
		c.committer.wake()
	}
}

// add queues a write.
func (c *committer) add(
	k *client, id grid.RequestID, body []byte, ref grid.Ref, kind grid.Kind,
) error {
	op := c.ops[kind]
	if c.options.Gate.Closed() {
		demand := gate.Grows
		if op.Frees {
			demand = gate.Frees
		}
		if err := c.options.Gate.Check(demand); err != nil {
			return err
		}
	}
	r := &request{client: k, op: op, id: id, ref: ref, body: slices.Clip(slices.Clone(body))}
	// The connection counts as an owner, which keeps its writes in order.
	r.owners = append(make([]record.Owner, 0, 3), k.salt+record.Owner(ref.Conn))
	if id.Seq != 0 {
		r.owners = Outcomes.AppendOwners(r.owners, []record.Value{record.UUID(id.Client)})
	}
	if op.Reads != nil {
		op.Reads(r.body, r.plan.Get)
	}
	r.owners = r.plan.AppendOwners(r.owners, false)
	return c.enqueue(r)
}
