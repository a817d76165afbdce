package raftnet

import "github.com/hashicorp/raft"

// Raft handles one request at a time, so a heartbeat would wait for a follower's sync, and a slow
// disk would end the leader's lease. The transport therefore answers heartbeats itself while Raft
// is storing entries from the same leader.
//
// Such an answer promises what Raft's own would: no vote for one HeartbeatTimeout. Raft is a
// follower in that term, and handles nothing else until the entries are stored. It then records
// contact with the leader, which is later than the answer. If it crashes instead, the replica does
// not vote for one HeartbeatTimeout after its start. The answer acknowledges no entry.

// Storing notifies the transport that Raft, as a follower, is storing entries from the leader of a
// term. It must be called on Raft's main goroutine, and again with 0 before Raft continues.
func (t *Transport) Storing(term uint64) {
	var waiting []func([]byte)
	t.mu.Lock()
	t.mu.storing = term
	for i := range t.mu.pending {
		p := &t.mu.pending[i]
		if term != 0 && p.heartbeat == term && p.answer != nil {
			waiting = append(waiting, p.answer)
			p.answer = nil
		}
	}
	t.mu.Unlock()
	for _, answer := range waiting {
		t.acceptHeartbeat(term, answer)
	}
}

// heartbeatTerm returns the term of a heartbeat, or 0 for any other request.
func heartbeatTerm(command any) uint64 {
	r, is := command.(*raft.AppendEntriesRequest)
	if !is || r.PrevLogEntry != 0 || len(r.Entries) != 0 || r.LeaderCommitIndex != 0 {
		return 0
	}
	return r.Term
}

func (t *Transport) acceptHeartbeat(term uint64, answer func([]byte)) {
	accepted := &raft.AppendEntriesResponse{Term: term, Success: true}
	t.respond(raft.RPCResponse{Response: accepted}, answer)
}
