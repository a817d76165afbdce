package host

import (
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// Rewrite lets a callback edit the slots of a freshly restored data directory, and stores the
// result as new snapshots. No replica may have been started on the directory. Slot migrations in
// progress are cancelled. If the callback fails, the directory is unchanged.
func (h *Host) Rewrite(change func(*shard.DetachedSlots) error) error {
	table, err := h.StoredTable()
	if err != nil {
		return err
	}
	if table == nil {
		return errors.New("the restored data directory has no slot table")
	}
	table = table.WithoutMoves()
	segments := h.Scratch("restore").Open()
	defer segments.Remove()
	all := shard.DetachedSlots{Segments: segments}
	terms, index := make([]uint64, table.Shards()), uint64(0)
	for i := range terms {
		at, err := h.loadRestored(i, &all)
		if err != nil {
			return fmt.Errorf("load %s: %w", groupName(i), err)
		}
		terms[i], index = at.Term, max(index, at.Index+1)
	}
	if err := change(&all); err != nil {
		return err
	}
	return backup.WhileUnfinished(h.options.FS, h.options.Dir, func() error {
		for i, m := range all.Machines(table, index) {
			if terms[i] == 0 && !table.Uses(i) {
				continue
			}
			if err := h.storeRestored(i, m, max(terms[i], 1)); err != nil {
				return fmt.Errorf("store %s: %w", groupName(i), err)
			}
		}
		return h.PutSetting(TableSetting, table.Append(nil))
	})
}

// StreamRestored passes the slots of a freshly restored data directory, which has the given number
// of shards, to the callback. It holds one slot in memory at a time.
func (h *Host) StreamRestored(shards int, each func(grid.Slot, *slot.Slot) error) error {
	segments := h.Scratch("restore").Open()
	defer segments.Remove()
	return shard.StreamSlots(shards, segments, func(number int) (io.ReadCloser, error) {
		_, r, err := h.openRestored(number)
		return r, err
	}, each)
}

// AwaitCheckpoint discards the slots of a freshly restored data directory, which has the given
// number of shards. The shards of t replace them, and wait for its checkpoint to be loaded.
func (h *Host) AwaitCheckpoint(shards int, t *shard.Table) error {
	return backup.WhileUnfinished(h.options.FS, h.options.Dir, func() error {
		for i := range shards {
			if err := h.discardRestored(i); err != nil {
				return fmt.Errorf("discard %s: %w", groupName(i), err)
			}
		}
		for i, m := range shard.AwaitingMachines(t, 1) {
			if err := h.storeRestored(i, m, 1); err != nil {
				return fmt.Errorf("store %s: %w", groupName(i), err)
			}
		}
		return h.PutSetting(TableSetting, t.Append(nil))
	})
}

// discardRestored removes a shard that was never started.
func (h *Host) discardRestored(number int) error {
	log, err := h.db.Log(uint32(number))
	if err != nil {
		return err
	}
	// With a term, the shard could not be founded again by a later reshard; see Group.found.
	if err := log.SetUint64(keyTerm, 0); err != nil {
		return err
	}
	return h.erase(number)
}

// loadRestored loads a shard's snapshot into the slot collection and returns the snapshot's
// metadata, or zero if there is no snapshot.
func (h *Host) loadRestored(
	number int, all *shard.DetachedSlots,
) (at raft.SnapshotMeta, err error) {
	meta, r, err := h.openRestored(number)
	if err != nil || r == nil {
		return at, err
	}
	return *meta, errors.Join(all.Add(r), r.Close())
}

// openRestored opens a shard's snapshot. It returns nil if there is none.
func (h *Host) openRestored(number int) (*raft.SnapshotMeta, io.ReadCloser, error) {
	store, err := h.openSnapshots(number)
	if err != nil {
		return nil, nil, err
	}
	metas, err := store.List()
	if err != nil || len(metas) == 0 {
		return nil, nil, err
	}
	return store.Open(metas[0].ID)
}

// storeRestored makes m the newest snapshot of a shard whose log is empty.
func (h *Host) storeRestored(number int, m *shard.Machine, term uint64) error {
	log, err := h.db.Log(uint32(number))
	if err != nil {
		return err
	}
	if err := log.SetUint64(keyTerm, term); err != nil {
		return err
	}
	store, err := h.openSnapshots(number)
	if err != nil {
		return err
	}
	voters := raft.Configuration{Servers: servers(restoredNode)}
	sink, err := store.Create(raft.SnapshotVersionMax, m.Applied(), term, voters, 1, nil)
	if err != nil {
		return err
	}
	if _, err := m.Clone().Encode(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
