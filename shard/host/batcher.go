package host

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// The batcher proposes the batches of all shards together, in rounds, and waits for each round to
// finish before starting the next. That keeps the shards in step on a slow disk. The wait has a
// timeout, so that a shard without a majority cannot block the others. The timeout is twice the
// recent commit latency, clamped to this range.
const (
	roundWaitMin = 20 * time.Millisecond
	roundWaitMax = 200 * time.Millisecond
)

// batcher is the goroutine that decides when each group's batch becomes a log entry. Raft's cost is
// per entry and per fsync, so the small batches of all groups are proposed together in rounds and
// share one fsync. A round starts when the previous one completes. A full batch is proposed as soon
// as its group has capacity. The drawback is that a lightly loaded shard runs at the pace of the
// slowest in its round.
//
// These alternatives measured worse:
//
//   - Batching per group: groups drift out of phase and double the fsyncs.
//   - Proposing on the caller's goroutine: commands have less time to accumulate, and 500
//     unpipelined connections use 20% more CPU time per command.
//   - Proposing at 128 commands: the extra fsyncs and socket writes make chat cost 10% more.
type batcher struct {
	host   *Host
	wake   chan struct{}
	round  atomic.Pointer[round]
	began  int64         // start of the current round, in µs
	late   timer         // fires if the round takes too long
	took   atomic.Int64  // latency of a recent entry, in µs
	visits chan struct{} // lets awaitProposed wait until the batcher is between proposals
	ended  chan struct{} // closed when run returns
}

// round is a set of command batches that were proposed to their Raft groups together.
type round struct {
	open atomic.Int32 // number of batches still in flight
}

func newBatcher(h *Host) *batcher {
	b := &batcher{host: h, wake: make(chan struct{}, 1),
		visits: make(chan struct{}), ended: make(chan struct{})}
	b.round.Store(new(round))
	b.late = timer{clock: h.clock, wake: b.kick, at: neverAt}
	return b
}

// awaitProposed waits until the batcher has finished any proposals that it has started.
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

// kick wakes the batcher to check the groups' command queues. It never blocks.
func (b *batcher) kick() { chans.Wake(b.wake) }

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

// gather takes the command batches that are ready from all groups' queues, and appends them to all.
// It tells the write-ahead log to expect the batches, so that they share an fsync.
func (b *batcher) gather(all []proposal) []proposal {
	begins := b.roundBegins()
	for _, g := range *b.host.roster.Load() {
		own := g.inFlight.Load()
		if g.loads.hasReady.Load() {
			if own > 0 {
				continue // wait, so that commands for the loaded objects stay in order
			}
			g.resumeLoads()
		}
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

// inRound reports whether the latest round of proposals is still in flight. If so, a caller that
// queues a small batch need not wake the batcher, which wakes anyway when the round ends or times
// out. inRound is safe for concurrent use.
func (b *batcher) inRound() bool { return b.round.Load().open.Load() > 0 }

// roundBegins starts a new round and returns true if the previous round has finished or timed out.
func (b *batcher) roundBegins() bool {
	now := b.host.clock.Micros()
	if b.inRound() {
		late := b.began + min(max(2*b.took.Load(), roundWaitMin.Microseconds()),
			roundWaitMax.Microseconds())
		if now < late {
			b.late.setOnce(late)
			return false
		}
		b.round.Store(new(round)) // stop waiting for the old round
	}
	b.began = now
	return true
}

// settled records that a batch's log entry was applied or has failed.
func (b *batcher) settled(g *Group, of *batch) {
	g.inFlight.Add(-1)
	if of.round != nil {
		of.round.open.Add(-1)
	}
	b.kick()
}
