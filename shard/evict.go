package shard

import "github.com/thronggrid/throng/grid"

// Idle returns the commands that evict a slot's idle objects, and the rows to archive first. See
// grid.EvictingState. It is safe for concurrent use.
func (m *Machine) Idle(s grid.Slot, since int64) (rows []grid.ArchiveRow, evict []grid.Done) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		return at.Idle(since)
	}
	return nil, nil
}
