package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
)

// saveBackup stores a backup of the whole game in backup_url, or else in the data directory.
func (m *migration) saveBackup(ctx context.Context) error {
	tables, err := m.databaseTables(ctx)
	if err != nil {
		return err
	}
	folder := cmp.Or(m.config.Backups.URL, filepath.Join(m.config.Node.DataDir, datadir.Backups))
	to, err := store.Open(folder, m.clock)
	if err != nil {
		return fmt.Errorf("open backup_url: %w", err)
	}
	to.LeaveRoom(m.space.Reserve())

	// This node's earlier attempts only take room, since their data is still here. Another node's
	// backup may belong to a command that is about to raise the level.
	prefix := fmt.Sprintf("%s%d-node-%d-%v-", store.MigrationPrefix, m.from,
		m.core.Cluster.Number(), m.core.Topology.Topology().Cluster)
	_ = to.Discard(ctx, prefix) // a retention lock may keep them, and Save reports any other fault
	name := prefix + m.now().UTC().Format("20060102T150405Z") + store.Extension

	m.report("saving a backup")
	var gaps []string
	err = to.Save(ctx, name,
		func(ctx context.Context, w io.Writer) error { return m.writeOldData(ctx, w, tables) },
		func(r io.Reader) (err error) {
			gaps, err = m.verifyBackup(r, name)
			return err
		})
	if disk.IsFull(err) {
		// Not wrapped, or the start would add its own advice for a full disk.
		err = fmt.Errorf("%v; free disk space, or set backup_url to another disk or a bucket", err)
	}
	if err != nil {
		return fmt.Errorf("nothing was changed, because its backup has failed: %w", err)
	}
	m.log.Info("saved a backup from before the migration; delete it once you no longer need it",
		"backup", to.Locate(name))
	if len(gaps) > 0 {
		m.log.Warn("the backup is missing damaged periods, so only 0.7.0 or later can restore it; "+
			"keep your earlier backups, and see 'throng admin period'", "periods", gaps)
	}
	return nil
}

// writeOldData writes a backup with the given tables of the database. It opens the database only
// for reading, so that the old release can still use it.
func (m *migration) writeOldData(ctx context.Context, w io.Writer, tables []*record.Table) error {
	if len(tables) == 0 {
		return m.writeBackup(ctx, w, admin.BackupQuery{WithoutRecords: true})
	}
	db, err := readDatabase(ctx, m.config.Node.DatabaseURL, tables, m.log)
	if err != nil {
		return err
	}
	defer db.Close()
	return m.writeWholeBackup(ctx, w, db, tables, host.BackupOptions{Version: m.version})
}

// databaseTables returns the record tables that the cluster's database has, in their stored
// versions. There are none without a database.
func (m *migration) databaseTables(ctx context.Context) (tables []*record.Table, err error) {
	has := new(sql.Status)
	if m.database != nil {
		if has, err = m.databaseStatus(ctx); err != nil {
			return nil, err
		}
	}
	if err := m.checkOwnDatabase(ctx, has); err != nil {
		return nil, err
	}
	for i, version := range has.Versions {
		if version > 0 {
			tables = append(tables, slot.Tables()[i].At(version))
		}
	}
	return tables, nil
}

func (m *migration) databaseStatus(ctx context.Context) (*sql.Status, error) {
	db, err := readDatabase(ctx, m.config.Node.DatabaseURL, slot.Tables(), m.log)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	has, err := db.Status(ctx)
	if err != nil && db.Ping(ctx) != nil {
		return nil, fault.New(fault.Unavailable, "waiting for the database: %v", err)
	}
	return has, err
}

var errOtherDatabase = errors.New("this cluster has its records in another database: " +
	"correct database_url")

// checkOwnDatabase keeps a wrong or missing database_url from leading to a backup without the
// game's records. It asks all nodes, because one that has just joined knows of no database.
func (m *migration) checkOwnDatabase(ctx context.Context, has *sql.Status) error {
	own, err := m.core.Shards.Database()
	if err != nil {
		return err
	}
	hasOtherOwner := has.Cluster != grid.ID{} && has.Cluster != m.core.Topology.Topology().Cluster
	isForeign := hasOtherOwner && !own.Another // a restored node takes its database over
	hasOtherID := own.ID != grid.ID{} && own.ID != has.ID
	if isForeign || hasOtherID {
		return errOtherDatabase
	}
	all, err := m.core.Cluster.QuickSurvey(ctx)
	if err != nil {
		return err
	}
	for _, node := range all.Nodes {
		if node.Database != (grid.ID{}) && node.Database != has.ID {
			return errOtherDatabase
		}
	}
	return nil
}
