package commit

import (
	"context"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/record"
)

// function is a write that is given as a Go function, by an operation that does more than one
// transaction can.
type function struct {
	run   func(record.Tx) error
	state atomic.Int32
	err   error      // the result of the latest run
	done  chan error // receives the outcome
}

// The states of a function.
const (
	queued = iota
	started
	cancelled
)

// call runs the function, unless its caller has given up and may have reused its variables.
func (f *function) call(tx record.Tx) error {
	if f.state.CompareAndSwap(queued, started); f.state.Load() == cancelled {
		return nil
	}
	return f.run(tx)
}

// batcher implements record.Batcher. Its View and Update bypass the queue.
type batcher struct {
	record.Store
	queues *striped.Set[committer]
}

// Records returns Options.Records as a store whose batches share the queues of s.
func (s Shards) Records() record.Batcher {
	return batcher{s.shared.options.Records, s.queues}
}

// Batch implements record.Batcher.
func (b batcher) Batch(ctx context.Context, p *record.Plan, run func(record.Tx) error) error {
	r := &request{plan: *p, owners: p.AppendOwners(nil, false)}
	if len(r.owners) > 0 {
		// Equal plans then share transactions, instead of waiting for each other's locks.
		return b.queues.At(uint64(r.owners[0])).runFunction(ctx, r, run)
	}
	all := b.queues.All()
	for _, c := range all[1:] {
		err := c.runFunction(ctx, new(request), func(record.Tx) error { return nil })
		if err != nil {
			return err
		}
	}
	return all[0].runFunction(ctx, r, run)
}

// runFunction queues a function, and waits for its outcome.
func (c *committer) runFunction(ctx context.Context, r *request, run func(record.Tx) error) error {
	f := &function{run: run, done: make(chan error, 1)}
	r.function = f
	if err := c.enqueue(r); err != nil {
		return err
	}
	c.wake()
	select {
	case err := <-f.done:
		return err
	case <-ctx.Done():
		if f.state.CompareAndSwap(queued, cancelled) {
			return record.Interrupted(ctx)
		}
		return <-f.done
	}
}

// Later implements record.Batcher.
func (b batcher) Later(run func(record.Tx) error) {
	c := b.queues.Next()
	err := c.enqueue(&request{function: &function{run: run, done: make(chan error, 1)}})
	if err == nil && !c.waking.Swap(true) {
		c.options.Clock.AfterFunc(grid.LingerTime, func() {
			c.waking.Store(false)
			c.wake()
		})
	}
}
