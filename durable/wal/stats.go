package wal

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// Stats holds the log's gauges and counters.
type Stats struct {
	Counts
	Sync        meter.Reading // time to write and sync each commit, in µs
	Groups      meter.Reading // number of Raft groups in each commit
	CommitBytes meter.Reading // size of each commit
	Logs        []LogStats    // sorted by group number
	Engine      disk.Stats    // Pebble's statistics; zero after Close
}

// Counts holds the log's counters since Open.
type Counts struct {
	Entries   uint64 // raft entries stored
	Calls     uint64 // calls that wrote: StoreLogs, Set, DeleteRange, Put
	Commits   uint64 // Pebble batches committed, each with one fsync
	Gathered  uint64 // commits that waited for another group's entry, to share an fsync
	Bytes     uint64 // total size of the committed batches
	Forgotten uint64 // entries promised with Log.Announce that did not arrive in time
}

// LogStats holds the statistics of one group's log.
type LogStats struct {
	Group       uint32
	First, Last uint64 // index range of the stored entries; both 0 if the log is empty
	Bytes       int64  // approximate size of the stored entries; see Log.Bytes
	Truncations uint64 // times that a prefix or suffix was deleted since Open
}

// meters holds histograms of each commit's duration, number of groups and size. The goroutine that
// writes the commit updates them.
type meters struct{ sync, groups, bytes meter.Histogram }

func (s *Counts) count(r *groupCommit, bytes int) {
	s.Calls += uint64(r.callers)
	s.Commits++
	s.Bytes += uint64(bytes)
	if r.gathered {
		s.Gathered++
	}
}

// Stats returns the current statistics. It is safe for concurrent use, takes about 30 µs and blocks
// commits only to copy the counters.
func (db *DB) Stats() Stats {
	m := &db.commits.meters
	s := Stats{Sync: m.sync.Read(), Groups: m.groups.Read(), CommitBytes: m.bytes.Read()}
	db.commits.mu.Lock()
	s.Counts = db.commits.mu.counts
	db.commits.mu.Unlock()
	for _, l := range db.allLogs() {
		s.Logs = append(s.Logs, l.stats())
	}
	slices.SortFunc(s.Logs, func(a, b LogStats) int { return cmp.Compare(a.Group, b.Group) })
	db.life.RLock()
	defer db.life.RUnlock()
	if !db.life.closed {
		s.Engine = db.stalls.Read(db.pebble)
	}
	return s
}

func (l *Log) stats() LogStats {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return LogStats{Group: l.group, First: l.first, Last: l.last,
		Bytes: l.sizes.kept(), Truncations: l.truncations}
}

// Metrics adds the log's metrics to r.
func (db *DB) Metrics(r *metrics.Registry) {
	s, engine := Stats{}, r.DeclareOnly()
	if db != nil {
		s, engine = db.Stats(), r
	}
	s.Engine.Metrics(engine, "log")
	r.Histogram("throng_log_sync_seconds", "How long each commit of the log took, fsync included.",
		metrics.Times, s.Sync)
	r.Histogram("throng_log_commit_groups", "Number of shards with entries in each log commit.",
		metrics.Counts, s.Groups)
	r.Histogram("throng_log_commit_size_bytes", "Size of each log commit.",
		metrics.Bytes, s.CommitBytes)
	r.Counter("throng_log_entries_total", "Entries stored.", s.Entries)
	r.Counter("throng_log_commits_total", "Log commits, each with one fsync.", s.Commits)
	r.Counter("throng_log_written_bytes_total", "Bytes committed to the log.", s.Bytes)
}
