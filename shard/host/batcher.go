package host

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// The batcher proposes the batches of all shards together, in rounds, and normally waits for one
// round before starting the next. That keeps the shards in step on a slow disk. The wait has a
// timeout, so that a shard without a majority cannot block the others. The timeout is twice the
// recent commit latency, clamped to this range.
const (
	roundWaitMin = 20 * time.Millisecond
	roundWaitMax = 200 * time.Millisecond
)

// A round does not wait for the replicas to confirm the one before, if that takes at least
// overlapLatencyMin and the node has at most overlapCommandsMax commands in flight or queued.
// Otherwise the CPU time of further rounds would cost more than the wait. Above
// overlapLatencyMax a disk is probably slow, and each further round would queue another fsync.
const (
	overlapLatencyMin  = 2 * time.Millisecond
	overlapLatencyMax  = roundWaitMax
	overlapCommandsMax = 6
)

// ackDelayMax is how long the acknowledgements of outbox messages and archived chat wait to share
// a log entry with another command.
const ackDelayMax = 5 * time.Second

// batcher decides when each group's batch becomes a log entry. Raft's cost is per entry and per
// fsync, so the small batches of all groups are proposed together in rounds and share one fsync. A
// full batch is proposed as soon as its group has capacity. The drawback is that a lightly loaded
// shard runs at the pace of the slowest in its round. A batch that migrates slots takes long to
// apply, so it leaves with a round, but the round does not wait for it.
//
// The goroutine that makes a batch ready also proposes it (see advance). The batcher's own
// goroutine only takes over the work that could block that caller. Decision 34 has the reasons.
type batcher struct {
	host  *Host
	wake  chan struct{}
	round atomic.Pointer[round] // the latest round
	took  atomic.Int64          // latency of a recent entry, in µs
	// quickest is about the lowest latency of recent entries, in µs. Load hardly affects it.
	quickest atomic.Int64
	// unsettled counts the commands in flight, in all rounds. Like latency, it omits the commands
	// that migrate slots.
	unsettled atomic.Int64
	latency   meter.Histogram // from queueing a command until it is applied, in µs

	// proposing is the lock for taking and proposing batches, and guards the fields below. It is a
	// channel for the same reason as Group.leaderToken.
	proposing chan struct{}
	late      timer // fires if the round takes too long
	refill    timer // ends the wait for more commands
	acks      timer // ends the wait of deferred acknowledgements
	proposals []proposal
}

type proposal struct {
	group *Group
	batch *batch
}

func newBatcher(h *Host) *batcher {
	b := &batcher{host: h, wake: make(chan struct{}, 1), proposing: make(chan struct{}, 1)}
	b.round.Store(new(round))
	b.late = timer{clock: h.clock, wake: b.advance, at: neverAt}
	b.refill = timer{clock: h.clock, wake: b.advance, at: neverAt}
	b.acks = timer{clock: h.clock, wake: b.advance, at: neverAt}
	return b
}

// awaitProposed waits until all batches that were taken from the queues have been proposed.
func (b *batcher) awaitProposed() {
	b.proposing <- struct{}{}
	<-b.proposing
}

// kick wakes the batcher's goroutine to check the groups' command queues. It never blocks.
func (b *batcher) kick() { chans.Wake(b.wake) }

func (b *batcher) run(stop <-chan struct{}) {
	for {
		select {
		case <-b.wake:
		case <-stop:
			return
		}
		b.proposing <- struct{}{}
		b.proposeReady(true)
		<-b.proposing
	}
}

// advance proposes the batches that are ready, on the caller's goroutine. It never blocks and calls
// no client, so an event loop may call it.
func (b *batcher) advance() {
	for _, g := range *b.host.roster.Load() {
		if g.loads.hasReady.Load() {
			b.kick()
			return
		}
	}
	select {
	case b.proposing <- struct{}{}:
		defer func() { <-b.proposing }()
		b.proposeReady(false)
	default:
		b.kick()
	}
}

