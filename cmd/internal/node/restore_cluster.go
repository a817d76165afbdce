package node

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/grid/core/clock"
)

// takeoverTries is how many times a node tries to open the database during a restore, with
// dbhistory.Interval between tries. Opening fails until the new cluster's first node has taken
// ownership of the database.
const takeoverTries = 30

// finishRestore loads this node's share of the checkpoint, if the cluster is still being restored
// from one. It returns when all shards are loaded.
func (n *Node) finishRestore(ctx context.Context) error {
	if !n.core.Restoring() {
		return nil
	}
	if n.database == nil {
		return errors.New("the cluster is restoring a checkpoint from its database: set the same " +
			"database_url")
	}
	level := n.core.Topology.Topology().Level
	err := n.migrateRecords(ctx, level)
	for try := 1; err != nil && try < takeoverTries; try++ {
		if err := clock.Sleep(ctx, n.clock, dbhistory.Interval); err != nil {
			return err
		}
		err = n.migrateRecords(ctx, level)
	}
	if err != nil {
		return err
	}
	if err := n.checkPeerDatabases(ctx); err != nil {
		return err
	}
	return n.core.Restore(ctx, n.database, func(status string) {
		n.waits.Store(&status)
		n.log.Info("waiting for the cluster", "reason", status)
	})
}
