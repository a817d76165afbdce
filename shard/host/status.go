package host

import (
	"github.com/hashicorp/raft"
)

// Status is the state of one replica, for the placement of replicas and leaders.
type Status struct {
	Term   uint64 // Raft term
	Leader uint32 // the node that leads the group; 0 if none is known
	Serves bool   // this node is the leader and accepts requests
	Swept  bool   // the leader has detached the sessions of dead incarnations

	Last    uint64 // log index of the last entry that is stored
	Commit  uint64 // log index of the last entry that is known to be committed
	Applied uint64 // log index up to which all commands are applied

	// Voters and Learners are the newest configuration that this replica knows to be committed.
	Voters, Learners []uint32
	// ConfigurationIndex is the log index of the committed configuration, or 0 if unknown.
	ConfigurationIndex uint64
	// Configured is the log index of the latest Raft configuration in this replica's log. Raft uses
	// a configuration before it is committed, so this replica may be a voter even if Voters omits
	// it.
	Configured uint64

	// Digest is the state hash computed for the latest Host.Mark request. Its Index is 0 if there
	// is none.
	Digest Digest
}

// Status returns the state of the node's replica of a group; false if it has none. Any
// goroutine may call it; it takes a few µs.
func (h *Host) Status(number int) (s Status, ok bool) {
	g := h.Group(number)
	if g == nil {
		return s, false
	}
	r := g.raft.Load()
	_, leader := r.LeaderWithID()
	c := g.fsm.members.Load()
	s = Status{Term: r.CurrentTerm(), Leader: nodeOf(leader), Serves: g.Serving(),
		Swept: g.swept.Load(), Last: r.LastIndex(), Commit: r.CommitIndex(),
		Applied:            max(g.fsm.applied(), g.snapshots.Stats().Index),
		ConfigurationIndex: c.index, Configured: max(c.index, g.configured.Load())}
	if d := g.digest.Load(); d != nil {
		s.Digest = d.Digest
	}
	for _, at := range c.Servers {
		if at.Suffrage == raft.Voter {
			s.Voters = append(s.Voters, nodeOf(at.ID))
		} else {
			s.Learners = append(s.Learners, nodeOf(at.ID))
		}
	}
	return s, true
}

// Serving reports whether this node leads a group and accepts its requests.
func (h *Host) Serving(number int) bool {
	g := h.Group(number)
	return g != nil && g.Serving()
}

// CaughtUp reports whether the local replica has caught up with its group since it started. That is
// true once it has served as leader, or has applied the log up to the first commit index that a
// leader sent it.
func (h *Host) CaughtUp(number int) bool {
	g := h.Group(number)
	return g != nil && (g.caughtUp.Load() || g.catchUp())
}

// Leader returns the group's leader according to the local replica, or 0 if unknown. It takes about
// 50 ns.
func (h *Host) Leader(number int) uint32 {
	g := h.Group(number)
	if g == nil {
		return 0
	}
	_, id := g.raft.Load().LeaderWithID()
	return nodeOf(id)
}

// Confirmed reports whether this node leads a group and holds its lease. If so, state read before
// the call was current.
func (h *Host) Confirmed(number int) bool {
	g := h.Group(number)
	if g == nil {
		return false
	}
	r := g.serving.Load()
	return r != nil && g.lease.holds(r.term) && g.leads(r) && !g.halted.Load()
}
