package host

import (
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/wal"
)

// raftLog is a group's log as Raft sees it. Raft panics when it cannot store
// its term or read an entry. Once Fatal was called the process is ending,
// and the transport sends nothing, so a panic would
// only race with Fatal for the exit code. So reads and writes of numbers seem to succeed until
// Raft is shut down. What matters still fails: no entry is stored, and no vote.
type raftLog struct {
	*wal.Log
	g *Group
}

var (
	_ raft.LogStore    = raftLog{}
	_ raft.StableStore = raftLog{}
)

// GetLog reads an entry; on a dead node it does not matter which.
func (l raftLog) GetLog(index uint64, e *raft.Log) error {
	err := l.Log.GetLog(index, e)
	if err != nil && l.g.host.dead.Load() {
		*e = raft.Log{Index: index, Type: raft.LogNoop}
		return nil
	}
	if err == nil && l.g.raft.Load() == nil { // it starts, and reads all that is not in a snapshot
		l.note(e)
	}
	return err
}

func (l raftLog) note(e *raft.Log) {
	if e.Type == raft.LogConfiguration { // one goroutine writes, or starts Raft
		l.g.configured.Store(max(l.g.configured.Load(), e.Index))
	}
}

// StoreLog stores an entry.
func (l raftLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs stores entries.
func (l raftLog) StoreLogs(all []*raft.Log) error {
	if err := l.Log.StoreLogs(all); err != nil {
		return err
	}
	for _, e := range all {
		l.note(e)
	}
	if l.g.trans != nil { // else the group is being founded
		l.g.trans.quiescence.endAll()
	}
	return nil
}

// DeleteRange deletes what is in a snapshot, or what another leader has other entries for: if a
// configuration is among these, Raft goes by the newest that is committed.
func (l raftLog) DeleteRange(from, to uint64) error {
	last, err := l.LastIndex()
	if err == nil {
		err = l.Log.DeleteRange(from, to)
	}
	if err == nil && to >= last && l.g.configured.Load() >= from {
		l.g.configured.Store(0)
	}
	return err
}

// SetUint64 stores a number; on a dead node it does not matter whether.
func (l raftLog) SetUint64(key []byte, v uint64) error {
	err := l.Log.SetUint64(key, v)
	if err != nil && l.g.host.dead.Load() {
		return nil
	}
	return err
}
