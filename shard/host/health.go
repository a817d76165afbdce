package host

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// lagMax is how many committed entries a ready replica may have left to apply, about one second's
// worth.
const lagMax = 1 << 13

// Health is the health of a node's shards, for readiness checks.
type Health struct {
	Shards []ShardHealth // sorted by shard number
	// DiskStall is the age of the oldest write or sync of the log that is unfinished; 0 if there is
	// none.
	DiskStall time.Duration
	Failed    bool // the disk or the log failed: nothing is acknowledged any more
	Stopping  bool // Close was called
	// Reason explains a node-wide cause for not being ready. It is empty if there is none.
	Reason string
}

// ShardHealth describes the health of this node's replica of one shard.
type ShardHealth struct {
	Shard  int
	Leader string // name of the leader; empty if unknown
	Leads  bool   // this node is the leader and is serving
	Led    bool   // this node is the serving leader, or another leader is known
	Term   uint64 // Raft term

	Last     uint64 // log index of the last entry that is stored
	Commit   uint64 // log index of the last entry that is known to be committed
	Applied  uint64 // log index up to which entries are applied
	Lag      uint64 // entries committed and not applied
	Snapshot uint64 // log index that the newest snapshot covers; 0 if there is none

	// Lease is the remaining leader lease: LeaseForever for a sole voter, or 0 without a lease.
	Lease time.Duration
	// Reason explains why the replica is not ready. It is empty if it is ready.
	Reason string
}

// LeaseForever is the leader lease duration reported when this node is a group's only voter.
const LeaseForever = time.Duration(forever)

// Ready reports whether the node and all its shards are ready.
func (h *Health) Ready() bool {
	for i := range h.Shards {
		if h.Shards[i].Reason != "" {
			return false
		}
	}
	return h.Reason == ""
}

// Health returns the current health of the shards. It is safe for concurrent use, takes a few µs
// per shard and does not block requests.
func (h *Host) Health() Health {
	out := Health{DiskStall: h.db.Stalled(), Failed: h.dead.Load(), Stopping: chans.Closed(h.stop)}
	switch {
	case out.Failed:
		out.Reason = "the node has failed and is exiting: see its log"
	case out.Stopping:
		out.Reason = "the node is stopping"
	case out.DiskStall > diskStallMax:
		out.Reason = fmt.Sprintf("a write to the disk has been stalled for %v",
			out.DiskStall.Round(time.Millisecond))
	}
	for _, g := range h.Groups() {
		out.Shards = append(out.Shards, g.health())
	}
	return out
}

func (g *Group) health() ShardHealth {
	r := g.raft.Load()
	_, leader := r.LeaderWithID()
	s := ShardHealth{Shard: g.number, Leader: string(leader), Term: r.CurrentTerm(),
		Last: r.LastIndex(), Commit: r.CommitIndex(), Applied: g.fsm.applied(),
		Snapshot: g.snapshots.Stats().Index}
	if leadership := g.serving.Load(); leadership != nil {
		s.Leads = true
		s.Lease = g.lease.left(leadership.term)
	}
	if g.hasApplied(s.Commit) {
		s.Applied = max(s.Applied, s.Commit)
	}
	s.Lag = max(s.Commit, s.Applied) - s.Applied
	state := r.State()
	s.Led = s.Leads || s.Leader != "" && state != raft.Leader
	s.Reason = g.unready(&s, state)
	return s
}

// unready explains why the replica is not ready.
func (g *Group) unready(s *ShardHealth, state raft.RaftState) string {
	switch {
	case s.Leader == "":
		return "the shard has no leader"
	case !s.Leads && state == raft.Leader:
		return fmt.Sprintf("this node was elected and is catching up: entry %d of %d",
			s.Applied, s.Commit)
	case s.Leads && !g.swept.Load():
		return "the sessions of earlier starts of the node are not yet detached"
	case s.Leads && s.Lease == 0:
		return "this node is the leader, but its followers do not answer"
	case s.Lag > lagMax:
		return fmt.Sprintf("%d entries are committed and not yet applied", s.Lag)
	}
	return ""
}

// left returns the time remaining on the leader lease for the given Raft term.
func (l *lease) left(term uint64) time.Duration {
	until := l.until.Load()
	switch {
	case l.term.Load() != term:
		return 0
	case until == forever:
		return LeaseForever
	}
	return time.Duration(max(0, until-l.clock.Micros())) * time.Microsecond
}
