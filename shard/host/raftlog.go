package host

import (
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/wal"
)

// raftLog adapts a group's log for Raft. Once Options.Fatal has been called, storing the term and
// reading an entry pretend to succeed. Raft would panic if they failed, and the panic could replace
// the process's exit code. Pretending is safe because a failed node sends nothing, and storing
// entries or votes still fails.
type raftLog struct {
	*wal.Log
	g *Group
}

var (
	_ raft.LogStore    = raftLog{}
	_ raft.StableStore = raftLog{}
)

// GetLog reads an entry. After a fatal error it returns a no-op instead of failing.
func (l raftLog) GetLog(index uint64, e *raft.Log) error {
	err := l.g.entry(index, e)
	if err != nil && l.g.host.dead.Load() {
		*e = raft.Log{Index: index, Type: raft.LogNoop}
		return nil
	}
	if err == nil && l.g.raft.Load() == nil { // Raft scans the log at startup
		l.note(e)
	}
	return err
}

func (l raftLog) note(e *raft.Log) {
	if e.Type == raft.LogConfiguration { // only one goroutine raises it, so no CAS is needed
		l.g.configured.Store(max(l.g.configured.Load(), e.Index))
	}
}

// StoreLog stores an entry.
func (l raftLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs stores entries. On a leader they may not be durable yet; see unsynced.go.
func (l raftLog) StoreLogs(all []*raft.Log) error {
	// Earlier entries must be on disk first, or a crash could leave a hole in the log.
	if !l.g.unsynced.awaitAll() {
		return errDead
	}
	if l.g.syncsInBackground(all) {
		l.g.startSync(all)
	} else if err := l.g.writeForRaft(func() error { return l.Log.StoreLogs(all) }); err != nil {
		return err
	}
	for _, e := range all {
		l.note(e)
	}
	if l.g.trans != nil { // there is no transport yet during bootstrap
		l.g.trans.quiescence.endAll()
	}
	return nil
}

// DeleteRange deletes compacted or conflicting entries. If that removes the latest configuration,
// Raft falls back to the last committed one.
func (l raftLog) DeleteRange(from, to uint64) error {
	l.g.unsynced.awaitAll()
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	// Compaction runs on another goroutine, and deletes only applied entries.
	r := l.g.raft.Load()
	conflicting := r != nil && from > r.AppliedIndex() && to >= last
	if conflicting {
		err = l.g.writeForRaft(func() error { return l.Log.DeleteRange(from, to) })
	} else {
		err = l.Log.DeleteRange(from, to)
	}
	// During a compaction, Raft's main goroutine may store a newer configuration.
	configured := l.g.configured.Load()
	inRange := from <= configured && configured <= to
	if err == nil && to >= last && inRange {
		l.g.configured.CompareAndSwap(configured, 0)
	}
	return err
}

// writeForRaft runs a write that Raft's main goroutine waits for. A follower writes only for its
// leader, whose heartbeats the transport then answers.
func (g *Group) writeForRaft(write func() error) error {
	if !g.is(raft.Follower) || g.trans.hook == nil {
		return write()
	}
	g.writing.Store(true)
	defer g.writing.Store(false)
	g.trans.hook.Storing(g.raft.Load().CurrentTerm())
	defer g.trans.hook.Storing(0)
	err := write()
	if err != nil {
		g.host.fatal(err) // Raft would not record the contact that the transport has confirmed
	}
	return err
}
