package call

import (
	"sync"

	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/core/telemetry"
)

// pool holds idle values. Unlike sync.Pool it never drops one, because a shard client cannot be
// closed. It needs no size limit, because package budget limits the requests in flight.
type pool[T any] struct {
	mu   sync.Mutex
	idle []*T
}

func newPools[T any](count int) *striped.Set[pool[T]] {
	return striped.New(count, func(int) *pool[T] { return new(pool[T]) })
}

// take returns an idle value, or nil.
func (p *pool[T]) take() *T {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return nil
	}
	x := p.idle[last]
	p.idle = p.idle[:last]
	return x
}

func (p *pool[T]) put(x *T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, x)
}

// take returns an idle worker, or a new one. The caller must release it.
func (c *Client) take(r *telemetry.Request) *worker {
	p := c.workers.Next()
	w := p.take()
	if w == nil {
		w = &worker{pool: p, ids: c.IDs, budgets: c.budgets, outcomes: make(chan outcome, 1)}
		w.shards = c.options.Shards.Open(w.deliver)
	}
	w.request = r
	return w
}

func (w *worker) release() { w.pool.put(w) }

// takeBatcher returns an idle batcher, or a new one. The caller must release it.
func (c *Client) takeBatcher() *batcher {
	p := c.batchers.Next()
	b := p.take()
	if b == nil {
		b = &batcher{pool: p}
		b.shards = c.options.Shards.Open(b.deliver)
	}
	return b
}

func (b *batcher) release() { b.pool.put(b) }
