package host

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/wal"
)

// A node whose disk has gone back in time has forgotten votes, and entries that it has
// acknowledged. Package cluster finds that out. The replicas then follow the rules of a dropped one
// (keyDropped), with the end of another replica's log in place of their own.

var errUnchecked = errors.New("this node has yet to learn whether its disk has gone back in time")

// screenElection returns an error for a request of an election in which this node must take no
// part. The other node is the candidate of an incoming request, and the voter of an outgoing one.
func (t *transport) screenElection(other raft.ServerID) error {
	if t.mayVoteWith != nil && !t.mayVoteWith(nodeOf(other)) {
		return errUnchecked
	}
	return nil
}

// candidateOf returns the sender of a vote or pre-vote request.
func candidateOf(command any) (_ raft.ServerID, is bool) {
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		return raft.ServerID(r.Addr), true
	case *raft.RequestPreVoteRequest:
		return raft.ServerID(r.Addr), true
	}
	return "", false
}

// Mute makes all replicas ignore other nodes, and send nothing, until the host is closed.
func (h *Host) Mute() { h.muted.Store(true) }

// Progress returns a number that changes whenever a replica stores an entry or a term.
func (h *Host) Progress() (sum uint64) {
	for _, g := range *h.roster.Load() {
		r := g.raft.Load()
		sum += r.LastIndex() + r.CurrentTerm()
	}
	return sum
}

// Identity returns disk.Identity of the data directory.
func (h *Host) Identity() uint64 { return disk.Identity(h.options.FS, h.options.Dir) }

// VoteAsIf makes a stopped replica vote as if its log ended like another one, and as if it had
// already voted in that replica's term. It stands for election only once it has caught up.
func (h *Host) VoteAsIf(other Tail) error {
	if err := h.begin(); err != nil {
		return err
	}
	defer h.end()
	if err := h.voteAsIf(other); err != nil {
		return fmt.Errorf("restrict the votes of %s: %w", groupName(other.Group), err)
	}
	return nil
}

func (h *Host) voteAsIf(other Tail) error {
	own, log, err := h.tail(other.Group)
	if err != nil {
		return err
	}
	if own.Before(&other) {
		if err := raiseDropped(log, logEnd{other.Term, other.Index}); err != nil {
			return err
		}
	}
	term := encodeNumber(max(own.Current, other.Current))
	return log.SetAll(wal.Pair{Key: keyTerm, Value: term}, wal.Pair{Key: keyVoteTerm, Value: term},
		wal.Pair{Key: keyVoteCandidate, Value: []byte(serverID(h.node))})
}

// Before reports whether t's log is less up to date than another, as Raft compares them.
func (t *Tail) Before(other *Tail) bool {
	return logEnd{t.Term, t.Index}.before(logEnd{other.Term, other.Index})
}

// SkipIncarnations makes the node's next incarnation higher than the given one.
func (h *Host) SkipIncarnations(through uint64) error {
	if err := h.db.Put(keyIncarnation, encodeNumber(max(through, h.incarnation))); err != nil {
		return fmt.Errorf("store the incarnation: %w", err)
	}
	return nil
}
