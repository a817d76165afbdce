package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

// RestoreCheckpoint fills an empty data directory from the last checkpoint in the database. It is
// used on the first node of a rebuilt cluster. If nodes is more than 1, the shards stay empty until
// that many nodes are running. The callback wraps each stream that is read, to report progress.
func RestoreCheckpoint(
	ctx context.Context, c *config.Config, nodes int, log *slog.Logger,
	progress func(io.Reader) io.Reader,
) error {
	dir := c.Node.DataDir
	has, err := vfs.Default.List(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) || len(disk.WithoutForeign(has)) > 0 {
		return errors.Join(err, fmt.Errorf("the data directory %s is not empty: nothing was "+
			"restored; omit --restore to use its data, or choose another directory", dir))
	}
	db, err := readDatabase(ctx, c.Node.DatabaseURL, DatabaseTables(), log)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := checkUnused(ctx, db); err != nil {
		return fmt.Errorf("nothing was restored: %w", err)
	}
	files := disk.Owned(vfs.Default, dir)
	// With its leading dot, the name does not keep the directory from counting as empty.
	scratch := host.Scratch{FS: files, Dir: files.PathJoin(dir, ".restore"), Clock: clock.Real()}
	segments := scratch.Open()
	defer segments.Remove()
	source, err := loadCheckpoint(ctx, db, c.Node.Shards, nodes, segments, progress)
	if err == nil {
		err = host.RestoreSource(source, host.RestoreOptions{FS: files,
			Dir: dir, Clock: clock.Real(), Logger: log,
			Secret: func(backup.Secret) error { return nil }})
	}
	if err != nil {
		return fmt.Errorf("restore the last checkpoint: %w", err)
	}
	return nil
}

// loadCheckpoint builds the initial state of a restored cluster's first node. If shards is 0, the
// cluster keeps the checkpoint's shard count, but gets at least one shard per node.
func loadCheckpoint(
	ctx context.Context, db *sql.Store, shards, nodes int, segments segment.Store,
	progress func(io.Reader) io.Reader,
) (*backup.Source, error) {
	r, err := checkpoint.Open(ctx, db)
	if err != nil {
		return nil, err
	}
	had, err := host.ShardsOf(&r.Source.Node)
	if err != nil {
		return nil, err
	}
	shards = cmp.Or(shards, max(had, nodes))
	if nodes > 1 {
		t := shard.NewRestoringTable(shards, nodes, r.Number)
		return host.Spread(r.Source, shard.AwaitingMachines(t, 1), t), nil
	}
	every := func(grid.Slot) bool { return true }
	all, err := host.CheckpointSlots(ctx, r, db, every, segments, progress)
	if err != nil {
		return nil, err
	}
	t := shard.NewTable(shards)
	return host.Spread(r.Source, all.Machines(t, 1), t), nil
}
