package host

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
)

// CheckpointSlots reads the wanted slots from a checkpoint. It then reconciles them with the
// database's record tables, which may have changed since the checkpoint. Every reader is wrapped
// with progress, so that the caller can count the bytes. The store receives the slots' history.
func CheckpointSlots(
	ctx context.Context, r *checkpoint.Reader, records record.Store, wanted func(grid.Slot) bool,
	segments segment.Store, progress func(io.Reader) io.Reader,
) (*shard.DetachedSlots, error) {
	all := &shard.DetachedSlots{Only: wanted, Segments: segments}
	for _, s := range r.Source.Shards {
		if err := pipe(func(w io.Writer) error {
			_, err := s.Encode(w)
			return err
		}, func(from io.Reader) error { return all.Add(progress(from)) }); err != nil {
			return nil, err
		}
	}
	for at := range grid.Slot(grid.Slots) {
		if !wanted(at) || !r.Has(at) {
			continue
		}
		err := pipe(func(w io.Writer) error { return r.CopySlot(ctx, w, at) },
			func(from io.Reader) error { return all.AddSlot(progress(from), at, r.Level) })
		if err != nil {
			return nil, fmt.Errorf("slot %d of the checkpoint: %w", at, err)
		}
	}
	return all, slot.Recover(ctx, records, all.Slot)
}

// pipe runs write and read concurrently, connected by an io.Pipe. An error from write becomes a
// read error.
func pipe(write func(io.Writer) error, read func(io.Reader) error) error {
	from, to := io.Pipe()
	defer from.Close()
	go func() { to.CloseWithError(write(to)) }()
	return read(from)
}

// RestoreSource creates a data directory from an in-memory backup, as returned by Spread.
func RestoreSource(source *backup.Source, o RestoreOptions) error {
	return pipe(func(w io.Writer) error {
		_, err := backup.Write(w, source)
		return err
	}, func(from io.Reader) error {
		r, err := backup.NewReader(from, "the checkpoint")
		if err == nil {
			_, err = Restore(r, o)
		}
		return err
	})
}

// ShardsOf returns the number of shards recorded in a backup or checkpoint.
func ShardsOf(n *backup.Node) (int, error) {
	t, err := tableOf(n)
	if err != nil {
		return 0, err
	}
	if t == nil {
		return 0, errors.New("the slot table is missing")
	}
	return t.Shards(), nil
}

// tableOf returns the slot table recorded in a backup or checkpoint, or nil.
func tableOf(n *backup.Node) (*shard.Table, error) {
	for _, s := range n.Settings {
		if s.Key == TableSetting {
			return shard.DecodeTable(s.Value)
		}
	}
	return nil, nil
}
