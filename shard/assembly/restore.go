package assembly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/meta"
)

// A restore checks for work every restorePoll, and waits restoreRetry after a failure.
const restorePoll, restoreRetry = 100 * time.Millisecond, time.Second

var errOtherCheckpoint = errors.New("the database does not have the checkpoint that this " +
	"cluster is restoring: check database_url, or empty all data directories and restore again")

// Restoring reports whether the cluster is still loading a checkpoint. Call it once the cluster
// membership is ready.
func (n *Node) Restoring() bool { return n.Topology.Topology().Table.Restore() != nil }

// Restore loads the shards that this node leads from the database, and returns when the whole
// cluster is loaded. It retries after failures, and passes each change of its status to report.
// All progress is replicated, so a restarted node or a new leader continues the work.
func (n *Node) Restore(ctx context.Context, db record.Store, report func(status string)) error {
	reported := ""
	status := func(text string) {
		if text != reported {
			reported = text
			report("restoring a checkpoint: " + text)
		}
	}
	for {
		t, pause := n.Topology.Topology(), restorePoll
		r := t.Table.Restore()
		if r == nil {
			return nil
		}
		err := t.CheckSpread(r.Nodes)
		if err == nil {
			status(fmt.Sprintf("%d of %d shards are left to load", len(r.Pending), len(t.Shards)))
			err = n.loadShards(ctx, db, r)
		}
		if err != nil {
			status(err.Error())
			pause = restoreRetry
		}
		switch stop := clock.Sleep(ctx, n.options.Host.Clock, pause); {
		case stop != nil:
			return stop
		case chans.Closed(n.Cluster.Done()):
			return n.Cluster.Err()
		case errors.Is(err, errOtherCheckpoint) && n.Restoring():
			return err
		}
	}
}

// loadShards restores shards that this node leads and that are not loaded yet. It reads several
// shards together, because each read may scan a whole database table (see grid.Feature.Recover).
// One call loads at most shards/nodes shards, rounded up, in case the leaders are not balanced yet.
func (n *Node) loadShards(ctx context.Context, db record.Store, r *shard.Restore) error {
	share := (n.Shards.Table().Shards() + r.Nodes - 1) / max(r.Nodes, 1)
	awaited, wanted := map[int][]grid.Slot{}, map[grid.Slot]bool{}
	for _, number := range r.Pending {
		if m := n.Shards.Machine(number); m != nil && len(awaited) < share {
			awaited[number] = m.Awaited()
			for _, at := range awaited[number] {
				wanted[at] = true
			}
		}
	}
	segments := n.Shards.Scratch("restore").Open()
	defer segments.Remove()
	all, err := readSlots(ctx, db, r.Checkpoint, wanted, segments)
	if err != nil {
		return err
	}
	var errs []error
	for _, number := range slices.Sorted(maps.Keys(awaited)) {
		err := n.mover.Load().Load(ctx, number, awaited[number], all.Take)
		if m := n.Shards.Machine(number); err == nil && m != nil && len(m.Awaited()) == 0 {
			err = n.Cluster.Propose(ctx, &meta.Loaded{Shard: number})
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("load shard %d: %w", number, err))
		}
	}
	return cmp.Or(errs...)
}

// readSlots reads some slots of the checkpoint with the given number.
func readSlots(
	ctx context.Context, db record.Store, number uint64, wanted map[grid.Slot]bool,
	segments segment.Store,
) (*shard.DetachedSlots, error) {
	if len(wanted) == 0 {
		return new(shard.DetachedSlots), nil
	}
	from, err := checkpoint.Open(ctx, db)
	switch {
	case errors.Is(err, checkpoint.ErrNone), err == nil && from.Number != number:
		return nil, errOtherCheckpoint
	case err != nil:
		return nil, err
	}
	return host.CheckpointSlots(ctx, from, db, func(at grid.Slot) bool { return wanted[at] },
		segments, func(r io.Reader) io.Reader { return r })
}
