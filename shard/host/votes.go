package host

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/wal"
)

// Raft stores a new term, the term of its vote and the candidate one after the other. On a slow
// disk, those syncs are most of an election's time, so this file combines them.

// The keys under which Raft stores its term and vote.
var (
	keyTerm          = []byte("CurrentTerm")
	keyVoteTerm      = []byte("LastVoteTerm")
	keyVoteCandidate = []byte("LastVoteCand")
)

// SetUint64 stores a number. After a fatal error it ignores failures.
func (l raftLog) SetUint64(key []byte, v uint64) error {
	number := binary.BigEndian.AppendUint64(nil, v)
	if bytes.Equal(key, keyVoteTerm) {
		l.g.voteTerm = number // the vote counts only after Set has stored its candidate
		return nil
	}
	pairs := []wal.Pair{{Key: key, Value: number}}
	if bytes.Equal(key, keyTerm) && l.g.is(raft.Candidate) {
		// A candidate stores a term only to vote for itself. For any other reason, Raft becomes a
		// follower first.
		pairs = append(pairs, wal.Pair{Key: keyVoteTerm, Value: number},
			wal.Pair{Key: keyVoteCandidate, Value: []byte(l.g.lease.self)})
	}
	err := l.setAll(pairs)
	if err != nil && l.g.host.dead.Load() {
		return nil
	}
	return err
}

// Set stores a value. A vote's candidate is stored together with its term.
func (l raftLog) Set(key, value []byte) error {
	pairs := []wal.Pair{{Key: key, Value: value}}
	if bytes.Equal(key, keyVoteCandidate) {
		pairs = append(pairs, wal.Pair{Key: keyVoteTerm, Value: l.g.voteTerm})
	}
	return l.setAll(pairs)
}

func (l raftLog) setAll(pairs []wal.Pair) error {
	l.g.writing.Store(true)
	defer l.g.writing.Store(false)
	l.g.unsynced.awaitAll()
	return l.SetAll(pairs...)
}

// is reports whether Raft is running and has the given role.
func (g *Group) is(role raft.RaftState) bool {
	r := g.raft.Load()
	return r != nil && r.State() == role
}
