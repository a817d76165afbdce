package host

import (
	"errors"
	"sync"

	"github.com/hashicorp/raft"
)

// freshness tracks how stale a replica's state may be. It is safe for concurrent use.
//
// The follower sends the leader a timestamp T from its own clock. A leader that holds its lease
// sends T back with its current commit index (see Hook.TrackFreshness). Once the follower has
// applied that index, it has every write acknowledged before T. Network delays and process pauses
// can only make the state look older than it is, never newer.
type freshness struct {
	mu      sync.Mutex
	settled uint64 // log index known to be applied
	asOf    int64  // everything committed by this time (µs) is applied
	// The leader's commit indexes are remembered until they are applied here. Only the oldest
	// (first) and the newest (last) are kept. Index 0 means unset.
	first, last commitPoint
	sleeps      sleeps
}

// commitPoint is the leader's commit index at a given local time (µs). A replica that has applied
// the log up to that index has every write that was acknowledged before that time.
type commitPoint struct {
	index uint64
	at    int64
}

// observe records that the leader's commit index was index at local time at (µs). The applied
// argument is the last log index that this replica has applied.
func (f *freshness) observe(index uint64, at int64, applied uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.settle(func(index uint64) bool { return index <= applied })
	switch {
	case index <= f.settled:
		f.asOf = max(f.asOf, at)
	case f.first.index == 0:
		f.first = commitPoint{index, at}
	default:
		f.last = commitPoint{index, at}
	}
}

// settle advances f.asOf to the time of the newest recorded commit index that this replica has
// applied. The caller holds mu.
func (f *freshness) settle(applied func(index uint64) bool) {
	for f.first.index != 0 && (f.first.index <= f.settled || applied(f.first.index)) {
		f.settled = max(f.settled, f.first.index)
		f.asOf = max(f.asOf, f.first.at)
		f.first, f.last = f.last, commitPoint{}
	}
}

// led records that the state was current at the given time (µs), because this node was the leader.
func (f *freshness) led(at int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asOf = max(f.asOf, at)
}

// since returns the latest time (µs) at which this replica's state is known to have been current.
func (f *freshness) since(applied func(index uint64) bool) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.settle(applied)
	return f.asOf
}

// noteClock records a reading of the clock, and returns the possible sleeps so far.
func (f *freshness) noteClock(now, step int64) sleeps {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sleeps.note(now, step, f.asOf)
	return f.sleeps
}

// age returns how long ago (µs) every acknowledged write was known to be applied here. It is 0 on
// a leader with a lease.
func (g *Group) age() (age int64, known bool) {
	r := g.serving.Load()
	if r != nil && g.lease.holds(r.term) && g.leads(r) {
		return 0, true
	}
	since := g.fresh.since(g.hasApplied)
	if r != nil {
		since = max(since, g.lease.proven(r.term))
	}
	now, step := readClock(g.host.clock)
	slept := g.fresh.noteClock(now, step).after(since)
	return max(now-since, 0) + slept, since != 0
}

// newest returns the commit index if this node is the leader and holds its lease, or 0 otherwise.
func (g *Group) newest() uint64 {
	r := g.serving.Load()
	if r == nil {
		return 0
	}
	index := g.commitIndex()
	if !g.lease.holds(r.term) || !g.leads(r) {
		return 0
	}
	return index
}

// observe records a commit index that the leader read after the given local time (µs).
func (g *Group) observe(index uint64, before int64) {
	g.lastServed.Store(g.host.clock.Micros())
	g.fresh.observe(index, before, g.fsm.applied())
}

// hasApplied reports whether all commands up to a log index have been applied.
func (g *Group) hasApplied(index uint64) bool { return g.unapplied(index) == 0 }

// unapplied returns the log index of the last command, up to the given index, that is not applied
// yet. It returns 0 if there is none. Entries missing from the log are covered by a snapshot.
//
// A read must wait for the returned index rather than the commit index. The commit index may point
// to a barrier or no-op entry, which Raft never passes to the state machine.
func (g *Group) unapplied(index uint64) uint64 {
	for i := index; i > g.fsm.applied(); i-- {
		var l raft.Log
		err := g.entry(i, &l)
		if errors.Is(err, raft.ErrLogNotFound) && i <= g.raft.Load().AppliedIndex() {
			return 0
		}
		if err != nil || l.Type == raft.LogCommand {
			return i
		}
	}
	return 0
}
