package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

const whichDatabase = "set database_url to the database of the backup, to a restored copy of it " +
	"or, if both are lost, to an empty database"

// adoptDatabase lets a node that was restored from a backup take over the original cluster's
// database. A takeover is needed because the restored node creates a new cluster.
//
// adoptDatabase runs before the shards start, and does nothing if the node was not restored. If it
// rejects the database, the start can be retried with the same data directory.
func (n *Node) adoptDatabase(ctx context.Context) error {
	restoredAt, atErr := n.core.Shards.RolledBackAt()
	member, memberErr := cluster.ReadMembership(n.core.Shards)
	table, tableErr := n.core.Shards.StoredTable()
	want, err := n.core.Shards.Database()
	if err := errors.Join(atErr, memberErr, tableErr, err); err != nil {
		return err
	}
	spread := table != nil && table.Restore() != nil // the slots are to be loaded from a checkpoint
	first := restoredAt != 0 && !member.Known && !n.config.Cluster.OnlyJoins() && !spread
	fromCheckpoint := want.Another && want.ID == grid.ID{}
	url := n.config.Node.DatabaseURL
	if restoredAt != 0 && !member.Known && n.startClosed {
		if err := n.holdRestoredWork(); err != nil {
			return err
		}
	}
	switch {
	case n.restoreNodes > 1 && !spread && (!first || fromCheckpoint):
		return errNothingToSpread
	case !first && !want.Another, url == "" && !want.Used:
		return nil
	case fromCheckpoint: // RestoreCheckpoint already did the checks below
		return nil
	case url == "":
		return errors.New("the restored backup has its record tables in a database: " +
			whichDatabase)
	}
	db, err := readDatabase(ctx, url, DatabaseTables(), n.log)
	if err != nil {
		return err
	}
	defer db.Close()
	has, err := db.Status(ctx)
	if err != nil {
		return fmt.Errorf("a restored node needs its database for the first start: %w", err)
	}
	owner := restoreOwner(restoredAt)
	if first {
		if err := n.holdUnlessNewer(ctx, db, has); err != nil {
			return err
		}
		filled, err := n.fillDatabase(ctx, want, has, owner)
		if filled || err != nil {
			return err
		}
	}
	if has.Cluster != (grid.ID{}) && has.Cluster != member.Cluster && has.Cluster != owner {
		if err := checkSameDatabase(want, has); err != nil {
			return err
		}
		if err := checkUnused(ctx, db); err != nil {
			return err
		}
		n.log.Warn("the restored node takes over the database; nodes of the previous cluster can "+
			"no longer use it", "previous_cluster", has.Cluster.String())
	}
	if !first { // an earlier, failed start has already reconciled the state
		return nil
	}
	if has.ID == (grid.ID{}) && want.Used {
		n.log.Warn("the database is empty: the restored node starts without profiles, wallets, " +
			"objects, friends, groups, notifications and older chat messages")
	}
	if n.restoreNodes > 1 { // each node reconciles the slots that it loads
		return n.spreadBackup(ctx, owner)
	}
	return n.reconcile(ctx, db, has.ID)
}

// holdUnlessNewer holds the restored work, unless the database was in use after the backup, and so
// can tell what has run since.
func (n *Node) holdUnlessNewer(ctx context.Context, db *sql.Store, has *sql.Status) error {
	r, err := n.core.Shards.Rollback()
	if err != nil {
		return err
	}
	if has.Cluster == (grid.ID{}) {
		return n.holdRestoredWork()
	}
	lastUse, err := db.LastHeartbeat(ctx)
	if err != nil {
		return fmt.Errorf("read when the database was last used: %w", err)
	}
	// The old cluster may have stopped between two heartbeats.
	if lastUse.Add(2*dbhistory.Interval).UnixMicro() < r.To {
		return n.holdRestoredWork()
	}
	return nil
}

// reconcile adapts the in-memory state restored from a backup to the database, whose contents may
// be older or newer than the backup. It then records that this node uses the database. The id
// argument is the database's id, or zero if the database is empty.
func (n *Node) reconcile(ctx context.Context, db record.Store, id grid.ID) (err error) {
	empty := id == grid.ID{}
	if empty { // the database may have no tables yet, so read empty in-memory ones
		if db, err = memory.New(slot.Tables()...); err != nil {
			return err
		}
	}
	n.log.Info("reconciling the restored state with the database")
	err = n.core.Shards.Rewrite(func(l *shard.DetachedSlots) error {
		return slot.Recover(ctx, db, l.Slot)
	})
	switch {
	case err != nil:
		return fmt.Errorf("reconcile the restored state with the database: %w", err)
	case empty:
		return n.core.Shards.UseDatabase(id)
	}
	return n.core.Shards.TakeDatabase(id)
}

// checkSameDatabase rejects a database that belongs to an unrelated cluster. A copy restored from
// an SQL dump is accepted, because it keeps the original's id.
func checkSameDatabase(want host.Database, has *sql.Status) error {
	switch {
	case want.None:
		return fmt.Errorf("the database belongs to the cluster %v, and the restored backup had "+
			"none: set database_url to an empty database", has.Cluster)
	case want.ID != grid.ID{} && want.ID != has.ID:
		return fmt.Errorf("the database belongs to the cluster %v, and the restored backup had "+
			"another one: %s", has.Cluster, whichDatabase)
	}
	return nil
}

// readDatabase opens a database for reading, whichever cluster it belongs to.
func readDatabase(
	ctx context.Context, url string, tables []*record.Table, log *slog.Logger,
) (*sql.Store, error) {
	return sql.Open(ctx, sql.Options{URL: url, Tables: tables,
		Clock: clock.Real(), Random: mathrand.Int64N, Logger: log, Reads: true})
}

// takeoverDelay is how long the database's current cluster must go without writing a heartbeat
// before a restored cluster may become the database's owner.
const takeoverDelay = 3 * dbhistory.Interval

// checkUnused returns an error if a running cluster is still writing heartbeats to the database.
func checkUnused(ctx context.Context, db *sql.Store) error {
	was, err := db.LastHeartbeat(ctx)
	if err != nil {
		return fmt.Errorf("check whether the database is in use: %w", err)
	}
	clock.Wait(clock.Real(), takeoverDelay, ctx.Done())
	is, err := db.LastHeartbeat(ctx)
	if err == nil && !is.Equal(was) {
		err = errors.New("nodes of a running cluster use the database: stop all of them first, " +
			"or use a copy of the database")
	}
	return err
}
