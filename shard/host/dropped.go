package host

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/wal"
)

// logEnd is the newest entry of a log. Raft elects nobody whose log ends before those of a
// majority.
type logEnd struct{ term, index uint64 }

func (e logEnd) before(o logEnd) bool {
	return e.term < o.term || e.term == o.term && e.index < o.index
}

// keyDropped is the setting of a group with where the log of its replica here ended when that
// was dropped last.
//
// Raft believes that a replica keeps what it has. One that comes back after it was dropped does
// not, and may do harm until it has as much again:
//
//   - It is given the log from its beginning, and with it the first configurations. One of these
//     may say that it is the only voter: it would elect itself, and lead the others away from all
//     that they have acknowledged since. So it does not stand for election.
//   - When it was dropped, a configuration that gave it a vote may have been on its way, and the
//     leader may have counted on entries that are deleted now. So it votes as if it had them: else
//     those who lack them could elect one of themselves.
var keyDropped = []byte("dropped")

// recallPause is how often it is checked whether a dropped replica has as much again.
const recallPause = 500 * time.Millisecond

var errDropped = errors.New("the replica was dropped here when it had newer entries: who lacks " +
	"them is not elected")

// noteDropped stores where the log of a replica ends that is about to be deleted.
func (h *Host) noteDropped(group int) error {
	t, log, err := h.tail(group)
	if err != nil {
		return err
	}
	was, err := readDropped(log)
	if end := (logEnd{t.Term, t.Index}); err == nil && was.before(end) {
		b := binary.BigEndian.AppendUint64(nil, end.term)
		err = log.Set(keyDropped, binary.BigEndian.AppendUint64(b, end.index))
	}
	return err
}

// readDropped returns what noteDropped wrote, or nothing.
func readDropped(log *wal.Log) (logEnd, error) {
	b, err := log.Get(keyDropped)
	if errors.Is(err, wal.ErrNotFound) {
		return logEnd{}, nil
	}
	if err == nil && len(b) != 16 {
		err = fmt.Errorf("%d bytes are not two numbers", len(b))
	}
	if err != nil {
		return logEnd{}, fmt.Errorf("read where a dropped log ended: %w", err)
	}
	return logEnd{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}, nil
}

// end returns where the log ends, or its snapshot.
func (g *Group) end() logEnd {
	last := g.raft.Load().LastIndex()
	var l raft.Log
	if g.log.GetLog(last, &l) == nil {
		return logEnd{l.Term, last}
	}
	if all, err := g.snapshots.List(); err == nil && len(all) > 0 {
		return logEnd{all[0].Term, all[0].Index}
	}
	return logEnd{}
}

// recall lets Raft stand for election again once the replica has as much as before it was dropped.
func (g *Group) recall() {
	select {
	case <-g.stop:
		return
	default:
	}
	if g.end().before(g.trans.dropped) {
		g.host.clock.AfterFunc(recallPause, g.recall)
		return
	}
	g.setTimeout(g.host.options.HeartbeatTimeout)
	g.recalling.Store(false)
}

// lacks says whether a candidate, who may be this node, lacks entries that a replica here had.
func (t *transport) lacks(command any) bool {
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		return logEnd{r.LastLogTerm, r.LastLogIndex}.before(t.dropped)
	case *raft.RequestPreVoteRequest:
		return logEnd{r.LastLogTerm, r.LastLogIndex}.before(t.dropped)
	}
	return false
}
