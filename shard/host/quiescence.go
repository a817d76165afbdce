package host

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// This file reduces the wakeups of an idle node. Raft runs two goroutines per follower, each with a
// random timer. With 64 replicas, that would cause 300 wakeups a second.
//
// A follower that has caught up is therefore made quiescent: the transport blocks both goroutines,
// and repeats the last request as a heartbeat on a ticker that the whole node shares. Raft receives
// the replies as usual. See docs/internals/decisions/0026-quiescence.md.

// beatsDivisor is the number of idle heartbeats per HeartbeatTimeout. A leader steps down after two
// such intervals without a reply.
const beatsDivisor = 3

// beat is the node-wide ticker for heartbeats to idle followers. It is safe for concurrent use.
type beat struct {
	clock clock.Clock
	every int64 // tick interval in µs

	mu    sync.Mutex
	comes chan struct{} // closed at the next tick; nil if there are no waiters
}

// last rounds a time (µs) down to a tick. Nodes with synchronized clocks therefore tick together,
// so a node wakes only once to send and receive heartbeats.
func (b *beat) last(at int64) int64 { return at - at%b.every }

// next returns a channel that is closed at the next tick.
func (b *beat) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.comes == nil {
		b.comes = make(chan struct{})
		now := b.clock.Micros()
		b.clock.AfterFunc(time.Duration(b.last(now)+b.every-now)*time.Microsecond, b.strike)
	}
	return b.comes
}

func (b *beat) strike() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.comes)
	b.comes = nil
}

// quiescence tracks a group's quiescent followers, which are caught up and only receive periodic
// heartbeats. It is safe for concurrent use.
type quiescence struct {
	hurried atomic.Bool // a read is waiting for heartbeats, so followers must stay active

	mu   sync.Mutex
	ends map[raft.ServerID]chan struct{} // per idle follower, a channel closed to wake it
}

// begin marks a follower as idle and returns a channel that is closed when the follower becomes
// active again.
func (q *quiescence) begin(id raft.ServerID) <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ends == nil {
		q.ends = make(map[raft.ServerID]chan struct{})
	}
	if q.ends[id] == nil {
		q.ends[id] = make(chan struct{})
	}
	return q.ends[id]
}

// end marks an idle follower as active, which wakes Raft's goroutines for it.
func (q *quiescence) end(id raft.ServerID) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if ends := q.ends[id]; ends != nil {
		close(ends)
		delete(q.ends, id)
	}
}

// endAll wakes Raft's goroutines for all quiescent followers.
func (q *quiescence) endAll() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, ends := range q.ends {
		close(ends)
	}
	clear(q.ends)
}

// holds reports whether the follower is quiescent.
func (q *quiescence) holds(id raft.ServerID) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ends[id] != nil
}

// wait blocks while the follower is quiescent.
func (q *quiescence) wait(id raft.ServerID) {
	q.mu.Lock()
	ends := q.ends[id]
	q.mu.Unlock()
	if ends != nil {
		<-ends
	}
}

// gated is the pipeline for transports that implement Hook. It blocks Raft's replication goroutine
// while the follower is caught up and idle.
type gated struct {
	raft.AppendPipeline
	t  *transport
	id raft.ServerID

	commit uint64 // commit index in the last request
	sent   int64  // send time of the last request, in µs
}

// AppendEntries sends a request unless this node must stay silent. If the follower is fully caught
// up, it blocks until there is something new to send.
func (p *gated) AppendEntries(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	// On an idle group, Raft repeats the same empty request every commitTimeout. Only such a repeat
	// marks the follower as idle. An empty request that comes sooner is part of a leadership
	// transfer and must not be blocked.
	hasNoNews := len(args.Entries) == 0 && args.LeaderCommitIndex == p.commit
	repeats := hasNoNews && p.t.clock.Micros()-p.sent >= commitTimeout.Microseconds()
	if !repeats || !p.hasAll(args) { // a follower that is syncing needs its heartbeats
		return p.send(args, resp)
	}
	ended := p.t.quiescence.begin(p.id) // check hasAll again after this, to miss no wakeup
	defer p.t.quiescence.end(p.id)
	f, err := p.send(args, resp)
	if !p.hasAll(args) {
		return f, err
	}
	for err == nil {
		select {
		case <-p.t.beat.next():
			if !p.t.leads(args.Term) { // a former leader's heartbeats would prevent an election
				return f, nil
			}
			f, err = p.send(args, new(raft.AppendEntriesResponse))
		case <-ended:
			return f, nil
		case <-p.t.leaving:
			return f, nil
		}
	}
	return nil, err
}

// hasAll reports whether the whole log is committed and stored on the follower, and no read is
// waiting for heartbeats.
func (p *gated) hasAll(args *raft.AppendEntriesRequest) bool {
	stored, _ := p.t.lease.stored(p.id)
	last, err := p.t.log.LastIndex()
	if err != nil {
		return false
	}
	isCaughtUp := stored == last && args.LeaderCommitIndex == last
	return isCaughtUp && !p.t.quiescence.hurried.Load()
}

func (p *gated) send(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (_ raft.AppendFuture, err error) {
	p.sent, err = p.t.sending(args)
	if err != nil {
		return nil, err
	}
	p.commit = args.LeaderCommitIndex
	return p.AppendPipeline.AppendEntries(args, resp)
}
