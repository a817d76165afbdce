package host

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// logEnd identifies a log's last entry, which Raft compares in elections.
type logEnd struct{ term, index uint64 }

func (e logEnd) before(o logEnd) bool {
	return e.term < o.term || e.term == o.term && e.index < o.index
}

// keyDropped is the per-group setting that records where the local replica's log ended when it was
// last dropped.
//
// Raft assumes that replicas never lose entries. A replica that is dropped and added again has two
// restrictions until it has caught up to that point:
//
//   - It does not stand for election. While replaying the log it may see an early configuration
//     in which it is the only voter, and electing itself would discard acknowledged writes.
//   - It votes as if it still had the deleted entries. It may have been promoted just as it was
//     dropped, so the leader may have counted them toward a quorum.
var keyDropped = []byte("dropped")

// catchUpPause is the interval for checking whether a previously dropped replica has caught up.
const catchUpPause = 500 * time.Millisecond

var errDropped = errors.New("vote refused: the candidate is missing entries that this replica " +
	"had before it was dropped, or before its disk went back")

// noteDropped records the end of a replica's log before it is deleted.
func (h *Host) noteDropped(group int) error {
	t, log, err := h.tail(group)
	if err != nil {
		return err
	}
	return raiseDropped(log, logEnd{t.Term, t.Index})
}

func raiseDropped(log *wal.Log, end logEnd) error {
	was, err := readDropped(log)
	if err != nil || !was.before(end) {
		return err
	}
	b := binary.BigEndian.AppendUint64(nil, end.term)
	return log.Set(keyDropped, binary.BigEndian.AppendUint64(b, end.index))
}

// readDropped returns where the log ended when the replica was last dropped, or zero if it never
// was.
func readDropped(log *wal.Log) (logEnd, error) {
	b, err := log.Get(keyDropped)
	if errors.Is(err, wal.ErrNotFound) {
		return logEnd{}, nil
	}
	if err == nil && len(b) != 16 {
		err = fmt.Errorf("got %d bytes, want 16", len(b))
	}
	if err != nil {
		return logEnd{}, fmt.Errorf("read the last position of a dropped log: %w", err)
	}
	return logEnd{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}, nil
}

// end returns the last entry of the log, or of the snapshot if the log is empty.
func (g *Group) end() logEnd {
	last := g.raft.Load().LastIndex()
	var l raft.Log
	if g.entry(last, &l) == nil {
		return logEnd{l.Term, last}
	}
	if all, err := g.snapshots.List(); err == nil && len(all) > 0 {
		return logEnd{all[0].Term, all[0].Index}
	}
	return logEnd{}
}

// awaitCatchUp lets a re-added replica stand for election once its log is as up to date as before
// it was dropped.
func (g *Group) awaitCatchUp() {
	if chans.Closed(g.stop) {
		return
	}
	if g.end().before(g.trans.dropped) {
		g.host.clock.AfterFunc(catchUpPause, g.awaitCatchUp)
		return
	}
	g.election.resetTimer()
	g.catchingUp.Store(false)
}

// candidateBehind reports whether command is a vote or pre-vote request that must be refused. If
// this replica was once dropped, a candidate's log must be at least as up to date as the log that
// was deleted here (see keyDropped). The rule also applies when this node is the candidate.
func (t *transport) candidateBehind(command any) bool {
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		return logEnd{r.LastLogTerm, r.LastLogIndex}.before(t.dropped)
	case *raft.RequestPreVoteRequest:
		return logEnd{r.LastLogTerm, r.LastLogIndex}.before(t.dropped)
	}
	return false
}
