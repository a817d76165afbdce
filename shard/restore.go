package shard

import (
	"fmt"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// A cluster restores a checkpoint as if its slots were migrating from the database:
//   1. The shards start without any slots (see AwaitingMachines).
//   2. Each shard's leader loads its slots with slot.KindMoveLoad, and then marks the shard as
//      loaded in the slot table.
//   3. Once all shards are loaded, slot.KindMoveActivate puts the slots into service. No timer or
//      outbox message can therefore run on a partly restored state.

// RestoreEpoch is the migration epoch of slots that are being restored. An epoch is a version of
// the slot table. Version 1 has no migrations, so real migrations always have higher epochs.
const RestoreEpoch = 1

// Restore describes a checkpoint that a new cluster is loading.
type Restore struct {
	Checkpoint uint64 // the checkpoint's number
	Nodes      int    // how many nodes must be live before shards are loaded
	Pending    []int  // the shards that are not loaded yet
}

// NewRestoringTable returns the first table of a cluster that must load the given checkpoint.
func NewRestoringTable(shards, nodes int, checkpoint uint64) *Table {
	t := NewTable(shards)
	t.restore = &Restore{Checkpoint: checkpoint, Nodes: nodes}
	for i := range shards {
		t.restore.Pending = append(t.restore.Pending, i)
	}
	return t
}

// Restore returns the restore in progress, or nil. The caller must not modify it.
func (t *Table) Restore() *Restore { return t.restore }

// Loaded returns a copy of t that marks the given shard as loaded from the checkpoint. It returns
// nil if the shard was not waiting to be loaded.
func (t *Table) Loaded(number int) *Table {
	if t.restore == nil || !slices.Contains(t.restore.Pending, number) {
		return nil
	}
	c, r := t.next(), *t.restore
	r.Pending = slices.DeleteFunc(slices.Clone(r.Pending), func(n int) bool { return n == number })
	if c.restore = &r; len(r.Pending) == 0 {
		c.restore = nil
	}
	return c
}

// append encodes r as [checkpoint, nodes, [pending shard, …]].
func (r *Restore) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendUint(pack.AppendArray(b, 3), r.Checkpoint), uint64(r.Nodes))
	b = pack.AppendArray(b, len(r.Pending))
	for _, number := range r.Pending {
		b = pack.AppendUint(b, uint64(number))
	}
	return b
}

func (t *Table) decodeRestore(c *pack.Cursor) error {
	more := c.Fields(3)
	t.restore = &Restore{Checkpoint: c.Uint(), Nodes: int(min(c.Uint(), math.MaxInt32))}
	for range c.Array() {
		number := c.Uint()
		if number >= uint64(t.shards) {
			return fmt.Errorf("invalid restore of shard %d of %d", number, t.shards)
		}
		t.restore.Pending = append(t.restore.Pending, int(number))
	}
	return c.End(more)
}

// AwaitingMachines builds one state machine per shard of the table, each with the given applied
// index. They reject all requests until their slots are loaded and activated.
func AwaitingMachines(t *Table, index uint64) []*Machine {
	all := (&DetachedSlots{level: Level()}).Machines(t, index)
	for at := range grid.Slot(grid.Slots) {
		p := all[t.Shard(at)].place(at)
		p.page[p.at].move = &move{epoch: RestoreEpoch, gone: true}
	}
	return all
}

// awaited reports whether the slot has yet to be loaded from a checkpoint.
func (x *move) awaited() bool {
	return x.epoch == RestoreEpoch && (x.gone || x.in != nil && !x.in.whole)
}

// Awaited returns the slots that have yet to be loaded. It is safe for concurrent use.
func (m *Machine) Awaited() (all []grid.Slot) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for at, x := range m.slots.allMoves() {
		if x.awaited() {
			all = append(all, at)
		}
	}
	return all
}

// load applies slot.KindMoveLoad, which carries one part of a slot from a checkpoint. Part 0
// discards any parts received so far. Every later part must carry the checksum of the parts before
// it, so that data from two restore attempts is never mixed.
func (m *Machine) load(b *slot.Move, x *move) error {
	switch {
	case !x.awaited():
		return nil // an earlier attempt has loaded the slot
	case b.Number == 0:
		x.close()
		x.in, x.gone = newIncoming(m.disks()), false
	case x.in == nil || x.in.next != b.Number || x.in.sum != b.Sum:
		return errPartGap
	}
	if err := x.in.add(b.Number, b.Data); err != nil || x.in.slot == nil {
		return err
	}
	x.in.whole = true
	x.in.close()
	x.in.slot.Swap(m.turn.Swap)
	return nil
}
