package shard

import (
	"fmt"
	"io"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// DetachedSlots holds all slots of a cluster, detached from their shards, so that they can be
// redistributed over a different number of shards.
type DetachedSlots struct {
	// Only, if set, is a filter: a slot is kept only if it returns true.
	Only func(grid.Slot) bool
	// Segments, if set, receives the history of the slots that are read.
	Segments segment.Store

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
	_, err := decode(r, disks{segments: l.Segments}, func(h head) {
		l.level = max(l.level, h.level, 1)
	}, func(number int, s *slot.Slot) {
		l.offer(grid.Slot(number), s, served)
	}, func(number grid.Slot, x *move) {
		l.offerMoving(number, x)
		x.close()
	})
	if err != nil {
		return fmt.Errorf("read a shard: %w", err)
	}
	return nil
}

// AddSlot reads one encoded slot that was written at the given feature level.
func (l *DetachedSlots) AddSlot(r io.Reader, at grid.Slot, level uint64) (err error) {
	defer segment.Catch(&err)
	if level > Level() {
		return fmt.Errorf("it needs feature level %d, this program has %d; run a newer one",
			level, Level())
	}
	d := pack.NewDecoder(r)
	d.Segments = l.Segments
	s, err := slot.Decode(d)
	if err != nil {
		return err
	}
	l.level = max(l.level, level)
	l.offer(at, s, served)
	return d.Done()
}

// AddMachine adds the slots of a cloned shard.
func (l *DetachedSlots) AddMachine(m *Machine) {
	l.level = max(l.level, m.level)
	for at, s := range m.slots.all() {
		l.offer(at, s, served)
	}
	for at, x := range m.slots.allMoves() {
		l.offerMoving(at, x)
	}
}

// offerMoving adds a slot that is near the end of a migration, when neither shard serves it. It
// accepts the source shard's frozen copy. Since the source may already have deleted its copy, it
// also accepts the target shard's copy if that is complete.
func (l *DetachedSlots) offerMoving(at grid.Slot, x *move) {
	switch {
	case x.out != nil && x.out.held != nil:
		l.offer(at, x.out.held, x.epoch)
	case x.in != nil && x.in.whole:
		l.offer(at, x.in.slot, x.epoch)
	}
}

// Level returns the highest feature level of the shards and slots that were added.
func (l *DetachedSlots) Level() uint64 { return l.level }

// Rank returns the priority of this copy of a slot, or 0 if no copy was added. If several nodes
// hold a migrating slot at the same moment, the copy with the highest rank is the valid one.
func (l *DetachedSlots) Rank(at grid.Slot) uint64 { return l.epochs[at] }

// Take removes and returns a slot, so that its memory is freed once the caller is done with it. It
// returns an empty slot if none was added, or nil if the Only filter excludes the slot.
func (l *DetachedSlots) Take(at grid.Slot) *slot.Slot {
	s := l.Slot(at)
	l.slots[at], l.epochs[at] = nil, 0
	return s
}

func (l *DetachedSlots) keeps(at grid.Slot) bool { return l.Only == nil || l.Only(at) }

// offer keeps s as the state of the slot, unless a copy from a later migration epoch is already
// held.
func (l *DetachedSlots) offer(at grid.Slot, s *slot.Slot, epoch uint64) {
	if epoch > l.epochs[at] && l.keeps(at) {
		l.slots[at], l.epochs[at] = s, epoch
	}
}

// Slot returns a slot, creating it if necessary. It returns nil if the Only filter excludes the
// slot.
func (l *DetachedSlots) Slot(at grid.Slot) *slot.Slot {
	if l.slots[at] == nil && l.keeps(at) {
		l.slots[at] = slot.New()
	}
	return l.slots[at]
}

// Machines builds one state machine per shard of the table, each with the given applied index.
func (l *DetachedSlots) Machines(t *Table, index uint64) []*Machine {
	all := make([]*Machine, t.Shards())
	for i := range all {
		all[i] = NewMachine()
		all[i].level, all[i].applied = max(l.level, 1), index
	}
	for i, s := range l.slots {
		if s != nil {
			at := grid.Slot(i)
			all[t.Shard(at)].slots.page(at).put(i%slotsPerPage, s)
		}
	}
	return all
}
