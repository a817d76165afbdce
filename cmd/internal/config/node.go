package config

import (
	"time"

	"github.com/thronggrid/throng/shard"
)

// Node configures the node's storage: data directory, shards, database and checkpoints.
type Node struct {
	DataDir          string
	Shards           int // 0 means one per core
	SnapshotLogBytes int64
	SwapAfter        time.Duration // trades memory against a disk read when data is used again
	ServerKeyFile    string
	ShutdownTimeout  time.Duration
	DatabaseURL      string // empty if there is no database

	CheckpointInterval time.Duration // 0 disables periodic checkpoints
	CheckpointRate     int64         // bytes per second
}

// RetainedLogBytes returns how much log a shard keeps after taking a snapshot, so that slightly
// lagging replicas can catch up.
func (n *Node) RetainedLogBytes() int64 { return n.SnapshotLogBytes / 4 }

// MatchGrace returns how long a match that cannot move may take to end. A stop must still have time
// to dismiss the sockets afterwards.
func (n *Node) MatchGrace() time.Duration { return n.ShutdownTimeout * 2 / 5 }

// TimeoutForGrace returns the shutdown_timeout that results in the given MatchGrace.
func TimeoutForGrace(grace time.Duration) time.Duration { return grace / 2 * 5 }

func (n *Node) keys() []Key {
	return []Key{{
		Name:  "data_dir",
		Doc:   "`directory` for the node's data",
		value: &path{at: &n.DataDir, def: "./data", check: CheckDir},
	}, {
		Name:  "shards",
		Doc:   "initial `number` of shards; change it later with 'throng admin reshard'",
		value: whole(&n.Shards, 0, 1, shard.ShardsMax, "one per core"),
	}, {
		Name: "snapshot_log_bytes",
		Doc: "log `size` that triggers a shard's snapshot. The threshold is this value or four " +
			"times the size of the shard's state, whichever is larger. A restart replays up to " +
			"that much log, and a replica that lags by over a quarter of it receives a " +
			"full snapshot",
		value: size(&n.SnapshotLogBytes, 64<<20, 16<<10, 1<<40, ""),
	}, {
		Name: "swap_after",
		Doc: "`time` after which an unused small leaderboard or turn-based match moves from " +
			"memory to a temporary file, until it is used again",
		value: span(&n.SwapAfter, 2*time.Minute, 100*time.Millisecond, 24*time.Hour, ""),
	}, {
		Name: "shutdown_timeout",
		Doc: "maximum `time` from SIGTERM until the node has exited. If a load balancer checks " +
			"the node, the first quarter is spent failing its checks. Let your service manager " +
			"wait five seconds longer",
		value: span(&n.ShutdownTimeout, time.Minute, 5*time.Second, 24*time.Hour, ""),
	}, {
		Name: "server_key_file",
		Doc: "`file` with the server key, which authenticates your backend (default " +
			"<data_dir>/server.key, generated on first start)",
		Secret: true,
		value:  file(&n.ServerKeyFile),
	}, {
		Name: "database_url",
		Doc: "`URL` of the PostgreSQL or CockroachDB database for profiles, storage objects, " +
			"wallets and chat history, the same on all nodes: " +
			"postgres://user:password@host:port/database. If unset, a single node uses its data " +
			"directory, and a cluster disables these features. A reload changes only the user, " +
			"password and certificates",
		Reloadable: true,
		value:      &text{at: &n.DatabaseURL, check: optional(CheckDatabase), password: true},
	}, {
		Name: "checkpoint_interval",
		Doc: "`time` between checkpoints of the in-memory state to the database; limits the data " +
			"lost if all nodes are lost (see throng serve --restore)",
		value: span(&n.CheckpointInterval, time.Minute, time.Second, 24*time.Hour, "none"),
	}, {
		Name:  "checkpoint_rate",
		Doc:   "maximum `size` that a checkpoint encodes and writes per second on each node",
		value: size(&n.CheckpointRate, 8<<20, 64<<10, 1<<40, ""),
	}}
}
