package raftnet

import "github.com/hashicorp/raft"

// admit edits an incoming vote request to bypass Raft's check that the candidate is a voter. This
// replica's configuration may be too old to list the candidate. If this replica refused to vote,
// and were too far behind to win an election itself, the group might never elect a leader.
//
// Skipping the check is safe, because a candidate whose log is missing a committed configuration
// cannot get a majority.
func (t *Transport) admit(command any) {
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		r.ID = nil // without an ID, Raft skips its check that the candidate is a voter
	case *raft.RequestPreVoteRequest:
		// Raft rejects a pre-vote unless its ID belongs to a voter, but does not use the ID
		// otherwise. Substitute the ID of any voter.
		if f := t.state.Load(); f != nil {
			if voters := (*f)().Voters; len(voters) > 0 {
				r.ID = []byte(voters[0])
			}
		}
	}
}
