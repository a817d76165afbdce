package shard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
)

// SwapIdle moves a small part of a slot's idle data to disk, and reports whether more work remains.
// It is safe for concurrent use.
func (m *Machine) SwapIdle(s grid.Slot, sweep paged.Sweep) (more bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	at := m.slots.get(s)
	return at != nil && at.SwapIdle(sweep)
}

// Receipts counts the outbox receipts in all of the shard's slots. Slots keep receipts to detect
// duplicate messages from other slots. It is safe for concurrent use.
func (m *Machine) Receipts() (n int) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, s := range m.slots.all() {
		n += s.Receipts()
	}
	return n
}
