package record

import (
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// snapshots lets all Views between two writes share a Pebble snapshot. Closing a snapshot makes
// Pebble search for a compaction under its main lock, which costs more than reading a row.
type snapshots struct {
	mu      sync.Mutex               // orders the creation of a snapshot and expire
	current atomic.Pointer[snapshot] // nil if there was no View since the last write
}

// snapshot is a reference-counted pebble.Reader.
type snapshot struct {
	*pebble.Snapshot
	users atomic.Int64 // Views, plus one while the snapshot is current
}

// take returns a snapshot with all writes before the last expire. The caller must close it.
func (s *snapshots) take(db *pebble.DB) *snapshot {
	if current := s.current.Load(); current != nil && current.retain() {
		return current
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	current := s.current.Load()
	if current == nil {
		current = &snapshot{Snapshot: db.NewSnapshot()}
		current.users.Store(1)
		s.current.Store(current)
	}
	current.users.Add(1)
	return current
}

// expire must be called after each write, before the write lock is released.
func (s *snapshots) expire() error {
	s.mu.Lock()
	old := s.current.Swap(nil)
	s.mu.Unlock()
	if old == nil {
		return nil
	}
	return old.Close()
}

// retain adds a reference, unless the last one has been released.
func (s *snapshot) retain() bool {
	for {
		users := s.users.Load()
		if users == 0 {
			return false
		}
		if s.users.CompareAndSwap(users, users+1) {
			return true
		}
	}
}

// Close releases one reference.
func (s *snapshot) Close() error {
	if s.users.Add(-1) == 0 {
		return s.Snapshot.Close()
	}
	return nil
}
