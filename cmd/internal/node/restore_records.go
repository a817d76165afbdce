package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/durable/transfer"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

// writeWholeBackup writes a backup of the cluster and its database, as of one moment.
func (n *Node) writeWholeBackup(
	ctx context.Context, w io.Writer, db *sql.Store, tables []*record.Table, o host.BackupOptions,
) error {
	rows, err := db.NewSnapshot(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	var id grid.ID
	rand.Read(id[:]) // never fails
	o.Settings = []backup.Setting{{Key: host.RecordsSetting, Value: id[:]}}
	return n.core.Cluster.BackupWith(ctx, w, rows, slices.SortedFunc(slices.Values(tables),
		func(a, b *record.Table) int { return cmp.Compare(a.Name, b.Name) }), o)
}

// fillDatabase copies the records of a restored backup into the database, if that is empty, and
// reports whether it did. Meanwhile the backup's ID owns the database, so that no cluster can use
// half of it, and the next start continues. The owner argument stands in if the backup has no ID.
func (n *Node) fillDatabase(
	ctx context.Context, want host.Database, has *sql.Status, owner grid.ID,
) (filled bool, err error) {
	id, err := n.core.Shards.Setting(host.RecordsSetting)
	switch {
	case err != nil:
		return false, err
	case len(id) != len(grid.ID{}):
		if n.restoreNodes > 1 && !want.Used {
			return n.fillFromSingleNode(ctx, has, owner)
		}
		return false, nil
	case has.Cluster != grid.ID{} && has.Cluster != grid.ID(id):
		n.log.Warn("the database is not empty, so the backup's records are not restored")
		return false, nil
	}
	return true, n.copyRecords(ctx, grid.ID(id))
}

// fillFromSingleNode is fillDatabase for the backup of a node that kept its records on its disk.
// It takes the place of 'throng records copy' and checkRecords, which load all shards.
func (n *Node) fillFromSingleNode(
	ctx context.Context, has *sql.Status, owner grid.ID,
) (filled bool, err error) {
	found, err := n.hasLocalRecords(ctx)
	if err != nil || !found {
		return false, err
	}
	if has.ID != (grid.ID{}) && has.Cluster != owner {
		return false, errors.New("the restored backup has a single node's records, which " +
			"--restore-nodes copies into the database: set database_url to an empty database")
	}
	return true, n.copyRecords(ctx, owner)
}

// hasLocalRecords reports whether the record tables in the data directory have any rows.
func (n *Node) hasLocalRecords(ctx context.Context) (found bool, err error) {
	local, err := records.Open(n.recordOptions())
	if err != nil {
		return false, err
	}
	err = local.View(ctx, func(r record.Reader) error {
		for _, t := range slot.Tables() {
			page, err := r.Scan(t, record.Range{Limit: 1})
			found = len(page.Rows) > 0
			if err != nil || found {
				return err
			}
		}
		return nil
	})
	return found, errors.Join(err, local.Close())
}

// copyRecords copies the data directory's record tables into the database. It then reconciles or
// spreads the restored slots.
func (n *Node) copyRecords(ctx context.Context, owner grid.ID) (err error) {
	from, err := records.Open(n.recordOptions())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	to, err := sql.Open(ctx, sql.Options{URL: n.config.Node.DatabaseURL, Logger: n.log,
		Tables: append(DatabaseTables(), transfer.Progress), Clock: n.clock,
		Random: mathrand.Int64N})
	if err != nil {
		return err
	}
	defer to.Close()
	to.SetOwner(owner)
	if err = to.Raise(ctx, shard.Level()); err == nil {
		var logged time.Time
		_, err = transfer.Copy(ctx, transfer.Options{From: from, To: to, Tables: slot.Tables(),
			Step: func(table string, rows uint64, compared bool) {
				if time.Since(logged) > 5*time.Second {
					logged = time.Now()
					n.log.Info("restoring the backup's records into the database", "table", table,
						"rows", rows, "verifying", compared)
				}
			}})
	}
	if err != nil {
		return fmt.Errorf("restore the records; start the node again to continue: %w", err)
	}
	if n.restoreNodes > 1 {
		return n.spreadBackup(ctx, owner)
	}
	return n.reconcile(ctx, to, to.ID())
}
