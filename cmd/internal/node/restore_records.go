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
	"github.com/thronggrid/throng/shard/host"
)

// wholeBackupLevel is the feature level from which a backup can hold a database's records.
const wholeBackupLevel = 5

// writeWholeBackup writes a backup of the cluster and its database, as of one moment.
func (n *Node) writeWholeBackup(ctx context.Context, w io.Writer, o host.BackupOptions) error {
	rows, err := n.database.NewSnapshot(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	var id grid.ID
	rand.Read(id[:]) // never fails
	o.Settings = []backup.Setting{{Key: host.RecordsSetting, Value: id[:]}}
	return n.core.Cluster.BackupWith(ctx, w, rows, slices.SortedFunc(slices.Values(slot.Tables()),
		func(a, b *record.Table) int { return cmp.Compare(a.Name, b.Name) }), o)
}

// fillDatabase copies the records of a restored backup into the database, if that is empty, and
// reports whether it did. Meanwhile the backup's ID owns the database, so that no cluster can use
// half of it, and the next start continues.
func (n *Node) fillDatabase(ctx context.Context, has *sql.Status) (filled bool, err error) {
	id, err := n.core.Shards.Setting(host.RecordsSetting)
	if err != nil || len(id) != len(grid.ID{}) {
		return false, err
	} else if has.Cluster != (grid.ID{}) && has.Cluster != grid.ID(id) {
		n.log.Warn("the database is not empty, so the backup's records are not restored")
		return false, nil
	}
	from, err := records.Open(n.recordOptions())
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	to, err := sql.Open(ctx, sql.Options{URL: n.config.Node.DatabaseURL, Logger: n.log,
		Tables: append(DatabaseTables(), transfer.Progress), Clock: n.clock,
		Random: mathrand.Int64N})
	if err != nil {
		return false, err
	}
	defer to.Close()
	to.SetOwner(grid.ID(id))
	if err = to.Raise(ctx, wholeBackupLevel); err == nil {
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
		return false, fmt.Errorf("restore the records; start the node again to continue: %w", err)
	}
	return true, n.reconcile(ctx, to, to.ID())
}
