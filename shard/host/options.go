package host

import (
	"cmp"
	"errors"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/shard/files"
	"github.com/thronggrid/throng/shard/internal/raftnet"
)

// Options configures a Host. FS, Dir, Clock, Fatal and Logger are required, and the other fields
// have defaults.
type Options struct {
	FS  vfs.FS
	Dir string // data directory
	// Clock provides the time for log entries and leader leases.
	Clock clock.Clock
	// Fatal is called once, with the cause, when the node must stop because its disk failed or its
	// log cannot be decoded. Fatal should not return.
	Fatal  func(error)
	Logger *slog.Logger

	// Space handles writes that hit a full disk. If it is nil, they are fatal. Host.Close does not
	// close it.
	Space *disk.Space
	// Formats lists the supported log file formats. Nil selects the default.
	Formats disk.Formats
	// Gate, if set, admits or rejects every command except internal ones.
	Gate *gate.Gate

	// Node is this node's number, unique in the cluster; 0 if SetNode sets it later.
	Node uint32
	// Transport returns the Raft transport for a new replica, which may implement Hook. The default
	// has no peers.
	Transport func(group uint32) raft.Transport
	// Meta is the machine of the meta group; nil if this node never has a replica of it.
	Meta Machine
	// Leads, if set, is called when this node starts or stops serving as a group's leader. Calls
	// for one group are ordered. It must not block.
	Leads func(group int, term uint64, leads bool)
	// OnIncoming, if set, is called when a slot starts migrating to a shard that this node leads,
	// and again with the slots that the shard starts to serve. It must not block or retain them.
	OnIncoming func(arrived []grid.Slot)
	// OnApplied, if set, is called after a replica has applied an entry, and before the entry's
	// replies are sent. The replica waits for it. The simulation uses it to check invariants.
	OnApplied func(AppliedEntry)
	// Fetch, if set, reads what files.Node.OpenCopy returns on another node. Repairs from other
	// replicas need it.
	Fetch func(node uint32, want files.Want) io.Reader
	// MayLead, if set, reports whether this node may be a leader. If not, the node transfers its
	// leadership. MayLead is called after winning an election and then once a second. A group's
	// only voter leads regardless. MayLead must be safe for concurrent use.
	MayLead func() bool
	// MayHandOver, if set, reports whether a leader whose replica is being removed may transfer its
	// leadership now. It is asked until it agrees, and must not block.
	MayHandOver func(group int) bool

	// Archive, if set, stores messages so that they can be evicted from memory. Its methods must
	// eventually return, because Close waits for them.
	Archive grid.Archive
	// EvictAfter returns how long an archived object must be idle before it is evicted from memory.
	// The value may change over time. Nothing is evicted if EvictAfter is nil or returns 0, or if
	// Archive is not a grid.Loader.
	EvictAfter func() time.Duration
	// SessionGrace is how long the sessions of a dead incarnation can be resumed. The default is
	// one minute.
	SessionGrace time.Duration
	// MayVoteWith, if set, reports whether a node may take part in an election with this one.
	MayVoteWith func(node uint32) bool

	// SwapAfter is how long a leaderboard or a turn-based match stays in memory after its last use.
	// The default is two minutes.
	SwapAfter time.Duration
	// Cores is the number of cores that background work is spread over. The default is 1.
	Cores int
	// Offline opens the state for inspection. The node proposes no internal commands and must not
	// serve clients.
	Offline bool

	// HeartbeatTimeout is how long a follower waits for its leader before it stands for election. A
	// leader's lease is never longer than this. The default is 1.5 s.
	HeartbeatTimeout time.Duration
	// LogBytesMax controls how often snapshots are taken. A replica takes one when its log has
	// grown by max(LogBytesMax, LogPerState × state size). Each replica raises that threshold by up
	// to 37.5%, so that they do not all take snapshots at once.
	LogBytesMax int64
	// Trim, if set, is called after a snapshot is written, so that the caller can release the
	// memory that the snapshot used.
	Trim func()
	// RetainBytes is how many bytes of log entries a group keeps for lagging replicas after a
	// snapshot has covered those entries. The default is wal.DefaultRetainBytes.
	RetainBytes int64
	// MemTableBytes is the size of the log's write buffer. The default is wal.DefaultMemTableBytes.
	MemTableBytes uint64
}

const (
	// defaultHeartbeat trades the time to replace a silent leader against needless elections after
	// a short pause.
	defaultHeartbeat = 1500 * time.Millisecond
	// defaultLogBytes keeps a small state from taking snapshots all the time. A restart replays
	// up to about that much of such a shard's log.
	defaultLogBytes = 64 << 20
	// defaultSwapAfter is for tests and tools. The server passes swap_after.
	defaultSwapAfter = 2 * time.Minute
	// defaultGrace is for tests and tools. The server passes session_grace.
	defaultGrace = time.Minute
	// LogPerState is the log growth between snapshots, as a multiple of the state size. It trades
	// replay time against snapshot cost.
	LogPerState = 4

	// EntryCommandsMax is the approximate limit on the number of commands in a log entry.
	EntryCommandsMax = 1024
	// EntryBytesMax is the approximate size limit of a log entry.
	EntryBytesMax = 64 << 10
	// entriesInFlightMax limits a group's uncommitted log entries. While an entry is uncommitted,
	// the next batch of commands is proposed only if it is full, or if rounds overlap.
	entriesInFlightMax = 4
	// QueueBytesMax is how many bytes of commands may wait for a group's log.
	QueueBytesMax = 64 << 20

	// diskStallMax is how old an unfinished write may get before this node stops
	// sending heartbeats, so that followers with faster disks elect another leader.
	diskStallMax = 2 * time.Second
)

func (o *Options) setDefaults() error {
	if o.FS == nil || o.Dir == "" || o.Clock == nil || o.Fatal == nil || o.Logger == nil {
		return errors.New("open the shards: FS, Dir, Clock, Fatal and Logger must be set")
	}
	o.SessionGrace = cmp.Or(o.SessionGrace, defaultGrace)
	o.Cores = cmp.Or(o.Cores, 1)
	o.SwapAfter = cmp.Or(o.SwapAfter, defaultSwapAfter)
	o.HeartbeatTimeout = cmp.Or(o.HeartbeatTimeout, defaultHeartbeat)
	o.LogBytesMax = cmp.Or(o.LogBytesMax, defaultLogBytes)
	if o.Trim == nil {
		o.Trim = func() {}
	}
	return nil
}

// serverID returns the name of a node in Raft's configurations.
func serverID(node uint32) raft.ServerID { return raftnet.ServerID(node) }

// nodeOf returns the node number in a Raft server ID, or 0 if the ID is invalid.
func nodeOf(id raft.ServerID) uint32 {
	digits, _ := strings.CutPrefix(string(id), "node-")
	n, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(n)
}

// servers converts node numbers to Raft servers.
func servers(nodes ...uint32) (all []raft.Server) {
	for _, n := range nodes {
		id := serverID(n)
		all = append(all, raft.Server{ID: id, Address: raft.ServerAddress(id)})
	}
	return all
}
