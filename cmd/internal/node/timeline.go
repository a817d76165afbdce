package node

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/timeline"
)

// recordedPoint returns the value of cluster.Options.Recorded.
func (n *Node) recordedPoint() func(context.Context, timeline.Row) timeline.Point {
	if n.database == nil {
		return nil
	}
	// The node's own store needs a running cluster. After an error, KeepRecorded checks the point.
	return func(ctx context.Context, row timeline.Row) (p timeline.Point) {
		db, err := readDatabase(ctx, n.config.Node.DatabaseURL, DatabaseTables(), n.log)
		if err == nil {
			defer db.Close()
			p, err = row.Read(ctx, db)
		}
		if err != nil {
			n.log.Debug("cannot compare the data directory with the database yet", "error", err)
		}
		return p
	}
}

// forkIfCopy keeps a copy of a cluster away from the backups of its original.
func (n *Node) forkIfCopy(ctx context.Context) error {
	if !n.core.Cluster.IsCopy() || n.level() < meta.BackupsLevel {
		return nil
	}
	if owner, _ := (backupHistory{n}).Backups(); n.config.Backups.URL != "" {
		n.log.Warn("the data directory is a copy, so the backups that were taken before it are "+
			"never pruned", "their_id", owner.String())
	}
	if err := (backupHistory{n}).Fork(ctx); err != nil {
		return fmt.Errorf("give a copy of the data directory its own backups: %w", err)
	}
	n.core.Cluster.ForgetCopy()
	return nil
}

// backupHistory implements schedule.History.
type backupHistory struct{ node *Node }

func (h backupHistory) Backups() (owner grid.ID, last int64) {
	t := h.node.core.Topology.Topology()
	if t.Backups.Owner == (grid.ID{}) {
		return t.Cluster, 0
	}
	return t.Backups.Owner, t.Backups.Last
}

func (h backupHistory) Begin(ctx context.Context, at int64) error {
	if h.node.level() < meta.BackupsLevel {
		return nil
	}
	owner, _ := h.Backups()
	return h.node.core.Cluster.Order(ctx, &meta.Backups{Owner: owner, Last: at})
}

func (h backupHistory) Fork(ctx context.Context) error {
	var c meta.Backups
	rand.Read(c.Owner[:]) // never fails
	return h.node.core.Cluster.Order(ctx, &c)
}
