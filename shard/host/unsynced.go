package host

import (
	"math"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Raft replicates an entry only after StoreLogs returns, which would put the leader's fsync and a
// follower's in a row. A leader's StoreLogs therefore returns at once, and syncs in the background.
//
// Raft then counts the leader's copy too early, and may consider an entry committed that only a
// minority has on disk. Nothing acts on that until the sync ends:
//
//   - The applier waits, so the entry is neither acknowledged, read nor put into a snapshot.
//   - Followers and linearizable reads get a commit index that stops before the entry.
//   - Other writes to the log and a new term wait. This node therefore never votes, or answers
//     another leader, for an entry that it could still lose.

// unsynced holds the entries that a leader is syncing. Only Raft's main goroutine adds to it.
type unsynced struct{ write atomic.Pointer[logWrite] }

type logWrite struct {
	entries []*raft.Log
	done    chan struct{} // closed when the entries are durable or the node has failed
}

// syncsInBackground reports whether StoreLogs may return before the entries are durable. A sole
// voter has nothing to do meanwhile.
func (g *Group) syncsInBackground(entries []*raft.Log) bool {
	for _, e := range entries {
		if e.Type != raft.LogCommand { // Raft itself acts on a committed configuration
			return false
		}
	}
	r := g.serving.Load()
	return len(entries) > 0 && r != nil && g.leads(r) && g.lease.until.Load() != forever
}

// startSync stores entries in the background. No earlier write may be in progress.
func (g *Group) startSync(entries []*raft.Log) {
	w := &logWrite{entries, make(chan struct{})}
	g.unsynced.write.Store(w)
	store := func() {
		defer close(w.done)
		if err := g.log.StoreLogs(entries); err != nil {
			g.host.fatal(err)
			return // the entries stay unsynced
		}
		g.unsynced.write.Store(nil)
	}
	if !g.goroutines.start(store) {
		store()
	}
}

// await waits for the sync of all entries up to an index. It returns false if that has failed.
func (u *unsynced) await(index uint64) bool {
	w := u.write.Load()
	if w == nil || index < w.entries[0].Index {
		return true
	}
	<-w.done
	return u.write.Load() != w
}

func (u *unsynced) awaitAll() bool { return u.await(math.MaxUint64) }

// limit lowers a commit index to the last entry that this node has synced.
func (u *unsynced) limit(commit uint64) uint64 {
	if w := u.write.Load(); w != nil {
		return min(commit, w.entries[0].Index-1)
	}
	return commit
}

// commitIndex returns the last entry that can have been acknowledged.
func (g *Group) commitIndex() uint64 { return g.unsynced.limit(g.raft.Load().CommitIndex()) }

// entry reads a log entry, even if it is not synced yet.
func (g *Group) entry(index uint64, e *raft.Log) error {
	if w := g.unsynced.write.Load(); w != nil && !g.host.dead.Load() {
		if i := index - w.entries[0].Index; i < uint64(len(w.entries)) {
			*e = *w.entries[i]
			return nil
		}
	}
	return g.log.GetLog(index, e)
}

// LastIndex returns the index of the newest entry, even if it is not synced yet.
func (l raftLog) LastIndex() (uint64, error) {
	if w := l.g.unsynced.write.Load(); w != nil {
		return w.entries[len(w.entries)-1].Index, nil
	}
	return l.Log.LastIndex()
}
