package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	mathrand "math/rand/v2"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/durable/checkpoint"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/timeline"
)

// openRecords opens the record tables, in the database or in a single node's data directory, and
// returns the services built on them. A cluster without a database has no record tables.
func (n *Node) openRecords(ctx context.Context) (s grid.Services, err error) {
	s.Clock, s.Events = n.clock, n.events.stream
	url := n.config.Node.DatabaseURL
	if err := n.adoptDatabase(ctx); err != nil {
		return s, err
	}
	if err := n.checkDatabase(url != ""); err != nil {
		return s, err
	}
	var store record.Store
	switch {
	case url != "":
		n.database, err = openDatabase(ctx, n.history, sql.Options{URL: url, Cores: n.cores,
			Tables: DatabaseTables(), Clock: n.clock,
			Random: mathrand.Int64N, Logger: n.log})
		store, n.checkpointWriter = n.database, checkpoint.NewWriter(n.database, n.clock)
	case n.clustered:
		return s, nil
	default:
		n.records, err = records.Open(n.recordOptions())
		store = n.records
	}
	if err != nil {
		return s, fmt.Errorf("open the record tables: %w", err)
	}
	s.Archive, s.Records = slot.OpenArchive(store), s.Events.Over(store)
	n.core.Shards.UseArchive(s.Archive)
	return s, nil
}

// checkDatabase returns an error if the node has used a database but none is configured now.
// Without the database, accounts would appear new and chat rooms would lose their history.
func (n *Node) checkDatabase(has bool) error {
	d, err := n.core.Shards.Database()
	if err == nil && d.Used && !has {
		err = errors.New("this node has its record tables in a database, but none is configured: " +
			"set database_url")
	}
	return err
}

// checkPeerDatabases verifies that this node uses the same database as its peers. Otherwise its
// writes would be archived in the wrong place or not at all.
func (n *Node) checkPeerDatabases(ctx context.Context) error {
	if !n.clustered {
		return nil
	}
	s, err := n.core.Cluster.Survey(ctx, false)
	if err != nil {
		return err
	}
	for number, other := range s.Nodes {
		switch {
		case number == s.Self || other.Database == grid.ID{}:
		case n.database == nil:
			return fmt.Errorf("node %d has its record tables in a database, but this node has "+
				"none configured: set the same database_url", number)
		case n.database.ID() != grid.ID{} && n.database.ID() != other.Database:
			return fmt.Errorf("node %d has its record tables in another database: set the same "+
				"database_url", number)
		}
	}
	return nil
}

// claimDatabase makes the given cluster the owner of the database. If this node was restored, its
// new cluster replaces the original cluster as the owner.
func (n *Node) claimDatabase(cluster grid.ID) {
	d, err := n.core.Shards.Database()
	n.database.Expect(d.ID)
	if err == nil && d.Another {
		n.database.TakeOver(cluster)
		return
	}
	n.database.SetOwner(cluster)
}

// DatabaseTables returns the tables in a cluster's database: the records, the checkpoint, and what
// the database remembers for nodes that go back in time.
func DatabaseTables() []*record.Table {
	witnesses := []*record.Table{timeline.Table, account.Changes}
	return slices.Concat(slot.Tables(), checkpoint.Tables(), witnesses, steplog.Tables)
}

func (n *Node) recordOptions() records.Options {
	return records.Options{FS: n.files, Dir: n.config.Node.DataDir,
		Tables: slot.Tables(), Clock: n.clock, Fatal: n.fatal, Logger: n.log, Space: n.space,
		MemTableBytes: uint64(n.bufferBytes(records.DefaultMemTableBytes)),
		CacheBytes:    n.bufferBytes(records.DefaultCacheBytes)}
}

// migrateRecords migrates the record tables, if any, to the given feature level.
func (n *Node) migrateRecords(ctx context.Context, level uint64) error {
	switch {
	case n.database != nil:
		if err := n.database.Raise(ctx, level); err != nil {
			return err
		}
		return n.recordDatabase()
	case n.records != nil:
		return n.records.Raise(level)
	}
	return nil
}

// recordDatabase saves the database's id in the data directory, so that later backups include the
// id. It does nothing if the node has not connected to the database yet.
func (n *Node) recordDatabase() error {
	id := n.database.ID()
	d, err := n.core.Shards.Database()
	if err != nil || id == (grid.ID{}) || id == d.ID && !d.Another {
		return err
	}
	return n.core.Shards.UseDatabase(id)
}

