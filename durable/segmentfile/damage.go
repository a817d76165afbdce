package segmentfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/segment"
)

// Fail implements segment.File.
func (f *file) Fail(cause error) error {
	if errors.Is(cause, io.EOF) {
		cause = errShort
	}
	damage := fmt.Errorf("the file %s is damaged: %v", f.path, cause)
	if isOutOfFiles(cause) {
		return fmt.Errorf("read %s: %v", f.path, cause)
	}
	s := f.store
	s.mu.Lock()
	isClosed := s.closed
	isNew := f.entry.damage == nil
	f.entry.damage = cmp.Or(f.entry.damage, damage)
	if isNew {
		s.suspectAll()
	}
	s.mu.Unlock()
	if isClosed { // the store may have deleted the file
		return fmt.Errorf("read %s: %v", f.path, cause)
	}
	if isNew && s.options.Damaged != nil {
		s.options.Damaged(damage)
	}
	return damage
}

// suspectPause keeps a series of damaged files from starting the verification over and over.
const suspectPause = time.Minute

// suspectAll makes every file due for Scrub, because a failing disk rarely damages only one. The
// caller holds mu.
func (s *Store) suspectAll() {
	now := s.options.Clock.Micros()
	isSeries := now-s.lastDamage < suspectPause.Microseconds()
	s.lastDamage = now
	if isSeries {
		return
	}
	for _, e := range s.entries {
		e.verified = 0
	}
}

func (f *file) damage() error {
	f.store.mu.RLock()
	defer f.store.mu.RUnlock()
	return f.entry.damage
}

// Damage describes a file in use that cannot be read.
type Damage struct {
	segment.Info
	Err error
	// Unsaved is set if no snapshot refers to the file. The log or an older snapshot then still has
	// its records.
	Unsaved bool
}

// inUse returns the reachable files, in the order of their names.
func (s *Store) inUse() (files []*file) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, name := range slices.Sorted(maps.Keys(s.entries)) {
		if f := s.entries[name].user.Value(); f != nil {
			files = append(files, f)
		}
	}
	return files
}

// Damage returns what is known to be wrong with a file in use. Its Err is nil if nothing is.
func (s *Store) Damage(name segment.Name) Damage {
	s.mu.RLock()
	defer s.mu.RUnlock()
	f := s.find(name)
	if f == nil {
		return Damage{}
	}
	return Damage{Info: f.info, Err: f.entry.damage, Unsaved: !f.entry.synced}
}

// IsDamaged reports whether damage has been found in a file.
func (s *Store) IsDamaged(name segment.Name) bool { return s.Damage(name).Err != nil }

// Intact returns a file in use that is not awaited and has no known damage, or nil.
func (s *Store) Intact(name segment.Name) segment.File {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if f := s.find(name); f != nil && f.entry.isIntact() {
		return f
	}
	return nil
}

// Verify reads a whole file of this store, and returns and reports its damage. If it is intact, it
// no longer counts as damaged: an operator may have put it back. Verify calls pause often, and
// stops at its first error.
func (s *Store) Verify(each segment.File, pause func() error) error {
	f := each.(*file)
	s.mu.Lock()
	f.entry.verified = s.options.Clock.Micros()
	was := *f.entry
	s.mu.Unlock()
	if was.damage != nil && !was.synced {
		return was.damage // after a failed sync, reads can succeed from the cache
	}
	var stopped error
	err := f.verify(func() bool {
		stopped = pause()
		return stopped == nil
	})
	if stopped != nil {
		return stopped
	}
	if err != nil {
		return f.Fail(err)
	}
	if was.damage != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.noteReplaced(f.entry)
	}
	return nil
}

// noteReplaced records that a file has its content. It closes the handle, which may be to the old
// content. The caller holds mu.
func (s *Store) noteReplaced(e *entry) {
	s.closeHandle(e)
	e.damage = nil
	e.awaited = false
	e.verified = s.options.Clock.Micros()
}
