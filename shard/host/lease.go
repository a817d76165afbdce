package host

import (
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// driftShare bounds clock drift: during a lease, two clocks are assumed to diverge by at most
// HeartbeatTimeout/driftShare.
const driftShare = 10

// lease tracks how long a group's leader may serve reads without contacting its followers. It is
// safe for concurrent use.
//
// A follower that accepts a request refuses to vote for another node for HeartbeatTimeout. Suppose
// a quorum has accepted requests sent at time T. Then no other leader can be elected before
// T+HeartbeatTimeout, with two exceptions:
//   - This node votes for another node. Group.leads detects that.
//   - This node transfers its leadership. A transfer therefore ends the term's lease.
//
// A sole voter's lease never expires.
type lease struct {
	clock clock.Clock
	self  raft.ServerID
	span  int64 // lease duration in µs
	// voters returns the voters of the latest configuration.
	voters func() []raft.ServerID

	// The until field is the lease's expiry in µs. It is 0 without a lease, and the maximum value
	// for a sole voter. The term field is this node's latest term as leader. Both are written under
	// mu.
	until atomic.Int64
	term  atomic.Uint64
	// since is when the lease began after its last gap, in µs. It is written under mu.
	since atomic.Int64

	mu struct {
		sync.Mutex
		acks   map[raft.ServerID]ack // replies in the current term
		ended  uint64                // highest term whose lease was revoked
		change *sync.Cond            // signaled on a reply, a new term or close
		closed bool
		looked uint64 // counts calls to refresh, which signal a possible change of voters
		past   proof  // last confirmed leadership under the previous lease
	}
}

// ack summarizes one follower's successful replies, which extend the leader lease.
type ack struct {
	sent     int64  // send time of the latest accepted request, in µs
	stored   uint64 // last log index known to be replicated; 0 if unknown
	storedAt int64  // when the follower last confirmed its log, in µs
	failed   int    // consecutive failed requests, excluding heartbeats
	silent   bool   // the last request to the server failed
}

// proof records a term and a time (µs) at which this node was certainly the only leader.
type proof struct {
	term uint64
	at   int64
}

const forever = math.MaxInt64

// soleVoter reports whether this node commits without other nodes.
func (l *lease) soleVoter() bool { return l.until.Load() == forever }

func newLease(
	c clock.Clock, self raft.ServerID, heartbeat time.Duration, voters func() []raft.ServerID,
) *lease {
	l := &lease{clock: c, self: self, voters: voters,
		span: (heartbeat - heartbeat/driftShare).Microseconds()}
	l.mu.acks = make(map[raft.ServerID]ack)
	l.mu.change = sync.NewCond(&l.mu)
	return l
}

// enter records that this node is acting as leader in a term. A newer term resets the lease.
func (l *lease) enter(term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term < l.term.Load() {
		return
	}
	if term > l.term.Load() {
		l.mu.past = l.proof()
		l.until.Store(0)
		l.term.Store(term)
		clear(l.mu.acks)
	}
	l.update()
}

// answered records that a server accepted a request sent at the given time (µs), and that the
// server's log matches up to the given index.
func (l *lease) answered(id raft.ServerID, term uint64, sent int64, stored uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term != l.term.Load() {
		return
	}
	was := l.mu.acks[id]
	now := ack{sent: max(was.sent, sent), stored: max(was.stored, stored)}
	if stored == 0 {
		now.failed = was.failed // a heartbeat does not reset the failure count
		now.storedAt = was.storedAt
	} else {
		now.storedAt = l.clock.Micros()
	}
	l.mu.acks[id] = now
	if sent > was.sent || was.silent {
		l.update()
	}
}

// stored returns a server's last known replicated index and when (µs) it was last responsive.
// Heartbeats alone do not count, because a server with a hung disk answers them.
func (l *lease) stored(id raft.ServerID) (index uint64, at int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.mu.acks[id]
	return a.stored, min(a.sent, a.storedAt)
}

// refresh recomputes the lease after the voters may have changed.
//
// It also resets the failure counts of non-voters. Otherwise Raft's final request to a removed,
// unreachable server would block in lease.missed.
func (l *lease) refresh() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mu.looked++
	voters := l.voters()
	for id, a := range l.mu.acks {
		if !slices.Contains(voters, id) {
			a.failed = 0
			l.mu.acks[id] = a
		}
	}
	l.update()
}

