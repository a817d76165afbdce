package snapshot

import (
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// Damage returns why the newest snapshot cannot be read, or nil if no reader has failed on it.
func (s *Store) Damage() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mu.damage
}

// noteDamage records a reader's error, unless its snapshot has been replaced since. A snapshot can
// get the name of the previous one, so the metadata's address identifies it.
func (s *Store) noteDamage(of *raft.SnapshotMeta, err error) error {
	if _, isDescribed := errors.AsType[*CorruptionError](err); !isDescribed {
		unreadable := &CorruptionError{of.ID + " in " + s.dir, "it is unreadable"}
		err = fmt.Errorf("%w: %w", unreadable, err)
	}
	s.mu.Lock()
	isNews := s.mu.meta == of && s.mu.damage == nil
	if isNews {
		s.mu.damage = err
	}
	s.mu.Unlock()
	if isNews && s.options.Damaged != nil {
		s.options.Damaged(err)
	}
	return err
}

// Verify reads the newest snapshot, if there is one. It calls pause after each block, and stops if
// that fails.
func (s *Store) Verify(pause func() error) error {
	newest, err := s.List()
	if err != nil || len(newest) == 0 {
		return err
	}
	_, r, err := s.Open(newest[0].ID)
	if err != nil {
		return err
	}
	defer r.Close()
	for {
		_, err := io.CopyN(io.Discard, r, BlockBytesMax)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = pause()
		}
		if err != nil {
			return err
		}
	}
}

// Named returns the term and index in the name of a group's newest snapshot, for one that is too
// damaged to open.
func Named(fsys vfs.FS, dataDir string, group uint32) (*raft.SnapshotMeta, error) {
	names, err := fsys.List(fsys.PathJoin(dataDir, "snapshots", fmt.Sprint(group)))
	var newest id
	for _, name := range names {
		if n, ok := parseName(name); ok && n.compare(newest) > 0 {
			newest = n
		}
	}
	return &raft.SnapshotMeta{Term: newest.term, Index: newest.index}, err
}
