package offline

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"slices"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// addDatabase makes a backup include the node's records, if they are in a database. The caller must
// call done after the backup.
func (n *Node) addDatabase(
	ctx context.Context, o *host.BackupOptions, findURL func() (string, error),
) (done func(), err error) {
	done = func() {}
	own, ownErr := n.Shards.Database()
	member, memberErr := cluster.ReadMembership(n.Shards)
	restored, restoredErr := n.Shards.Setting(host.RecordsSetting)
	if err := errors.Join(ownErr, memberErr, restoredErr); err != nil || !own.Used {
		return done, err
	}
	var id grid.ID
	rand.Read(id[:]) // never fails
	o.Settings = []backup.Setting{{Key: host.RecordsSetting, Value: id[:]}}
	if restored != nil && !member.Known && !own.Another {
		return done, nil // until its first start, a restored node has the records on its disk
	}
	db, err := n.openRecords(ctx, own, findURL)
	if err != nil {
		return done, fmt.Errorf("the node's wallets, saves and other records are in a database: "+
			"%w; name it with --database-url, or leave them out with --with-records=false", err)
	}
	o.Records = db
	return func() { db.store.Close() }, nil
}

// openRecords opens the node's database for reading, with its tables in their stored versions.
func (n *Node) openRecords(
	ctx context.Context, own host.Database, findURL func() (string, error),
) (*database, error) {
	url, err := findURL()
	if err != nil {
		return nil, err
	}
	if url == "" {
		return nil, errors.New("its URL is unknown")
	}
	has, err := databaseStatus(ctx, url)
	if err != nil {
		return nil, err
	}
	// A dump keeps the ID, so only the owner tells a rehearsal's copy from the original.
	hasOtherID := own.ID != grid.ID{} && own.ID != has.ID
	hasOtherOwner := has.Cluster != n.cluster && n.cluster != grid.ID{} && !own.Another
	if hasOtherID || hasOtherOwner {
		return nil, errors.New("the given one does not belong to this node")
	}
	db := &database{}
	for i, version := range has.Versions {
		if version > 0 {
			db.tables = append(db.tables, slot.Tables()[i].At(version))
		}
	}
	slices.SortFunc(db.tables, func(a, b *record.Table) int { return cmp.Compare(a.Name, b.Name) })
	db.store, err = readDatabase(ctx, url, db.tables)
	return db, err
}

func databaseStatus(ctx context.Context, url string) (*sql.Status, error) {
	store, err := readDatabase(ctx, url, slot.Tables())
	if err != nil {
		return nil, err
	}
	defer store.Close()
	return store.Status(ctx)
}

func readDatabase(ctx context.Context, url string, tables []*record.Table) (*sql.Store, error) {
	return sql.Open(ctx, sql.Options{URL: url, Tables: tables, Clock: clock.Real(),
		Random: mathrand.Int64N, Logger: slog.New(slog.DiscardHandler), Reads: true})
}

// database implements host.Records.
type database struct {
	store  *sql.Store
	tables []*record.Table // sorted by name
}

func (d *database) Tables() []*record.Table { return d.tables }

// View reads from a snapshot, because an ordinary transaction has a time limit and is retried.
func (d *database) View(ctx context.Context, f func(record.Reader) error) error {
	rows, err := d.store.NewSnapshot(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	if err := rows.Take(); err != nil {
		return err
	}
	return f(rows)
}
