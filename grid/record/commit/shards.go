package commit

import (
	"context"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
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
	// FindAccount returns NOT_FOUND if a user has no account. If FindAccount is nil, every user is
	// assumed to have an account.
	FindAccount func(context.Context, grid.ID) error
}

// committer executes the record writes of all shard clients.
type committer struct {
	expiry expiry // progress of deleting expired clients; used only by c.run

	options Options
	ops     []*grid.Op // indexed by kind; nil for operations without a Commit

	shortLookupsUntil int64 // account lookups use the short timeout until then (µs); owned by c.run

	filled chan struct{} // ends c.linger

	mu struct {
		sync.Mutex
		waiting queue
		taken   []request // writes that c.run has taken from the queue but not yet started
		load    load
		spare   queue // an empty queue whose buffers can be reused
		running bool  // a goroutine is executing c.run
		writers int   // writes running or queued when the last transaction ended
		awaited int   // the queue length that c.linger waits for, or 0
	}
}

// queue holds writes in arrival order.
type queue struct {
	requests []request
	bodies   []byte
}

// request is one queued write. Its body is stored in queue.bodies and ends at offset request.end.
type request struct {
	client *client
	op     *grid.Op
	id     grid.RequestID
	ref    grid.Ref
	end    int
	came   int64 // arrival time in microseconds
}

// reset empties the queue, and frees its buffer if a burst made it large.
func (q *queue) reset() {
	clear(q.requests)
	if cap(q.bodies) > keptBytesMax {
		q.bodies = nil
	}
	q.requests, q.bodies = q.requests[:0], q.bodies[:0]
}

// Over returns a grid.Shards that executes writes to record tables itself, and passes all other
// requests to s.
func Over(s grid.Shards, o Options) grid.Shards {
	if o.Records == nil {
		o.Records = record.None{}
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	c := &committer{options: o, filled: make(chan struct{}, 1)}
	c.mu.load.size = groupWritesMax
	if o.Budgets != nil {
		o.Budgets.Include(c.stats)
	}
	for i := range o.Ops {
		op := &o.Ops[i]
		if op.Commit == nil {
			continue
		}
		for int(op.Kind) >= len(c.ops) {
			c.ops = append(c.ops, nil)
		}
		c.ops[op.Kind] = op
	}
	return shards{s, c}
}

type shards struct {
	grid.Shards
	committer *committer
}

// Open implements grid.Shards.
func (s shards) Open(deliver grid.Deliver) grid.ShardClient {
	return &client{ShardClient: s.Shards.Open(deliver), committer: s.committer, deliver: deliver}
}

// client is a grid.ShardClient that diverts record writes to the committer.
type client struct {
	grid.ShardClient
	committer *committer
	deliver   grid.Deliver
	staged    bool

	outcomes *grid.Outcomes // write results to deliver; owned by the committer goroutine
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
	now := c.options.Clock.Micros()
	c.mu.Lock()
	defer c.mu.Unlock()
	q := &c.mu.waiting
	if len(q.bodies)+len(body)+requestBytes*len(q.requests) > QueueBytesMax {
		return errQueueFull
	}
	if err := c.mu.load.admit(id.Client, now); err != nil {
		return err
	}
	q.bodies = append(q.bodies, body...)
	q.requests = append(q.requests,
		request{client: k, op: op, id: id, ref: ref, end: len(q.bodies), came: now})
	return nil
}

// wake starts the goroutine that executes queued writes, unless the queue is empty or the goroutine
// is already running.
func (c *committer) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.mu.running && len(c.mu.waiting.requests) > 0 {
		c.mu.running = true
		go c.run()
	}
	if len(c.mu.waiting.requests) >= c.mu.awaited {
		c.endLinger()
	}
}

// run executes queued writes until the queue is empty.
func (c *committer) run() {
	g := &group{committer: c}
	for {
		runtime.Gosched() // let runnable goroutines add their writes to this batch
		c.mu.Lock()
		if len(c.mu.waiting.requests) == 0 {
			c.mu.running = false
			c.mu.Unlock()
			return
		}
		q := c.mu.waiting
		c.mu.waiting, c.mu.spare, c.mu.taken = c.mu.spare, queue{}, q.requests
		for from := 0; len(c.mu.taken) > 0; {
			from = c.serveNext(g, q.bodies, from)
		}
		q.reset()
		c.mu.spare = q
		c.linger()
		c.mu.Unlock()
	}
}

// serveNext executes as many writes from c.mu.taken as fit in one transaction. Their bodies start
// at bodies[from], and the result is the offset just past the last one. The caller must hold c.mu,
// which is released during the transaction.
func (c *committer) serveNext(g *group, bodies []byte, from int) int {
	all, n := c.mu.taken, 1
	for n < min(groupWritesMax, len(all)) && all[n].end-from <= groupBytesMax {
		n++
	}
	c.mu.taken = all[n:]
	c.mu.load.begin(n, n < len(all), c.options.Clock.Micros())
	patience := abandonAfter + 2*c.mu.load.typical()
	c.mu.Unlock()
	watchdog := c.options.Clock.AfterFunc(patience, c.abandon)
	g.serve(all[:n], bodies, from)
	watchdog.Stop()
	c.mu.Lock()
	return all[n-1].end
}
