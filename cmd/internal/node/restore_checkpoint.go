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
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

// RestoreCheckpoint fills an empty data directory from the last checkpoint in the database. It is
// used on the first node of a rebuilt cluster. The callback wraps each shard's reader to report
// progress.
func RestoreCheckpoint(
	ctx context.Context, c *config.Config, log *slog.Logger, progress func(io.Reader) io.Reader,
) error {
	dir := c.Node.DataDir
	has, err := vfs.Default.List(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) || len(disk.WithoutForeign(has)) > 0 {
		return errors.Join(err, fmt.Errorf("the data directory %s is not empty: nothing was "+
			"restored; omit --restore to use its data, or choose another directory", dir))
	}
	db, err := readDatabase(ctx, c.Node.DatabaseURL, log)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := checkUnused(ctx, db); err != nil {
		return fmt.Errorf("nothing was restored: %w", err)
	}
	source, err := loadCheckpoint(ctx, db, c, progress)
	if err != nil {
		return fmt.Errorf("restore the last checkpoint: %w", err)
	}
	out, in := io.Pipe()
	go func() {
		_, err := backup.Write(in, source)
		in.CloseWithError(err)
	}()
	defer out.Close()
	r, err := backup.NewReader(out, "the checkpoint")
	if err == nil {
		_, err = host.Restore(r, host.RestoreOptions{FS: disk.Owned(vfs.Default, dir), Dir: dir,
			Clock: clock.Real(), Logger: log,
			Secret: func(backup.Secret) error { return nil }})
	}
	if err != nil {
		return fmt.Errorf("restore the last checkpoint: %w", err)
	}
	return nil
}

// loadCheckpoint reads the last checkpoint, reconciles it with the newer record tables, and
// distributes its slots over the configured number of shards.
func loadCheckpoint(
	ctx context.Context, db *sql.Store, c *config.Config, progress func(io.Reader) io.Reader,
) (*backup.Source, error) {
	b, err := checkpoint.Load(ctx, db)
	if err != nil {
		return nil, err
	}
	var all shard.DetachedSlots
	for i := range b.Shards {
		out, in := io.Pipe()
		go func() {
			_, err := b.Shards[i].Encode(in)
			in.CloseWithError(err)
		}()
		err := all.Add(progress(out))
		_ = out.Close()
		if err != nil {
			return nil, err
		}
	}
	if err := slot.Recover(ctx, db, all.Slot); err != nil {
		return nil, err
	}
	shards := cmp.Or(c.Node.Shards, len(b.Shards))
	return host.Spread(b, &all, shard.NewTable(shards)), nil
}
