// Package offline reads the data directory of a stopped single node without changing it, to back it
// up or to copy its record tables into a database. Only OpenPeriods writes to a directory.
package offline

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// noSnapshotLogBytes is a snapshot threshold that is never reached.
const noSnapshotLogBytes = 1 << 50

// ErrClustered is returned by Open for the data directory of a cluster member.
var ErrClustered = errors.New("its shards are replicated, and only the cluster can start them")

// Node gives access to the data of a stopped single node. It opens no ports, and its writes stay in
// memory, so the data directory is not modified.
type Node struct {
	Records *records.Store
	Shards  *host.Host
	cluster grid.ID
}

// Open opens a data directory without locking it. The caller must ensure that no node is running on
// it.
func Open(
	ctx context.Context, files vfs.FS, dir string, fatal func(error),
) (_ *Node, err error) {
	files, log := disk.Scratch(files), slog.New(slog.DiscardHandler)
	n := &Node{}
	defer func() {
		if err == nil {
			return
		}
		// Do not wrap err. If it is ErrClustered, callers would ignore it and miss the failure to
		// close.
		if failed := n.Close(); failed != nil {
			err = fmt.Errorf("%v; closing also failed: %w", err, failed)
		}
	}()
	n.Records, err = records.Open(records.Options{FS: files, Dir: dir, Clock: clock.Real(),
		Tables: slot.Tables(), Fatal: fatal, Logger: log, NoCompactions: true})
	if err != nil {
		return n, err
	}
	topology := meta.NewMachine(nil)
	n.Shards, err = host.Open(host.Options{FS: files, Dir: dir, Clock: clock.Real(), Meta: topology,
		Node: singleNodeNumber, Offline: true, Archive: slot.OpenArchive(n.Records),
		LogBytesMax: noSnapshotLogBytes, Fatal: fatal, Logger: log})
	if err != nil {
		return n, err
	}
	if err := n.start(ctx, dir, topology); err != nil {
		return n, err
	}
	return n, n.Shards.Ready(ctx)
}

// start starts the shards that have slots.
func (n *Node) start(ctx context.Context, dir string, topology *meta.Machine) error {
	is, err := cluster.ReadMembership(n.Shards)
	if err != nil {
		return err
	}
	n.cluster = is.Cluster
	if is.Known && !is.SingleNode {
		return fmt.Errorf("data directory %s is not from a single node: %w", dir, ErrClustered)
	}
	t, err := n.slotTable(ctx, topology)
	if err != nil {
		return err
	}
	if t == nil { // returning ErrClustered here would make the caller discard the record tables
		return fmt.Errorf("the data directory %s has no slot table", dir)
	}
	gone, err := n.Shards.Gone()
	if err != nil {
		return err
	}
	n.Shards.SetTable(t)
	n.Shards.SetFences(append(grid.Fences{n.Shards.Origin()}, gone...))
	for i := range t.Shards() {
		if !t.Uses(i) {
			continue
		}
		if err := n.Shards.Start(i, []uint32{singleNodeNumber}); err != nil {
			return err
		}
	}
	return nil
}

// slotTable returns the meta group's table. The stored one may predate a reshard, but a directory
// that has not run since its restore has no other.
func (n *Node) slotTable(ctx context.Context, topology *meta.Machine) (*shard.Table, error) {
	hasRun, err := n.Shards.Holds(host.MetaGroup)
	if err != nil {
		return nil, err
	}
	if hasRun {
		if err := n.Shards.Start(host.MetaGroup, nil); err != nil {
			return nil, err
		}
		if err := n.Shards.Ready(ctx); err != nil {
			return nil, err
		}
	}
	if t := topology.Topology().Table; t != nil {
		return t, nil
	}
	return n.Shards.StoredTable()
}

// Close closes the shards and the record tables.
func (n *Node) Close() (err error) {
	if n.Shards != nil {
		err = n.Shards.Close()
	}
	if n.Records != nil {
		err = errors.Join(err, n.Records.Close())
	}
	return err
}

const singleNodeNumber = 1
