package host

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// backlog is the archiver's queue. It holds the slots with unarchived messages and the results of
// the archiver's commands. Slots accumulate between archive writes, so that the archiver is not
// woken for each slot.
type backlog struct {
	wake chan struct{}

	mu       sync.Mutex
	pending  grid.SlotSet
	bytes    int // approximate size of the messages queued since the last archive write
	outcomes []*grid.Outcomes
	closed   bool // the archiver has stopped
}

func (b *backlog) kick() { chans.Wake(b.wake) }

// note queues slots with unarchived messages and adds their approximate size to the backlog. It
// wakes the archiver if the queue was empty or has just reached archiveBytesSoon.
func (b *backlog) note(slots *grid.SlotSet, bytes int) {
	if slots.Empty() {
		return
	}
	b.mu.Lock()
	first := b.pending.Empty()
	before := b.bytes
	b.pending.Merge(slots)
	b.bytes += bytes
	much := before < archiveBytesSoon && b.bytes >= archiveBytesSoon
	b.mu.Unlock()
	if first || much {
		b.kick()
	}
}

// waits reports whether the backlog is non-empty and whether it has reached archiveBytesSoon.
func (b *backlog) waits() (some, much bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !b.pending.Empty(), b.bytes >= archiveBytesSoon
}

// take empties the backlog's set of slots that have messages to archive, and returns the set.
func (b *backlog) take() grid.SlotSet {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.pending
	b.pending = grid.SlotSet{}
	b.bytes = 0
	return all
}

// answer queues the results of the archiver's commands and wakes the archiver.
func (b *backlog) answer(o *grid.Outcomes) {
	b.mu.Lock()
	closed := b.closed
	if !closed {
		b.outcomes = append(b.outcomes, o)
	}
	b.mu.Unlock()
	if closed {
		o.Release()
		return
	}
	b.kick()
}

// answers removes and returns the queued results of the archiver's commands. It reuses old, the
// slice from the previous call, as the new queue.
func (b *backlog) answers(old []*grid.Outcomes) []*grid.Outcomes {
	clear(old)
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.outcomes
	b.outcomes = old[:0]
	return all
}

// close releases all queued outcomes and discards future ones.
func (b *backlog) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	for _, o := range b.outcomes {
		o.Release()
	}
}
