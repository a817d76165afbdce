package shard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
)

// SwapIdle moves a little of a slot's idle data to disk, and reports whether it must be called
// again. It is safe for concurrent use.
func (m *Machine) SwapIdle(s grid.Slot, sweep paged.Sweep) (more bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	at := m.slots.get(s)
	return at != nil && at.SwapIdle(sweep)
}

// Receipts returns the sum of slot.Slot.Receipts. It is safe for concurrent use.
func (m *Machine) Receipts() (n int) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, s := range m.slots.all() {
		n += s.Receipts()
	}
	return n
}
