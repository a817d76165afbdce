package admin

import (
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/purchase"
	"github.com/thronggrid/throng/netio/social"
)

// Sample is a snapshot of a node's counters and gauges. Times are in µs.
type Sample struct {
	Version     string // Throng version
	Go          string // Go version
	Incarnation uint64 // counts the starts of the node on this data directory
	Started     time.Time
	LinesLost   uint64 // dropped log lines

	Edge       netio.Stats
	Writes     Writes
	Raft       Raft
	Shards     []Shard
	Peers      Peers
	Log        Log
	Records    Records
	Database   Database
	Backups    Backups
	Scripts    Scripts
	Budgets    []budget.Stats
	Social     []social.Stats
	Purchases  []purchase.Stats
	Matches    Matches
	Matchmaker Matchmaker
	Indexes    []Index
	Engines    []Engine
	Space      Space
	Memory     Memory
	State      State
	Ceilings   []Ceiling
	Outbox     Outbox
	Archive    Archive
	Events     []Events

	Certificates []Certificate
	SecretsStale bool // a secret or certificate could not be reloaded
}

// Writes holds the latencies of write commands and their counts by outcome, summed over all shards.
type Writes struct {
	Queue, Commit, Apply, Total meter.Reading // time that commands spent in each step, in µs
	EntryCommands, EntryBytes   meter.Reading // commands and bytes in each log entry

	Done, Errors, Redirected, Unknown, Refused, Full uint64
}

// Raft holds Raft metrics, summed over all of the node's replicas.
type Raft struct {
	Elections uint64 // elections won by this node
	Installed uint64 // snapshots received from a leader and installed
	// FreezeMicros is the longest time that slots were unavailable while migrating from this node.
	FreezeMicros uint64
	// SpareNodes is the number of live nodes in excess of the number of shards.
	SpareNodes int
}

// Shard holds metrics for one of the shards that the node hosts.
type Shard struct {
	Number        int
	Served        bool // the shard has a leader that accepts requests
	QueueCommands int
	QueueBytes    int64
	QueueMicros   uint64 // age of the oldest queued command
	Entries       int    // log entries proposed but not yet applied
	Lag           uint64 // log entries committed but not applied
	SinceSnapshot int64  // bytes of log applied since the last snapshot
	StateBytes    int64  // size of the state in the last snapshot
	BusyMicros    uint64 // total time spent applying log entries

	SnapshotsTaken, SnapshotsFailed uint64
	SnapshotsRunning                int
	SnapshotMicros, SnapshotSizes   meter.Reading
	LogBytes                        int64 // size of the retained Raft log entries
}

// Log holds metrics for the Raft log that all shards share.
type Log struct {
	Entries, Commits, Bytes   uint64
	Sync, Groups, CommitBytes meter.Reading
}

// Records holds metrics for the record tables.
type Records struct {
	Views, Updates        meter.Reading // durations of read and write transactions, in µs
	Failed, Syncs, Writes uint64
}

// Engine holds metrics for one instance of the Pebble storage engine.
type Engine struct {
	Name           string // "log" or "records"
	DiskBytes      uint64
	MemTableBytes  uint64
	Compactions    uint64
	DebtBytes      uint64
	Stalls, Micros uint64 // number and total duration of write stalls
}

// Space describes the free space on the data directory's disk.
type Space struct {
	FreeBytes, TotalBytes int64
	Low                   bool   // writes that add data are rejected
	Full                  bool   // all writes are rejected
	Ballast               bool   // whether the file that reserves emergency disk space exists
	Refused               uint64 // commands refused for lack of disk or memory
}
