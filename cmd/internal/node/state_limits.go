package node

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// recountInterval is how often the node counts its boards, channels and other totals that have a
// limit.
const recountInterval = time.Second

// stateLimits enforces limits on totals, such as the number of boards, by counting periodically.
// Each such limit stays disabled until the count reaches the configured maximum. All other limits
// on game state are always enabled.
type stateLimits struct {
	count func() []slot.Sizes
	put   func(grid.Limits)
	stop  chan struct{}
	done  chan struct{}

	mu struct {
		sync.Mutex
		limits grid.Limits // the configured limits
	}
}

// startStateLimits starts enforcing the limits on game state. It calls count to measure the state
// and put to apply the resulting limits, immediately and then periodically until close is called.
func startStateLimits(
	limits grid.Limits, count func() []slot.Sizes, put func(grid.Limits),
) *stateLimits {
	b := &stateLimits{count: count, put: put, stop: make(chan struct{}), done: make(chan struct{})}
	b.set(limits)
	go b.run()
	return b
}

func (b *stateLimits) run() {
	defer close(b.done)
	t := time.NewTicker(recountInterval)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			b.recount()
		case <-b.stop:
			return
		}
	}
}

// set replaces the configured limits.
func (b *stateLimits) set(limits grid.Limits) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.mu.limits = limits
	b.put(effectiveLimits(limits, b.count()))
}

// recount counts totals such as the number of boards, and enables or disables their limits
// accordingly. It does nothing if no such limit is configured.
func (b *stateLimits) recount() {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := &b.mu.limits
	if slices.ContainsFunc(counted(), func(c grid.Limit) bool { return l.Of(c.Bound) > 0 }) {
		b.put(effectiveLimits(*l, b.count()))
	}
}

// effectiveLimits returns a copy of l in which each limit on a total count is disabled unless the
// count has reached it.
func effectiveLimits(l grid.Limits, all []slot.Sizes) grid.Limits {
	for _, c := range counted() {
		n := 0
		for i := range all {
			n += int(all[i].Of(c.Of).Count + all[i].EvictedOf(c.Of))
		}
		if n < l[c.Bound] {
			l[c.Bound] = 0
		}
	}
	return l
}

// counted returns the limits that apply to a total, such as the number of boards.
func counted() []grid.Limit {
	return slices.DeleteFunc(slot.Limits(), func(l grid.Limit) bool { return l.Of == "" })
}

func (b *stateLimits) close() {
	if b != nil {
		close(b.stop)
		<-b.done
	}
}
