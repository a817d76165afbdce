package host

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// flightCheckDelay is the longest time for which a failed proposal can go unnoticed.
const flightCheckDelay = 10 * time.Millisecond

// flight is a proposed log entry for which Raft has not yet reported success or failure.
type flight struct {
	future raft.ApplyFuture
	number uint64
}

// flights lists a group's pending Raft proposals in order. Group.watch waits for their results.
//
// A successful proposal needs no watcher, so the watcher is only woken at once if a failure is
// likely: the node has stopped leading, or the previous proposal failed. A timer covers the
// remaining case, the first proposal that Raft rejects during a leadership transfer.
type flights struct {
	watcher worker
	check   timer       // wakes the watcher; guarded by batcher.proposing
	failing atomic.Bool // the last proposal that the watcher checked had failed

	mu      sync.Mutex
	waiting []flight
}

func (f *flights) add(one flight) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.waiting = append(f.waiting, one)
}

// take removes and returns all pending proposals. It reuses old, the slice from the previous call,
// as the new list.
func (f *flights) take(old []flight) []flight {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := f.waiting
	f.waiting = old[:0]
	return all
}

func (f *flights) none() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.waiting) == 0
}

// checkFlights wakes the watcher to check all proposals made so far.
func (g *Group) checkFlights() { g.flights.watcher.call(&g.goroutines, g.watch) }

// watch waits for Raft proposals and reports failures to their clients. It returns when this node
// stops leading. Successful proposals are answered by fsm.apply instead.
func (g *Group) watch() {
	var all []flight
	for {
		all = g.flights.take(all)
		for i := range all {
			g.settled(&all[i])
		}
		clear(all) // release the entries' bytes
		if g.flights.watcher.leave(func() bool { return !g.Serving() && g.flights.none() }) {
			return
		}
		<-g.flights.watcher.wake
	}
}

// settled waits for a proposal and, if it failed, reports the error to the batch's clients.
func (g *Group) settled(f *flight) {
	err := f.future.Error()
	g.flights.failing.Store(err != nil)
	if err == nil {
		return
	}
	g.log.Retract()
	if b := g.pending.take(f.number); b != nil {
		g.host.batcher.settled(g, b)
		g.fail(b, outcome(err))
	}
}

// outcome maps a Raft error to a command error. The outcome is unknown unless Raft definitely
// rejected the proposal.
func outcome(err error) error {
	if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		return errNotServing
	}
	return errUnknown
}
