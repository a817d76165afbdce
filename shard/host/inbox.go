package host

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// events holds the dispatcher's pending notifications.
type events struct {
	changes  []leaderChange
	pending  grid.SlotSet // slots with new outbox messages, or with something new to archive
	bytes    int          // total size of the log entries that created the pending work
	outcomes []*grid.Outcomes
	fences   bool // the set of dead node incarnations may have grown
}

// leaderChange records that this node gained or lost a group's leadership.
type leaderChange struct {
	group *Group
	owner *dispatcher // the group's new dispatcher, or nil if the leadership was lost
}

// inbox collects events for the dispatcher from any goroutine. It coalesces them where possible, so
// that they do not pile up if the dispatcher is slow.
type inbox struct {
	wake chan struct{}

	mu     sync.Mutex
	events events
	closed bool // the dispatcher has stopped
}

// kick wakes the dispatcher.
func (i *inbox) kick() { chans.Wake(i.wake) }

// leads notifies the dispatcher that this node gained or lost a group's leadership.
func (i *inbox) leads(change leaderChange) {
	i.mu.Lock()
	if !i.closed {
		i.events.changes = append(i.events.changes, change)
	}
	i.mu.Unlock()
	i.kick()
}

// fencesRaised notifies the dispatcher that more node incarnations may have been declared dead.
func (i *inbox) fencesRaised() {
	i.mu.Lock()
	i.events.fences = true
	i.mu.Unlock()
	i.kick()
}

// pending notifies the dispatcher that a log entry of the given size left outbox or archive work in
// these slots.
func (i *inbox) pending(slots []grid.Slot, bytes int) {
	i.mu.Lock()
	for _, s := range slots {
		i.events.pending.Add(s)
	}
	i.events.bytes += bytes
	i.mu.Unlock()
	i.kick()
}

// answer queues the results of the dispatcher's commands and wakes the dispatcher.
func (i *inbox) answer(o *grid.Outcomes) {
	i.mu.Lock()
	closed := i.closed
	if !closed {
		i.events.outcomes = append(i.events.outcomes, o)
	}
	i.mu.Unlock()
	if closed {
		o.Release()
		return
	}
	i.kick()
}

// take moves all queued events to *into. The inbox reuses the slices that *into held before.
func (i *inbox) take(into *events) {
	*into = events{changes: into.changes[:0], outcomes: into.outcomes[:0]}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.events, *into = *into, i.events
}

// close discards all queued and future events.
func (i *inbox) close() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.closed = true
	for _, o := range i.events.outcomes {
		o.Release()
	}
	i.events = events{}
}
