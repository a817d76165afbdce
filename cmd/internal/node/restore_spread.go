package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	mathrand "math/rand/v2"
	"time"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

var errNothingToSpread = errors.New("--restore-nodes needs a data directory that 'throng " +
	"restore' has filled, and that no node has served from: restore the backup again, or omit " +
	"the flag to use the directory as it is")

// restoreOwner returns the ID that owns the database until a restored node has founded its cluster.
// It is derived from the time of the restore, so that a retry recognises the database.
func restoreOwner(restoredAt int64) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(restoredAt))
	return id
}

// spreadBackup prepares a restored backup for being loaded by several nodes. It moves the slots to
// a checkpoint in the database, and leaves the data directory as RestoreCheckpoint would. The
// directory keeps the slots until the checkpoint is complete, so a failed start can be repeated.
func (n *Node) spreadBackup(ctx context.Context, owner grid.ID) error {
	h := n.core.Shards
	had, err := h.StoredTable()
	if err != nil {
		return err
	}
	if had == nil {
		return errors.New("the restored data directory has no slot table")
	}
	db, err := sql.Open(ctx, sql.Options{URL: n.config.Node.DatabaseURL, Logger: n.log,
		Tables: DatabaseTables(), Clock: n.clock, Random: mathrand.Int64N})
	if err != nil {
		return err
	}
	defer db.Close()
	db.TakeOver(owner) // keeps an old node that comes back from replacing the checkpoint
	number, err := n.writeCheckpoint(ctx, db, had)
	if err != nil {
		return fmt.Errorf("copy the backup to a checkpoint; start the node again to retry: %w", err)
	}
	if err := h.TakeDatabase(db.ID()); err != nil {
		return err
	}
	shards := cmp.Or(n.config.Node.Shards, max(had.Shards(), n.restoreNodes))
	return h.AwaitCheckpoint(had.Shards(), shard.NewRestoringTable(shards, n.restoreNodes, number))
}

// writeCheckpoint replaces the database's checkpoint with the restored slots, and returns its
// number.
func (n *Node) writeCheckpoint(ctx context.Context, db *sql.Store, t *shard.Table) (uint64, error) {
	h := n.core.Shards
	rollback, atErr := h.Rollback()
	gone, goneErr := h.Gone()
	settings, err := h.BackupNode(n.version, h.Incarnation(), gone, t)
	if err := errors.Join(atErr, goneErr, err); err != nil {
		return 0, err
	}
	err = db.Raise(ctx, shard.Level())
	if err != nil {
		return 0, err
	}
	// The slots are encoded again by this release, whichever one wrote the backup.
	cut := &checkpoint.Cut{Made: cmp.Or(rollback.To, rollback.At), Node: settings,
		Level: shard.Level()}
	cut.Write = func(j checkpoint.Job) (*checkpoint.Part, error) {
		return checkpoint.NewWriter(db, n.clock).WriteStream(ctx, j, n.streamRestored(h, t))
	}
	saver := checkpoint.Saver{Store: db, Random: func(b []byte) { rand.Read(b) }}
	saved, err := saver.SaveCut(ctx, cut, math.MaxInt64) // no players are there to be slowed down
	return saved.Number, err
}

// streamRestored returns a stream of the restored slots that reports its progress.
func (n *Node) streamRestored(
	h *host.Host, t *shard.Table,
) func(write func(grid.Slot, checkpoint.State) error) error {
	return func(write func(grid.Slot, checkpoint.State) error) error {
		var logged time.Time
		copied := 0
		return h.StreamRestored(t.Shards(), func(at grid.Slot, s *slot.Slot) error {
			if time.Since(logged) > 5*time.Second {
				logged = time.Now()
				status := fmt.Sprintf("copying the backup to a checkpoint: %d of up to %d slots "+
					"are done", copied, grid.Slots)
				n.waits.Store(&status)
				n.log.Info("copying the backup to a checkpoint", "slots", copied)
			}
			copied++
			return write(at, s)
		})
	}
}
