package host

import (
	"sync"

	"github.com/thronggrid/throng/grid"
)

// ConfirmsMax is how many linearizable reads of a shard may wait for a leadership check.
const ConfirmsMax = 64 << 10

// confirms queues a group's linearizable reads until heartbeats confirm this node's leadership.
type confirms struct {
	worker worker

	mu      sync.Mutex
	waiting []waiting
	count   int
	closed  error // if set, new reads fail with this error
}

// waiting holds the queued linearizable reads of one shard client.
type waiting struct {
	client *client
	out    *grid.Outcomes
}

// addConfirms queues a client's linearizable reads. It runs on the client's goroutine.
func (g *Group) addConfirms(from *client, refs []grid.Ref) {
	if err := g.confirms.push(from, refs); err != nil {
		o := from.host.takeOutcomes()
		o.Refs = append(o.Refs, refs...)
		o.Err, o.Confirmed = err, true
		from.deliver(o)
		return
	}
	if !g.confirms.worker.call(&g.goroutines, g.confirmReads) {
		g.answerConfirms(g.confirms.take(), errNotServing)
	}
}

func (c *confirms) push(from *client, refs []grid.Ref) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed != nil {
		return c.closed
	}
	if c.count+len(refs) > ConfirmsMax {
		return errQueueFull
	}
	c.count += len(refs)
	for i := range c.waiting {
		if w := &c.waiting[i]; w.client == from {
			w.out.Refs = append(w.out.Refs, refs...)
			return nil
		}
	}
	o := from.host.takeOutcomes()
	o.Refs = append(o.Refs, refs...)
	c.waiting = append(c.waiting, waiting{from, o})
	return nil
}

// close makes all later reads fail with err.
func (c *confirms) close(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = err
}

func (c *confirms) take() []waiting {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.waiting
	c.waiting, c.count = nil, 0
	return w
}

func (c *confirms) none() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting) == 0
}

// confirmReads runs while this node leads the group. It repeatedly takes all waiting linearizable
// reads, and answers them after one round of heartbeats has confirmed the leadership.
func (g *Group) confirmReads() {
	for {
		if w := g.confirms.take(); len(w) > 0 {
			g.answerConfirms(w, g.confirm())
			continue
		}
		if g.confirms.worker.leave(func() bool { return !g.Serving() && g.confirms.none() }) {
			return
		}
		<-g.confirms.worker.wake
	}
}

func (g *Group) answerConfirms(all []waiting, err error) {
	for _, w := range all {
		w.out.Err, w.out.Confirmed = err, true
		w.client.deliver(w.out)
	}
}

// confirm checks this node's leadership for a linearizable read. It returns nil once a quorum has
// answered heartbeats sent after the call began, and all entries committed before the call are
// applied. A sole voter needs no heartbeats.
//
// Raft's VerifyLeader is used only to trigger the heartbeats. Its result is ignored, because a
// reply to an earlier request can satisfy it, and it hangs if the disk is stalled or full. The
// lease checks the heartbeats' send times instead.
func (g *Group) confirm() error {
	r := g.serving.Load()
	if r == nil {
		return errNotServing
	}
	now := g.host.clock.Micros()
	index := g.commitIndex()
	if !g.lease.sole() {
		if g.diskStalled() {
			return errLeaseOver // a leader with a stalled disk sends no heartbeats
		}
		g.trans.hurry(true)
		defer g.trans.hurry(false)
		g.raft.Load().VerifyLeader()
	}
	if !g.lease.waitRound(r.term, now) || !g.leads(r) {
		return errLeaseOver
	}
	if last := g.unapplied(index); last != 0 && !g.fsm.wait(last) {
		return errNotServing
	}
	return nil
}