// handOver ends the lease of the current term permanently.
func (l *lease) handOver() { l.end(l.term.Load()) }

// end permanently revokes the leader lease for the given Raft term and all earlier terms.
func (l *lease) end(term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mu.ended = max(l.mu.ended, term)
	l.update()
}

// ended reports whether a term's lease has been permanently revoked.
func (l *lease) ended(term uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return term <= l.mu.ended
}

// close ends the lease and wakes all waiting goroutines.
func (l *lease) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mu.closed = true
	l.update()
}

// update recomputes the lease's expiry. Using the latest configuration is safe, because quorums
// overlap when voters change one at a time. The caller holds mu.
func (l *lease) update() {
	until := int64(0)
	if l.alive() {
		if sent := l.quorumSent(); sent == forever {
			until = forever
		} else if sent > 0 {
			until = sent + l.span
		}
	}
	if until == 0 && l.until.Load() > 0 {
		l.mu.past = l.proof()
	}
	if was := l.until.Load(); until > was && l.clock.Micros() >= was {
		l.since.Store(l.clock.Micros())
	}
	l.until.Store(until)
	l.mu.change.Broadcast()
}

// proof returns the latest term and time at which this node's leadership was confirmed. The caller
// holds mu.
func (l *lease) proof() proof {
	switch until := l.until.Load(); until {
	case 0:
		return l.mu.past
	case forever:
		return proof{l.term.Load(), l.clock.Micros()}
	default:
		return proof{l.term.Load(), until - l.span}
	}
}

// proven returns the latest time (µs) at which this node was certainly the only leader in term, or
// 0. Only the current and the previous lease are remembered.
func (l *lease) proven(term uint64) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range []proof{l.proof(), l.mu.past} {
		if p.term == term {
			return p.at
		}
	}
	return 0
}

func (l *lease) alive() bool { return !l.mu.closed && l.term.Load() > l.mu.ended }

// holds reports whether the leader lease for the given Raft term is still valid.
func (l *lease) holds(term uint64) bool {
	until := l.until.Load()
	return l.term.Load() == term && (until == forever || clock.Latest(l.clock) < until)
}

// quorumSent returns the latest time T such that a quorum, counting this node, has accepted
// requests sent at or after T. It returns 0 if there is no such time, and the maximum time for a
// sole voter. The caller holds mu.
func (l *lease) quorumSent() int64 {
	voters := l.voters()
	if !slices.Contains(voters, l.self) {
		return 0
	}
	others := make([]int64, 0, len(voters))
	for _, v := range voters {
		if v != l.self {
			others = append(others, l.mu.acks[v].sent)
		}
	}
	if len(others) == 0 {
		return forever
	}
	slices.Sort(others)
	need := len(voters) / 2 // replies needed for a majority, not counting this node
	return others[len(others)-need]
}

// sole reports whether this node is the only voter.
func (l *lease) sole() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.quorumSent() == forever
}

// waitRound waits until a quorum has accepted requests sent after the given time (µs). It returns
// false if the term ends or one lease period passes. The timeout is needed because Raft cannot step
// down while it is blocked on the disk.
func (l *lease) waitRound(term uint64, after int64) bool {
	late := false
	timer := l.clock.AfterFunc(time.Duration(l.span)*time.Microsecond, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		late = true
		l.mu.change.Broadcast()
	})
	defer timer.Stop()
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.term.Load() == term && l.alive() && !late {
		if l.quorumSent() > after {
			return true
		}
		l.mu.change.Wait()
	}
	return false
}
