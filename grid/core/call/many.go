package call

import (
	"context"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
)

// queriesAtOnce is how many of a caller's queries are in flight to one shard. Together they count
// as one call in the shard's budget.
const queriesAtOnce = 128

// Queries is a set of queries of one kind whose replies are small, such as one for each user of a
// list. Its functions are never called concurrently.
type Queries struct {
	Kind  grid.Kind
	Count int
	// Body appends the body of query i to b, and returns the slot to send it to.
	Body func(i int, b []byte) (grid.Slot, []byte)
	// Result receives the reply or the error of query i, in any order. It must not retain the
	// reply. If it returns an error, QueryMany stops and returns that error.
	Result func(i int, reply []byte, err error) error
}

// QueryMany sends queries to their slots' leaders. Like Calls.Query, it checks no rights. Local
// slots answer on the caller's goroutine, and the queries for each remote shard share one round
// trip.
func QueryMany(ctx context.Context, calls grid.Calls, q Queries) error {
	if c, ok := calls.(*Client); ok {
		return c.queryMany(ctx, &q)
	}
	for i := range q.Count { // a wrapper around the client must see each query
		slot, body := q.Body(i, nil)
		reply, err := calls.Query(ctx, slot, q.Kind, body)
		if err := q.Result(i, reply, err); err != nil {
			return err
		}
	}
	return nil
}

// remoteQuery is a query for another node, and its result.
type remoteQuery struct {
	index       int
	slot        grid.Slot
	body, reply []byte
	err         error
}

// shardQueries holds the queries for one remote shard.
type shardQueries struct {
	budget *budget.Budget
	all    []remoteQuery
}

func (c *Client) queryMany(ctx context.Context, q *Queries) error {
	remote, err := c.queryLocal(q)
	if err != nil {
		return err
	}
	err = each(len(remote), slotsAtOnce, func(i int) error {
		b := c.takeBatcher()
		defer b.release()
		for some := range slices.Chunk(remote[i].all, queriesAtOnce) {
			err := remote[i].budget.Do(ctx, func() error { return b.ask(ctx, q.Kind, some) })
			if err != nil {
				return err
			}
		}
		return nil
	})
	for _, shard := range remote {
		for _, r := range shard.all {
			if err == nil {
				err = q.Result(r.index, r.reply, r.err)
			}
		}
	}
	return err
}

// queryLocal runs the queries that this node can answer, and returns the others.
func (c *Client) queryLocal(q *Queries) (remote []shardQueries, _ error) {
	b := c.takeBatcher()
	defer b.release()
	for i := range q.Count {
		slot, body := q.Body(i, b.body[:0])
		reply, err := b.shards.Read(slot, grid.Leader, q.Kind, body, b.reply[:0])
		if err != grid.ErrRemote {
			if err := q.Result(i, reply, err); err != nil {
				return nil, err
			}
			continue
		}
		shard := c.budgets.shard(slot)
		at := slices.IndexFunc(remote, func(s shardQueries) bool { return s.budget == shard })
		if at < 0 {
			at, remote = len(remote), append(remote, shardQueries{budget: shard})
		}
		remote[at].all = append(remote[at].all,
			remoteQuery{index: i, slot: slot, body: slices.Clone(body)})
	}
	return remote, nil
}

// batcher is like a worker, but has several queries in flight.
type batcher struct {
	pool   *pool[batcher]
	shards grid.ShardClient
	body   [64]byte // buffers for local queries
	reply  [512]byte

	mu      sync.Mutex
	serial  uint64        // identifies the current batch; outcomes of earlier ones are dropped
	queries []remoteQuery // the current batch
	left    int           // its unanswered queries
	done    chan struct{} // closed when left reaches zero
}

// ask sends the queries together and stores their results in them.
func (b *batcher) ask(ctx context.Context, kind grid.Kind, queries []remoteQuery) error {
	done := make(chan struct{})
	serial := b.begin(queries, done)
	defer b.begin(nil, nil)
	for i := range queries {
		q := &queries[i]
		ref := grid.Ref{Conn: serial, ID: uint32(i), Kind: kind, Slot: q.slot}
		if err := b.shards.Ask(q.slot, grid.Leader, kind, q.body, ref); err != nil {
			b.shards.Flush() // leave nothing buffered for the next caller
			return err
		}
	}
	b.shards.Flush()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return errLate
	}
}

// begin abandons the current batch and returns the serial number of the next.
func (b *batcher) begin(queries []remoteQuery, done chan struct{}) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.serial++
	b.queries, b.left, b.done = queries, len(queries), done
	return b.serial
}

// deliver implements grid.Deliver.
func (b *batcher) deliver(o *grid.Outcomes) {
	defer o.Release()
	b.mu.Lock()
	defer b.mu.Unlock()
	for at, ref := range o.Refs {
		if ref.Conn != b.serial {
			continue
		}
		q := &b.queries[ref.ID]
		q.reply, q.err = replyOf(outcome{o, at})
		if b.left--; b.left == 0 {
			close(b.done)
		}
	}
}
