package host

import (
	"sync/atomic"
	"time"
)

// Many clients send their next write as soon as the last one is answered. If each round began when
// the previous one ended, they would just miss it, and split into groups that each pay for an
// fsync. After a busy round, the batcher therefore lets the queues refill: it waits for as many new
// commands as that round answered.
const (
	// refillCommandsMin is the number of commands, in flight or queued, that makes a round busy.
	refillCommandsMin = 16
	// refillCommandsMax is the number of queued commands at which waiting no longer pays off.
	refillCommandsMax = 128
	// refillWaitMax limits the wait, which also ends after twice the duration of the round.
	refillWaitMax = time.Millisecond
)

// round is a set of command batches that were proposed to their Raft groups together. Its methods
// are safe for concurrent use, except add. All times are in µs.
type round struct {
	began      int64
	overlaps   bool         // groups with entries in flight may take part
	replicated atomic.Bool  // a batch waits for other nodes
	commands   atomic.Int64 // number of commands in all batches
	open       atomic.Int32 // number of batches still in flight

	queued      atomic.Int64 // commands queued since the round began
	expected    atomic.Int64 // the value of queued that the next round waits for
	refillUntil atomic.Int64 // deadline of that wait
}

// add adds a batch to the round. All batches must be added before any is proposed.
func (r *round) add(b *batch, replicated bool) {
	b.round = r
	if replicated {
		r.replicated.Store(true)
	}
	r.commands.Add(int64(b.count))
	r.open.Add(1)
}

// inFlight reports whether any batch is still waiting for its result.
func (r *round) inFlight() bool { return r.open.Load() > 0 }

// settle records that one of the batches was applied or has failed.
func (r *round) settle(now int64) {
	// Count only before the first reply, or a client that has written again would count twice.
	r.expected.CompareAndSwap(0, min(r.commands.Load()+r.queued.Load(), refillCommandsMax))
	if r.expected.Load() >= refillCommandsMin {
		r.refillUntil.Store(now + min(2*(now-r.began), refillWaitMax.Microseconds()))
	}
	r.open.Add(-1)
}

// refilling reports whether the next round should wait for more commands, once r has ended.
func (r *round) refilling(now int64) bool {
	return r.queued.Load() < r.expected.Load() && now < r.refillUntil.Load()
}