// proposeReady proposes the batches that are ready, and sets a timer for the others.
// Resuming commands after a load can call their clients, so only run sets mayResume.
func (b *batcher) proposeReady(mayResume bool) {
	now := b.host.clock.Micros()
	next := b.beginRound(now)
	acksDue := int64(neverAt)
	for _, g := range *b.host.roster.Load() {
		if b.host.onlyReplays() && g.number != MetaGroup {
			continue
		}
		if g.loads.hasReady.Load() {
			if !mayResume || g.inFlight.Load() > 0 {
				continue // wait, so that commands for the loaded objects stay in order
			}
			g.resumeLoads()
		}
		if until := g.queue.deferredUntil(now); until != neverAt {
			acksDue = min(acksDue, until)
			continue
		}
		b.gather(g, next)
	}
	b.acks.set(acksDue)
	for _, p := range b.proposals {
		p.group.propose(p.batch)
	}
	clear(b.proposals)
	b.proposals = b.proposals[:0]
	if r := b.round.Load(); r.inFlight() {
		b.late.setOnce(b.lateAt(r))
	}
}

// beginRound returns a new round, or nil if it is too early for one.
func (b *batcher) beginRound(now int64) *round {
	last := b.round.Load()
	inFlight := last.inFlight()
	if inFlight && now < b.lateAt(last) && !b.mayOverlap(last) {
		return nil
	}
	if !inFlight && last.refilling(now) {
		b.refill.set(last.refillUntil.Load())
		return nil
	}
	b.refill.stop()
	next := &round{began: now, overlaps: b.overlapPays(last)}
	b.round.Store(next)
	return next
}

// noteLatency records how long a batch took that was applied at now.
func (b *batcher) noteLatency(of *batch, now int64) {
	b.latency.RecordMany(micros(of.staged, now), uint64(of.count-of.moves))
	if of.moves > 0 {
		return
	}
	took := now - of.proposed
	b.took.Store(took)
	quickest := b.quickest.Load()
	b.quickest.Store(min(took, quickest+(took-quickest)/32))
}

// overlapPays reports whether an additional round would save more time than it costs.
func (b *batcher) overlapPays(last *round) bool {
	if b.took.Load() > overlapLatencyMax.Microseconds() {
		return false
	}
	commands := max(b.unsettled.Load(), last.commands.Load()) + last.queued.Load()
	return commands <= overlapCommandsMax && b.quickest.Load() >= overlapLatencyMin.Microseconds()
}

// mayOverlap reports whether queued commands need not wait for a round that is in flight. Without
// replicas they would only wait for its fsync instead.
func (b *batcher) mayOverlap(r *round) bool {
	return r.replicated.Load() && r.queued.Load() > 0 && b.overlapPays(r)
}

// lateAt returns the time, in µs, at which the batcher stops waiting for a round.
func (b *batcher) lateAt(r *round) int64 {
	return r.began + min(max(2*b.took.Load(), roundWaitMin.Microseconds()),
		roundWaitMax.Microseconds())
}

// gather moves a group's ready batches to b.proposals, and tells the write-ahead log to expect
// them, so that they share an fsync. If no round is starting, r is nil.
func (b *batcher) gather(g *Group, r *round) {
	for {
		own := g.inFlight.Load()
		room := own < entriesInFlightMax
		replicated := !g.lease.soleVoter()
		joins := r != nil && (own == 0 || r.overlaps && replicated && room)
		next := g.queue.take(joins, room)
		if next == nil {
			return
		}
		if joins && next.moves == 0 {
			r.add(next, replicated)
		}
		b.unsettled.Add(int64(next.count - next.moves))
		g.inFlight.Add(1)
		g.log.Announce()
		b.proposals = append(b.proposals, proposal{g, next})
	}
}

// queued is called after commands were added to the queues. If they must wait, the end of the round
// or a timer will propose them.
func (b *batcher) queued(commands int, full bool) {
	r := b.round.Load()
	r.queued.Add(int64(commands))
	if full || b.mayOverlap(r) || !r.inFlight() && !r.refilling(b.host.clock.Micros()) {
		b.advance()
	}
}

// settled records that a batch's log entry was applied or has failed, and proposes the batches that
// waited for it.
func (b *batcher) settled(g *Group, of *batch) {
	g.inFlight.Add(-1)
	b.unsettled.Add(-int64(of.count - of.moves))
	if of.round != nil {
		of.round.settle(b.host.clock.Micros())
	}
	if !b.round.Load().inFlight() || g.queue.full() || g.loads.hasReady.Load() {
		b.advance()
	}
}
