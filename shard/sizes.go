package shard

import "github.com/thronggrid/throng/grid"

// SlotBytes returns a slot's size as slot.Slot.Bytes does, or 0 if this shard does not serve it. It
// is safe for concurrent use.
func (m *Machine) SlotBytes(s grid.Slot) int64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	at := m.slots.get(s)
	if at == nil {
		return 0
	}
	return at.Bytes()
}
