package shard

import (
	"iter"
	"math"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// slotsPerPage is the number of consecutive slots that are allocated together. A shard's slots are
// scattered over the whole slot range, so larger pages would be mostly empty.
const slotsPerPage = 16

// slots is a sparse, paged array of a machine's slots. A node has many machines, and most own only
// a few slots.
type slots struct {
	pages [grid.Slots / slotsPerPage]*page
	scans atomic.Int64 // see Machine.Scans
}

// page holds consecutive slots. A slot's fields are adjacent in memory because every command reads
// all of them.
type page [slotsPerPage]pageEntry

// pageEntry holds one slot, with its timers and migration state.
type pageEntry struct {
	slot   *slot.Slot // nil if unused or not served here
	due    int64      // time of the slot's next timer; caches slot.Due()
	expiry int64      // when request ids next expire; caches slot.ExpiryDue()
	move   *move      // nil if the slot has never migrated
	// upgrade caches slot.NeedsUpgrade().
	upgrade bool
}

// dueAt returns when the slot's next timer expires. An upgrade and the expiry of request ids count
// as timers.
func (e *pageEntry) dueAt() int64 {
	if e.upgrade {
		return 0
	}
	return min(e.due, e.expiry)
}

// get returns a slot; nil if nothing was written to it.
func (s *slots) get(at grid.Slot) *slot.Slot {
	if p := s.pages[at/slotsPerPage]; p != nil {
		return p[at%slotsPerPage].slot
	}
	return nil
}

// page returns the page of a slot, making it if necessary.
func (s *slots) page(at grid.Slot) *page {
	p := s.pages[at/slotsPerPage]
	if p == nil {
		p = &page{}
		for i := range p {
			p.put(i, nil)
		}
		s.pages[at/slotsPerPage] = p
	}
	return p
}

// put stores a slot, which may be nil, and caches the time of its next timer.
func (p *page) put(at int, one *slot.Slot) {
	p[at].slot = one
	p[at].due = math.MaxInt64
	p[at].expiry = math.MaxInt64
	p[at].upgrade = one != nil && one.NeedsUpgrade()
	if one != nil {
		p[at].due = one.Due()
		p[at].expiry = one.ExpiryDue()
	}
}

// move returns a slot's migration state, or nil if it has never moved.
func (s *slots) move(at grid.Slot) *move {
	if p := s.pages[at/slotsPerPage]; p != nil {
		return p[at%slotsPerPage].move
	}
	return nil
}

// scan returns the pages to a caller that visits them all.
func (s *slots) scan() []*page {
	s.scans.Add(1)
	return s.pages[:]
}

// Scans returns how often all of the machine's slots have been visited. That holds up the shard, so
// no step of a migration may do it. It is safe for concurrent use.
func (m *Machine) Scans() int64 { return m.slots.scans.Load() }

// allMoves yields all migration states in slot order.
func (s *slots) allMoves() iter.Seq2[grid.Slot, *move] {
	return func(yield func(grid.Slot, *move) bool) {
		for i, p := range s.scan() {
			if p == nil {
				continue
			}
			for k := range p {
				if one := p[k].move; one != nil && !yield(grid.Slot(i*slotsPerPage+k), one) {
					return
				}
			}
		}
	}
}

// all yields the slots in use, in order.
func (s *slots) all() iter.Seq2[grid.Slot, *slot.Slot] {
	return func(yield func(grid.Slot, *slot.Slot) bool) {
		for i, p := range s.scan() {
			if p == nil {
				continue
			}
			for k := range p {
				if one := p[k].slot; one != nil && !yield(grid.Slot(i*slotsPerPage+k), one) {
					return
				}
			}
		}
	}
}

// close stops the decoders of incoming slots. s must not be used afterwards.
func (s *slots) close() {
	for _, x := range s.allMoves() {
		x.close()
	}
}
