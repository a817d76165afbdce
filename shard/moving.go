package shard

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// leavingSlot is reported as a changed account when a slot begins to leave. The gateways then fetch
// and confirm the new list of leaving slots. Any id but grid.AllAccounts would do.
var leavingSlot = grid.ID{0: 0xff}

// Moving is a slot that is leaving a shard, or coming to it.
type Moving struct {
	Slot   grid.Slot
	Epoch  uint64
	Leaves bool
	Done   bool // an outgoing slot is frozen, or an incoming slot is fully received
}

// Step returns the migration's phase for display.
func (x *Moving) Step() string {
	switch {
	case x.Leaves && x.Done:
		return "frozen"
	case x.Leaves:
		return "sending"
	case x.Done:
		return "installed"
	}
	return "coming"
}

// Moving returns the slots that are migrating to or from this shard. It is safe for concurrent use.
func (m *Machine) Moving() (all []Moving) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for s := range m.moving.All() {
		x := m.slots.move(s)
		isFrozen := x.out != nil && x.out.held != nil
		isInstalled := x.in != nil && x.in.whole
		all = append(all, Moving{Slot: s, Epoch: x.epoch, Leaves: x.out != nil,
			Done: isFrozen || isInstalled})
	}
	return all
}

// Leaving returns the slots that are migrating to other shards, or nil if there are none. The
// caller must not modify them. It never blocks, and is safe for concurrent use.
func (m *Machine) Leaving() *grid.SlotSet { return m.leaving.Load() }

// IsElsewhere reports whether a migration keeps this shard from serving a slot. The slot table may
// not show that yet. It never blocks, and is safe for concurrent use.
func (m *Machine) IsElsewhere(s grid.Slot) bool {
	all := m.elsewhere.Load()
	return all != nil && all.Has(s)
}

// applyStep executes a step of a migration. It visits no other slot.
func (m *Machine) applyStep(c *slot.Command, out []byte) []byte {
	if c.Kind == slot.KindMoveBegin {
		// This holds the reply until the gateways have stopped caching the slot's accounts, because
		// another shard will report their changes.
		m.turn.AccountChanged(leavingSlot)
	}
	out = m.applyMove(c, out)
	entry := &m.slots.page(c.Slot)[c.Slot%slotsPerPage]
	m.noteMoving(c.Slot, entry.move)
	m.lowerDue(entry.dueAt()) // a slot that has arrived or thawed may have timers
	return out
}

// noteMoving updates the machine's sets for one slot, whose migration state may be nil. The caller
// holds mu.
func (m *Machine) noteMoving(at grid.Slot, x *move) {
	leaves := x != nil && x.out != nil
	arrives := x != nil && x.in != nil
	m.moving.Remove(at)
	if leaves || arrives {
		m.moving.Add(at)
	}
	setMember(&m.leaving, at, leaves)
	setMember(&m.elsewhere, at, x.elsewhere())
}

// setMember replaces an immutable set with one that has or lacks a slot. An empty set is nil.
func setMember(set *atomic.Pointer[grid.SlotSet], at grid.Slot, isMember bool) {
	was := set.Load()
	if isMember == (was != nil && was.Has(at)) {
		return
	}
	next := grid.SlotSetOf(at)
	if was != nil {
		next.Merge(was)
	}
	if !isMember {
		next.Remove(at)
	}
	if next.Empty() {
		next = nil
	}
	set.Store(next)
}

// findMoving rebuilds the machine's sets after the slots were replaced. The caller holds mu.
func (m *Machine) findMoving() {
	candidates := m.moving
	if was := m.elsewhere.Load(); was != nil {
		candidates.Merge(was)
	}
	for at := range m.slots.allMoves() {
		candidates.Add(at)
	}
	for at := range candidates.All() {
		m.noteMoving(at, m.slots.move(at))
	}
}