// checkRecords prevents data loss when a single node switches to a database or bootstraps a
// cluster. Both steps discard the local record tables. checkRecords returns an error if those
// tables hold data that is neither in memory nor copied to the database. It does not modify the
// data directory.
func (n *Node) checkRecords(ctx context.Context) (err error) {
	dir, c := n.config.Node.DataDir, n.config
	if c.Node.DatabaseURL == "" && !c.Cluster.Bootstraps() {
		return nil
	}
	if n.restoreNodes > 1 {
		return nil // the check loads all shards; adoptDatabase copies the tables instead
	}
	_, err = n.files.Stat(n.files.PathJoin(dir, datadir.Records))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	process, runs, err := datadir.Running(dir) // needed because offline.Open takes no lock
	if err == nil && runs {
		err = fmt.Errorf("a node is running on %s%s: stop it first", dir, process)
	}
	if err != nil {
		return err
	}
	s, err := offline.Open(ctx, n.files, dir, n.fatal)
	if errors.Is(err, offline.ErrClustered) {
		return nil // an earlier start bootstrapped, but stopped before deleting the tables
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if id, err := s.Shards.Setting(host.RecordsSetting); err != nil || id != nil {
		return err // the tables are a backup's copy of a database; see adoptDatabase
	}
	calls := call.New(call.Options{Shards: s.Shards, Ops: slot.Ops,
		Random: func(b []byte) { rand.Read(b) }, Now: clock.Nanos()})
	what, err := slot.OnlyStored(ctx, grid.Services{Records: s.Records, Calls: calls})
	if err != nil || what == "" {
		return err
	}
	if c.Node.DatabaseURL != "" {
		copied, err := s.RecordsCopied(ctx, c.Node.DatabaseURL, n.log)
		if err != nil || copied {
			return err
		}
	}
	return fmt.Errorf("the data directory %s has %s that are only in its record tables: nothing "+
		"was changed; copy them into a database with throng records copy --from %[1]s --to URL, "+
		"and start with this URL as database_url", dir, what)
}

// maintainDatabase runs until ctx is done. It migrates the record tables when another node raises
// the feature level. If the database was unavailable at startup, it also saves the database's id in
// the data directory once the id is known. It repairs a database that has gone back in time.
func (n *Node) maintainDatabase(ctx context.Context, level uint64) {
	var repair lossRepair
	for clock.Wait(n.clock, time.Second, ctx.Done()) {
		if now := n.level(); now > level {
			level = now
			if err := n.database.Raise(ctx, level); err != nil {
				n.log.Error("failed to migrate the record tables", "error", err)
			}
		}
		if err := n.recordDatabase(); err != nil {
			n.log.Error("failed to store the database id", "error", err)
		}
		if err := n.repairLoss(ctx, &repair); err != nil && ctx.Err() == nil {
			n.log.Warn("repairing the database failed, and is retried", "error", err)
		}
	}
}

// expireEvery is how often expired rows are deleted.
const expireEvery = 5 * time.Minute

// expireRows deletes expired rows, such as old reports, while this node leads the first slot. It
// also erases deleted rows from a single node's files.
func (n *Node) expireRows(ctx context.Context, records record.Store) {
	last := n.clock.Micros()
	// Timers ignore jumps of the clock, so it is read more often.
	poll := min(n.config.Node.SwapAfter/4, expireEvery)
	for clock.Sleep(ctx, n.clock, poll) == nil {
		now := n.clock.Micros()
		if now-last < expireEvery.Microseconds() {
			continue
		}
		last = now
		var err error
		if n.core.LeadsSlot(0) {
			err = errors.Join(slot.Expire(ctx, records, now), n.expireWitnesses(ctx, now))
		}
		if n.records != nil {
			err = errors.Join(err, n.records.EraseIfDue(ctx, n.checkRoom))
		}
		if err != nil && ctx.Err() == nil {
			n.log.Warn("deleting expired rows failed, and is retried", "error", err)
		}
	}
}

// checkRoom returns an error unless background work may write that many bytes.
func (n *Node) checkRoom(bytes int64) error { return n.space.Reserve().Room().Check(bytes) }
