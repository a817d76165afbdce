package files

import (
	"errors"
	"io"
	"log/slog"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/shard"
)

// Options configures a Node. Only Fetch may be nil, if there are no other nodes.
type Options struct {
	FS     vfs.FS // refuses writes into the disk's reserve
	Dir    string // the data directory
	Clock  clock.Clock
	Logger *slog.Logger

	// Replica returns the running replica of a shard, or nil.
	Replica func(number int) *Replica
	// Replicas returns the running replicas in shard order.
	Replicas func() []*Replica
	// Table returns the node's slot table, or nil if it has none yet.
	Table func() *shard.Table
	// Fetch reads what Node.OpenCopy returns on another node.
	Fetch func(node uint32, want Want) io.Reader
	// Room measures the disk space that new files may use.
	Room func() disk.Room
	// MaySeal reports whether a sweep may go on writing files.
	MaySeal func() bool
	// Trim collects garbage, which is how a store learns that a file is unused.
	Trim func()
}

// Node manages the files of all replicas on a node.
type Node struct {
	options     Options
	damageFound chan struct{}
	releasedAt  int64 // when releaseLingering last ran, in µs

	repairBytes, segmentBytesSent, movedFileBytes atomic.Uint64
}

var errStopping = errors.New("the node, or its replica, is stopping")

// NewNode returns a Node. It does no I/O.
func NewNode(o Options) *Node { return &Node{options: o, damageFound: make(chan struct{}, 1)} }

func (n *Node) newStore(number int, damaged func(error)) *segmentfile.Store {
	o := &n.options
	return segmentfile.New(segmentfile.Options{FS: o.FS, Clock: o.Clock,
		Damaged: damaged, Dir: segmentfile.ReplicaDir(o.FS, o.Dir, uint32(number))})
}

// Remove deletes the files of a replica that is not running.
func (n *Node) Remove(number int) error { return n.newStore(number, nil).Remove() }

// Metrics adds the counters of copied bytes to r. The node may be nil.
func (n *Node) Metrics(r *metrics.Registry) {
	if n == nil {
		n = new(Node)
	}
	r.Counter("throng_snapshot_period_bytes_total", "Bytes of closed periods that were sent to "+
		"followers with snapshots.", n.segmentBytesSent.Load())
	r.Counter("throng_repair_bytes_total", "Bytes fetched from other replicas to repair damaged "+
		"files.", n.repairBytes.Load())
	r.Counter("throng_move_period_bytes_total", "Bytes of closed periods that were fetched for "+
		"slots that moved to this node's replicas.", n.movedFileBytes.Load())
}
