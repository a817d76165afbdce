package record

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// snapshots lets all Views between two writes share a Pebble snapshot. Closing a snapshot makes
// Pebble search for a compaction under its main lock, which costs more than reading a row.
type snapshots struct {
	mu      sync.Mutex
	current *snapshot // nil if there was no View since the last write
}

// snapshot is a reference-counted pebble.Reader.
type snapshot struct {
	*pebble.Snapshot
	of    *snapshots
	users int // Views, plus one while the snapshot is current; guarded by of.mu
}

// take returns a snapshot with all writes before the last expire. The caller must close it.
func (s *snapshots) take(db *pebble.DB) *snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == nil {
		s.current = &snapshot{Snapshot: db.NewSnapshot(), of: s, users: 1}
	}
	s.current.users++
	return s.current
}

// expire must be called after each write, before the write lock is released.
func (s *snapshots) expire() error {
	s.mu.Lock()
	old := s.current
	s.current = nil
	s.mu.Unlock()
	if old == nil {
		return nil
	}
	return old.Close()
}

// Close releases one reference.
func (s *snapshot) Close() error {
	s.of.mu.Lock()
	s.users--
	unused := s.users == 0
	s.of.mu.Unlock()
	if unused {
		return s.Snapshot.Close()
	}
	return nil
}
