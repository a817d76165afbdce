package files

import (
	"io"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
)

// Group is the Raft replica whose files a Replica keeps. Its methods are safe for concurrent use.
type Group interface {
	// Go runs f on a goroutine that the group waits for. It returns false if the group is stopping.
	Go(f func()) bool
	// Pacer returns a function that limits its caller's CPU time, and fails once the group stops.
	Pacer() func() error
	// OtherMembers returns the nodes with the shard's other replicas, in the order to ask them.
	OtherMembers() []uint32

	// Halted reports whether a log entry needed a damaged file, so that no further one is applied.
	Halted() bool
	// CaughtUp reports whether the replica has once been up to date with a leader.
	CaughtUp() bool
	// HasReplayed reports whether the replica has applied the log that ended at the given index.
	HasReplayed(logEnd uint64) bool
	// AppliedIndex returns the last index that Raft counts as applied, even after a halt.
	AppliedIndex() uint64

	// AskSnapshot starts a snapshot, unless one is being taken.
	AskSnapshot()
	// IsSnapshotting reports whether a snapshot that AskSnapshot has started is unfinished.
	IsSnapshotting() bool
	// TakeSnapshot returns once a new snapshot is stored.
	TakeSnapshot() error
	// SnapshotCost returns how many bytes of changes are worth a snapshot.
	SnapshotCost() int64
	// Arrival wraps the file of a snapshot that may come from another node.
	Arrival(file io.Writer) Arrival
}

// Arrival writes a received snapshot within the disk space that its group was promised.
type Arrival interface {
	io.Writer
	// Count records received bytes of the snapshot or its segments.
	Count(bytes int)
	// End releases the rest of the promised space.
	End()
}

// ReplicaOptions configures a Replica.
type ReplicaOptions struct {
	Number    int // the shard
	Group     Group
	Machine   *shard.Machine // must be empty
	Snapshots *snapshot.Store
	LogEnd    uint64          // the log's last index
	Stop      <-chan struct{} // closed when the group starts shutting down
}

// Replica keeps the files of one shard's replica.
type Replica struct {
	node      *Node
	number    int
	group     Group
	machine   *shard.Machine
	snapshots *snapshot.Store
	stop      <-chan struct{}

	segments *segments
	held     heldFiles
	damage   damage
}

// NewReplica makes a machine store its segments in the shard's folder. It does no I/O. The caller
// lists the replica in Options.Replicas once its group runs.
func (n *Node) NewReplica(o ReplicaOptions) *Replica {
	r := &Replica{node: n, number: o.Number, group: o.Group, machine: o.Machine,
		snapshots: o.Snapshots, stop: o.Stop}
	r.segments = &segments{Store: n.newStore(o.Number, r.noteDamage),
		publishing: make(chan struct{}, 1)}
	r.damage.repairing = make(chan struct{}, 1)
	r.held.offered = map[grid.Slot]offered{}
	r.held.logged = map[segment.Name]loggedFile{}
	r.held.logEnd = o.LogEnd
	r.held.started = n.options.Clock.Micros()
	r.machine.UseSegments(r.segments)
	r.machine.UseArrivals(partFiles{r})
	return r
}

// Store returns the replica's files, for tests and tools.
func (r *Replica) Store() *segmentfile.Store { return r.segments.Store }

// Close closes the open files. Call it after the group has stopped.
func (r *Replica) Close() { r.segments.Close() }
