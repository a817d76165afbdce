package host

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// This file avoids a bug in the Raft library (v1.8). A leadership transfer asks the follower's
// replication goroutine to catch up, through a channel with room for one request. If that goroutine
// is busy, the transfer times out and leaves its request there. A second transfer then blocks on
// the channel, and for good if the term ends meanwhile. In every later term that this node wins,
// Raft rejects all entries with ErrLeadershipTransferInProgress, so the shard is unavailable.
//
// After a timeout, a follower therefore gets no transfer until its channel is empty again.

const (
	// transferTimeoutText is the error of such a transfer. The library exports no value for it.
	transferTimeoutText = "leadership transfer timeout"
	// drainSends is how many pipelined requests show that the channel is empty. Before each one,
	// Raft selects between that channel and one other, and Go chooses at random. So the chance that
	// a request is still there is 1 in 2^32.
	drainSends = 32
)

var errTransferTooSoon = errors.New("the last transfer to that replica has just timed out")

// transfers tracks a group's leadership transfers. It is safe for concurrent use.
type transfers struct {
	running atomic.Bool

	mu        sync.Mutex
	term      uint64                // Raft creates new channels in each term
	sendsLeft map[raft.ServerID]int // for the followers whose channel may hold a request
}

// timedOut records that a follower's channel may hold a request.
func (t *transfers) timedOut(id raft.ServerID, term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if term != t.term {
		t.term = term
		t.sendsLeft = make(map[raft.ServerID]int)
	}
	t.sendsLeft[id] = drainSends
}

// sent counts a pipelined request to a follower.
func (t *transfers) sent(id raft.ServerID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sendsLeft[id] > 0 {
		t.sendsLeft[id]--
	}
}

// drained reports whether a follower's channel is empty.
func (t *transfers) drained(id raft.ServerID, term uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return term != t.term || t.sendsLeft[id] == 0
}

// countedPipeline reports each of Raft's requests to transfers.
type countedPipeline struct {
	raft.AppendPipeline
	transfers *transfers
	id        raft.ServerID
}

// AppendEntries counts and sends a request.
func (p countedPipeline) AppendEntries(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.transfers.sent(p.id)
	return p.AppendPipeline.AppendEntries(args, resp)
}

// mayTransferTo reports whether Raft can safely start a transfer to a follower. A quiescent
// follower gets no requests to count, but became quiescent because Raft found the channel empty.
func (g *Group) mayTransferTo(id raft.ServerID) bool {
	term := g.raft.Load().CurrentTerm()
	return g.trans.transfers.drained(id, term) || g.trans.quiescence.holds(id)
}

// transferTo transfers leadership to a voter, and waits for the result. Every transfer must go
// through it.
func (g *Group) transferTo(id raft.ServerID) error {
	t := &g.trans.transfers
	// A concurrent transfer could time out between the check below and the call to Raft.
	if t.running.Swap(true) {
		return raft.ErrLeadershipTransferInProgress
	}
	defer t.running.Store(false)
	if !g.mayTransferTo(id) {
		return errTransferTooSoon
	}
	r := g.raft.Load()
	err := r.LeadershipTransferToServer(id, raft.ServerAddress(id)).Error()
	if err != nil && err.Error() == transferTimeoutText {
		t.timedOut(id, r.CurrentTerm())
	}
	return err
}
