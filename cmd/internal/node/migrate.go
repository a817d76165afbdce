package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// Data below shard.ServedLevel is migrated before the node serves:
//
//  1. The shards replay their logs by the old rules, and take no new commands.
//  2. The cluster waits until each node runs this release, or has been declared dead.
//  3. Its leader saves and verifies a backup.
//  4. One command of the meta group raises the level. Until then, the old release can still start.
//  5. Each node migrates the record tables, which it does at every start.
//
// The level is the only state, so a start after a crash simply repeats the missing steps.

// migratePause is the delay between attempts at a migration.
const migratePause = 100 * time.Millisecond

// migration is this node's part in steps 2 to 4.
type migration struct {
	*Node
	from uint64 // the data's feature level
	// saved keeps a retry from replacing the backup, since the level may have risen meanwhile.
	saved bool
}

// migrate returns once the cluster is at a feature level at which this node can serve.
func (n *Node) migrate(ctx context.Context) error {
	m := migration{Node: n, from: n.level()}
	said := ""
	for n.level() < shard.ServedLevel {
		err := m.attempt(ctx)
		if err == nil {
			continue
		}
		if fault.CodeOf(err) != fault.Unavailable {
			return fmt.Errorf("migrate the data from feature level %d: %w", m.from, err)
		}
		if reason := fault.Of(err).Message; reason != said {
			said = reason
			m.report(reason)
		}
		select {
		case <-n.core.Cluster.Done():
			return n.core.Cluster.Err()
		default:
		}
		if err := clock.Sleep(ctx, n.clock, migratePause); err != nil {
			return err
		}
	}
	return nil
}

// report shows the migration's state in the log and the health checks.
func (m *migration) report(state string) {
	m.log.Info("migrating the data of an earlier release", "feature_level", m.from, "state", state)
	m.waits.Store(new(fmt.Sprintf("it migrates its data from feature level %d: %s", m.from, state)))
}

// attempt returns nil once the level has risen, and fault.Unavailable if that has to wait.
func (m *migration) attempt(ctx context.Context) error {
	if err := m.checkNodes(); err != nil {
		return err
	}
	if !m.core.Cluster.Leads() {
		return fault.New(fault.Unavailable, "waiting for the cluster's leader to save a backup")
	}
	// The shards of an unfinished restore are incomplete, and its checkpoint is their backup.
	if !m.saved && !m.core.Restoring() {
		if err := m.saveBackup(ctx); err != nil {
			return err
		}
		m.saved = true
	}
	if err := m.core.Cluster.Order(ctx, &meta.SetLevel{Level: shard.Level()}); err != nil {
		return fault.New(fault.Unavailable, "cannot raise the feature level yet: %v", err)
	}
	m.log.Info("raised the feature level", "from", m.from, "to", shard.Level())
	return nil
}

// checkNodes returns an error unless every node runs this release or is dead.
func (m *migration) checkNodes() error {
	if m.mesh != nil {
		for _, p := range m.mesh.Stats().Peers {
			// Waiting here would stall that node's players, on the shards that this node leads.
			if p.State == peer.Up && p.LevelMax != 0 && p.LevelMax < shard.Level() {
				return fmt.Errorf("node %d runs the previous release, whose upgrade was never "+
					"finalised. Either start that release here again, run 'throng admin finalise' "+
					"and then upgrade one node at a time, or stop all nodes and start them with "+
					"the new binary", p.Node)
			}
		}
	}
	for _, other := range m.core.Topology.Topology().Nodes {
		if other.State != meta.Dead && other.LevelMax < shard.Level() {
			return fault.New(fault.Unavailable, "waiting until node %d is started with the new "+
				"binary, or is declared dead", other.Number)
		}
	}
	return nil
}

// saveBackup stores a backup of the whole game in backup_url, or else in the data directory.
func (m *migration) saveBackup(ctx context.Context) error {
	write := func(ctx context.Context, w io.Writer) error {
		return m.writeBackup(ctx, w, admin.BackupQuery{Keys: true})
	}
	if m.database != nil {
		db, tables, err := m.openOldDatabase(ctx)
		if err != nil {
			return err
		}
		defer db.Close()
		keys, err := secret.ReadForBackup(m.config.Node.DataDir)
		if err != nil {
			return err
		}
		if len(tables) > 0 {
			o := host.BackupOptions{Version: m.version, Secrets: keys}
			write = func(ctx context.Context, w io.Writer) error {
				return m.writeWholeBackup(ctx, w, db, tables, o)
			}
		}
	}
	folder := cmp.Or(m.config.Backups.URL, filepath.Join(m.config.Node.DataDir, datadir.Backups))
	to, err := store.Open(folder, m.clock)
	if err != nil {
		return fmt.Errorf("open backup_url: %w", err)
	}
	to.LeaveRoom(m.space.Reserve())
	// A new leader must not replace the backup of one that has just raised the level.
	name := fmt.Sprintf("level-%d-node-%d-%v%s", m.from, m.core.Cluster.Number(),
		m.core.Topology.Topology().Cluster, store.Extension)
	m.report("saving a backup")
	err = to.Replace(ctx, name, write, func(r io.Reader) error {
		_, err := m.verifyBackup(r, name)
		return err
	})
	if err != nil {
		return fmt.Errorf("%w. Nothing was migrated, because that needs a backup: free disk "+
			"space or set backup_url to another disk or a bucket, and start the node again", err)
	}
	m.log.Info("saved a backup from before the migration; delete it once you no longer need it",
		"backup", to.Locate(name))
	return nil
}

// openOldDatabase opens the database without changing it, and returns the record tables that it
// has, in their stored versions.
func (m *migration) openOldDatabase(ctx context.Context) (*sql.Store, []*record.Table, error) {
	url := m.config.Node.DatabaseURL
	db, err := readDatabase(ctx, url, slot.Tables(), m.log)
	if err != nil {
		return nil, nil, err
	}
	has, err := db.Status(ctx)
	db.Close()
	if err != nil {
		return nil, nil, fault.New(fault.Unavailable, "waiting for the database: %v", err)
	}
	if err := m.checkOwnDatabase(has); err != nil {
		return nil, nil, err
	}
	var tables []*record.Table
	for i, t := range slot.Tables() {
		if has.Versions[i] > 0 {
			tables = append(tables, t.At(has.Versions[i]))
		}
	}
	db, err = readDatabase(ctx, url, tables, m.log)
	return db, tables, err
}

// checkOwnDatabase keeps a wrong database_url from leading to a backup without the game's records.
func (m *migration) checkOwnDatabase(has *sql.Status) error {
	want, err := m.core.Shards.Database()
	if err != nil {
		return err
	}
	hasOtherID := want.ID != grid.ID{} && want.ID != has.ID
	hasOtherOwner := has.Cluster != grid.ID{} && has.Cluster != m.core.Topology.Topology().Cluster
	isForeign := hasOtherOwner && !want.Another // a restored node takes its database over
	if hasOtherID || isForeign {
		return errors.New("this cluster has its records in another database: correct database_url")
	}
	return nil
}
