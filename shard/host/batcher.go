package host

import (
	"sync/atomic"
	"time"
)

// A round is waited for twice as long as an entry took lately, within these bounds. So shards stay
// in step on a slow disk, and one that has lost its majority does not hold up the others.
const (
	patienceMin = 20 * time.Millisecond
	patienceMax = 200 * time.Millisecond
)

// batcher decides, for all groups of the node, when a batch becomes an entry.
// Raft's cost is per entry and per fsync, not per command. So the small batches
// of all groups leave together, in rounds, when those of the round before are
// answered: one fsync then serves them all. A full batch leaves as soon as its group has
// room. It is one goroutine, started by Host.
//
// Other designs were measured. Each group for itself: two groups
// fall out of phase and double the fsyncs. Whoever has something to propose
// proposes it at once, without this goroutine: its switch is what gives the
// loops' commands a moment to gather, and 500 connections that write one at a
// time cost a fifth more CPU a command without it. Batches that leave from 128 commands on: their
// clients fall into more groups, each with its own fsync and its own writes to sockets, and chat
// costs a tenth more. The price of waiting is that a shard whose batches do not fill goes at the
// pace of the slowest in its round.
type batcher struct {
	host   *Host
	wake   chan struct{}
	round  atomic.Pointer[round]
	began  int64         // µs: when the round did
	late   timer         // looks whether the round takes too long
	took   atomic.Int64  // µs: an entry that was done lately
	visits chan struct{} // who is let in knows that nothing is being proposed
	ended  chan struct{} // closed when nothing is any more
}

// round is the batches that have left together.
type round struct {
	open atomic.Int32 // those that are not answered yet
}

func newBatcher(h *Host) *batcher {
	b := &batcher{host: h, wake: make(chan struct{}, 1),
		visits: make(chan struct{}), ended: make(chan struct{})}
	b.round.Store(new(round))
	b.late = timer{clock: h.clock, wake: b.kick, at: neverAt}
	return b
}

// awaitProposed waits until all is proposed that is being proposed.
func (b *batcher) awaitProposed() {
	select {
	case b.visits <- struct{}{}:
	case <-b.ended:
	}
}

type proposal struct {
	group *Group
	batch *batch
}

// kick wakes the batcher to look at the queues. Any goroutine; never blocks.
func (b *batcher) kick() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *batcher) run(stop <-chan struct{}) {
	defer close(b.ended)
	defer b.late.stop()
	var all []proposal
	for {
		select {
		case <-b.wake:
		case <-b.visits:
		case <-stop:
			return
		}
		for {
			all = b.gather(all[:0])
			if len(all) == 0 {
				break
			}
			for i, p := range all {
				p.group.propose(p.batch)
				all[i] = proposal{}
			}
			select {
			case <-b.visits:
			default:
			}
		}
	}
}

// gather takes from every group's queue what may leave now, and announces it to
// the log, so that the groups' fsyncs wait for each other.
func (b *batcher) gather(all []proposal) []proposal {
	begins := b.roundBegins()
	for _, g := range *b.host.roster.Load() {
		own := g.inFlight.Load()
		joins := begins && own == 0
		next := g.queue.take(joins, own < entriesInFlightMax)
		if next == nil {
			continue
		}
		if joins {
			next.round = b.round.Load()
			next.round.open.Add(1)
		}
		g.inFlight.Add(1)
		g.log.Announce()
		all = append(all, proposal{g, next})
	}
	return all
}

// inRound says whether a round is under way. Small batches wait for its end, or for the timer
// late, and both wake the batcher. Any goroutine may call it.
func (b *batcher) inRound() bool { return b.round.Load().open.Load() > 0 }

// roundBegins says whether the round before is over, and begins a new one then.
func (b *batcher) roundBegins() bool {
	now := b.host.clock.Micros()
	if b.inRound() {
		late := b.began + min(max(2*b.took.Load(), patienceMin.Microseconds()),
			patienceMax.Microseconds())
		if now < late {
			b.late.setOnce(late)
			return false
		}
		b.round.Store(new(round)) // those of the old one are waited for no more
	}
	b.began = now
	return true
}

// settled notes that the entry of a batch was answered.
func (b *batcher) settled(g *Group, of *batch) {
	g.inFlight.Add(-1)
	if of.round != nil {
		of.round.open.Add(-1)
	}
	b.kick()
}
