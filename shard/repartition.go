package shard

import (
	"fmt"
	"io"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// DetachedSlots holds all slots of a cluster, detached from their shards, so that they can be
// redistributed over a different number of shards.
type DetachedSlots struct {
	slots [grid.Slots]*slot.Slot // nil for unused slots
	// epochs decides which copy of a slot to keep if several shards have one: the highest value
	// wins. A copy made by a migration has that migration's epoch. A slot that was in service has
	// the maximum value.
	epochs [grid.Slots]uint64
	level  uint64
}

// served is the value in DetachedSlots.epochs for a slot that its shard was serving. The highest
// value wins, so such a slot is preferred to any copy made by a migration.
const served = math.MaxUint64

// Add reads the snapshot of one shard. All snapshots must be from the same point in time.
func (l *DetachedSlots) Add(r io.Reader) error {
	_, err := decode(r, func(h head) {
		l.level = max(l.level, h.level, 1)
	}, func(number int, s *slot.Slot) {
		l.offer(grid.Slot(number), s, served)
	}, func(number grid.Slot, x *move) {
		// Near the end of a migration, neither shard serves the slot. Use the source's frozen copy
		// or, since the source may already have deleted that, the target's fully received copy.
		switch {
		case x.out != nil && x.out.held != nil:
			l.offer(number, x.out.held, x.epoch)
		case x.in != nil && x.in.whole:
			l.offer(number, x.in.slot, x.epoch)
		}
		x.close()
	})
	if err != nil {
		return fmt.Errorf("read a shard: %w", err)
	}
	return nil
}

// offer keeps s as the state of the slot, unless a copy from a later migration epoch is already
// held.
func (l *DetachedSlots) offer(at grid.Slot, s *slot.Slot, epoch uint64) {
	if epoch > l.epochs[at] {
		l.slots[at], l.epochs[at] = s, epoch
	}
}

// Slot returns a slot, creating it if necessary.
func (l *DetachedSlots) Slot(at grid.Slot) *slot.Slot {
	if l.slots[at] == nil {
		l.slots[at] = slot.New()
	}
	return l.slots[at]
}

// Machines builds one state machine per shard of the table, each with the given applied index.
func (l *DetachedSlots) Machines(t *Table, index uint64) []*Machine {
	all := make([]*Machine, t.Shards())
	for i := range all {
		all[i] = NewMachine()
		all[i].level, all[i].applied = l.level, index
	}
	for i, s := range l.slots {
		if s != nil {
			at := grid.Slot(i)
			all[t.Shard(at)].slots.page(at).put(i%slotsPerPage, s)
		}
	}
	return all
}
