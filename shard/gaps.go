package shard

import (
	"errors"
	"fmt"
	"iter"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
)

// A closed period whose segment is damaged becomes a gap on that replica. See decision 55. All
// methods in this file are safe for concurrent use.

// ErrUnreadable is returned by queries that need a damaged segment while a repair is tried, and by
// all queries once the machine has halted.
var ErrUnreadable = &fault.Error{Code: fault.Unavailable,
	Message: "this node's copy of the data is damaged; retry, and see 'throng admin status'"}

// SetRepairFailed selects the error of queries that meet a gap. At first it is ErrUnreadable, which
// the router retries. After a failed repair, it is final and names the period.
func (m *Machine) SetRepairFailed(failed bool) { m.repairFailed.Store(failed) }

func (m *Machine) explain(err *segment.ReadError) error {
	if gap, isGap := err.Err.(*fault.Error); isGap && m.repairFailed.Load() {
		return gap
	}
	return ErrUnreadable
}

// state returns the slot, also while it is migrating to or from this shard, or nil.
func (e *pageEntry) state() *slot.Slot {
	switch {
	case e.slot != nil || e.move == nil:
		return e.slot
	case e.move.out != nil:
		return e.move.out.held
	case e.move.in != nil:
		return e.move.in.slot
	}
	return nil
}

// states yields every slot's state under the read lock, which it releases after each page.
func (m *Machine) states() iter.Seq2[grid.Slot, *slot.Slot] {
	return func(yield func(grid.Slot, *slot.Slot) bool) {
		for i := range m.slots.scan() {
			m.mu.RLock()
			more := m.slots.pages[i].yieldStates(grid.Slot(i*slotsPerPage), yield)
			m.mu.RUnlock()
			if !more {
				return
			}
		}
	}
}

func (p *page) yieldStates(first grid.Slot, yield func(grid.Slot, *slot.Slot) bool) bool {
	for i := 0; p != nil && i < len(p); i++ {
		s := p[i].state()
		if s != nil && !yield(first+grid.Slot(i), s) {
			return false
		}
	}
	return true
}

// Gaps returns the closed periods that this replica cannot read.
func (m *Machine) Gaps() (all []closed.Gap) {
	for _, s := range m.states() {
		all = s.Closed().Gaps(all)
	}
	return all
}

// editClosed calls edit under the write lock, with a slot's closed objects and its logical time,
// unless the slot is missing or the machine has halted. The callback reports whether it has changed
// them.
func (m *Machine) editClosed(at grid.Slot, edit func(closed.State, int64) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.slots.pages[at/slotsPerPage]
	if p == nil || m.halted {
		return
	}
	entry := &p[at%slotsPerPage]
	s := entry.state()
	if s == nil {
		return
	}
	changed := s.EditClosed(func(state closed.State) bool { return edit(state, s.Stamp()) })
	if changed && entry.slot != nil {
		entry.due = min(entry.due, s.Closed().Due())
		m.lowerDue(entry.due)
	}
}

// Suspend turns the periods with a damaged segment into gaps. The machine may be a clone.
func (m *Machine) Suspend(isDamaged func(segment.Name) bool) {
	var sealed []grid.Slot
	for at, s := range m.states() {
		if len(s.Segments(nil)) > 0 {
			sealed = append(sealed, at)
		}
	}
	for _, at := range sealed {
		m.editClosed(at, func(state closed.State, stamp int64) bool {
			return state.Suspend(stamp, isDamaged)
		})
	}
}

// CopyPeriod returns a copy of a closed period, or nil if this replica has no intact one.
func (m *Machine) CopyPeriod(id closed.ID) (c closed.Copy) {
	asOf := m.Stamp() / 1e6
	m.editClosed(grid.SlotOf(id.Key), func(state closed.State, stamp int64) bool {
		c = state.Copy(id, stamp, asOf)
		return false
	})
	return c
}

// BeginRepair starts to repair a gap, or returns closed.ErrNoGap. The caller prepares the
// repair without a lock, and then calls CommitRepair.
func (m *Machine) BeginRepair(id closed.ID) (r closed.Repair, err error) {
	err = closed.ErrNoGap
	m.editClosed(grid.SlotOf(id.Key), func(state closed.State, _ int64) bool {
		r, err = state.Repair(id)
		return false
	})
	return r, err
}

// CommitRepair ends a gap. After closed.ErrNewerCopy, it can be called again.
func (m *Machine) CommitRepair(r closed.Repair) (err error) {
	defer segment.Catch(&err)
	err = closed.ErrNoGap
	m.editClosed(grid.SlotOf(r.ID().Key), func(state closed.State, stamp int64) bool {
		err = state.Commit(r, stamp)
		return err == nil
	})
	return err
}

// RepairFromOwnFile ends a gap whose file is intact again. It calls pause often.
func (m *Machine) RepairFromOwnFile(id closed.ID, pause func() error) error {
	r, err := m.BeginRepair(id)
	if err != nil {
		return err
	}
	if err := r.UseOwnFile(pause); err != nil {
		return err
	}
	return m.CommitRepair(r)
}

// GapLevel is the feature level from which a replica's own snapshots have gaps.
const GapLevel = 7

// RemoveGaps turns a clone's gaps back into references to their damaged files, which releases
// before GapLevel can read. It fails if a gap has deferred changes, which only the log can keep.
func (m *Machine) RemoveGaps() error {
	for _, gap := range m.Gaps() {
		if gap.Deferred > 0 {
			return fmt.Errorf("%v is damaged and has changes, which a snapshot can hold only once "+
				"the data is migrated", slot.Describe(gap.ID))
		}
		// Without changes, this reads nothing.
		if err := m.RepairFromOwnFile(gap.ID, func() error { return nil }); err != nil {
			return err
		}
	}
	return nil
}

// DropPeriod deletes a closed period outside the log, so the shard must have no other replica.
func (m *Machine) DropPeriod(id closed.ID) {
	m.editClosed(grid.SlotOf(id.Key), func(state closed.State, _ int64) bool {
		state.DropClosed(id)
		return true
	})
}

// ErrNotWhole is wrapped by the error of CheckWhole.
var ErrNotWhole = errors.New("is damaged")

// CheckWhole returns an error if a slot has a gap. Such a slot must not migrate, because the source
// shard's other replicas would then delete their copies, which may be intact.
func CheckWhole(s *slot.Slot) error {
	gaps := s.Closed().Gaps(nil)
	if len(gaps) > 0 {
		return fmt.Errorf("%v %w", slot.Describe(gaps[0].ID), ErrNotWhole)
	}
	return nil
}
