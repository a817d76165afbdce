package host

import (
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard/internal/raftnet"
)

// campaigner is a Raft transport that starts an election as soon as the leader's process exits.
// UseState gives it access to the replica's Raft state.
type campaigner interface {
	UseState(state func() raftnet.RaftState)
}

// raftState returns this replica's role, leader, term and voters, which determine whether and when
// it starts an election.
func (g *Group) raftState() raftnet.RaftState {
	r := g.raft.Load()
	term := r.CurrentTerm() // read the term before the leader; see raftnet.RaftState
	_, leader := r.LeaderWithID()
	return raftnet.RaftState{Follower: r.State() == raft.Follower && !g.catchingUp.Load(),
		Leader: leader, Term: term, Voters: g.voters()}
}
