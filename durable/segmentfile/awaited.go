package segmentfile

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/segment"
)

// A slot that moves to a replica refers to files that another replica wrote. Such a file is
// awaited until it is verified and synced here. Adopt, Link or a Receiver ends that.

// Expect is like Open, for a file that may not be here yet. Collect and Scrub do not report it as
// missing, but a read does.
func (s *Store) Expect(info segment.Info) segment.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.find(info.Name)
	if f == nil {
		f = s.add(info)
		f.entry.awaited = true
		f.entry.synced = true // the log has only its name, so a restart could not write it again
	}
	return f
}

// IsAwaited reports whether a file from Expect has yet to be verified here.
func (s *Store) IsAwaited(name segment.Name) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	f := s.find(name)
	return f != nil && f.entry.awaited
}

// HasArrived reports whether a file in use is synced, and not known to be damaged.
func (s *Store) HasArrived(name segment.Name) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	f := s.find(name)
	return f != nil && f.entry.synced && f.entry.isIntact()
}

// NeedsContent reports whether a file in use is awaited or damaged.
func (s *Store) NeedsContent(name segment.Name) bool {
	return s.IsAwaited(name) || s.IsDamaged(name)
}

// Adopt verifies and syncs what the directory already has under a file's name. An awaited file
// that is missing or wrong does not count as damage. Call SyncDirs afterwards.
func (s *Store) Adopt(each segment.File, pause func() error) error {
	f := each.(*file)
	if d := s.Damage(f.info.Name); d.Err != nil && d.Unsaved {
		return d.Err // after a failed sync, reads can succeed from the cache
	}
	if err := f.verifyAndSync(pause); err != nil {
		if s.NeedsContent(f.info.Name) {
			return err
		}
		return errors.Join(err, s.Verify(f, pause)) // it was thought to be intact
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteReplaced(f.entry)
	f.entry.synced = true
	return nil
}

// Link is like Adopt, with a hard link to the file of another store on the same disk. If that file
// is damaged and in use, the other store reports it.
func (s *Store) Link(each segment.File, from *Store, pause func() error) error {
	info := each.Info()
	original := from.path(fileName(info.Name))
	if _, err := s.options.FS.Stat(original); err != nil {
		return err
	}
	k, err := s.link(original)
	if err != nil {
		return fmt.Errorf("link %s: %w", original, err)
	}
	defer k.Cancel()
	linked := &file{store: s, info: info, path: s.path(k.name)}
	// Under the temporary name, so that only a good file can replace the old one (I3).
	if err := linked.verifyAndSync(pause); err != nil {
		if used := from.Intact(info.Name); used != nil {
			return errors.Join(err, from.Verify(used, pause))
		}
		return err
	}
	_, err = k.renameOver(info)
	return err
}

// link returns an unfinished file that is a hard link.
func (s *Store) link(original string) (*sink, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	name, err := s.nextTemporary()
	if err != nil {
		return nil, err
	}
	err = s.options.FS.Link(original, s.path(name))
	if errors.Is(err, fs.ErrExist) { // an earlier process left it, and Link does not replace files
		_ = s.remove(name) // if this fails, so does the link
		err = s.options.FS.Link(original, s.path(name))
	}
	if err != nil {
		return nil, err
	}
	s.writing[name] = true
	return &sink{store: s, name: name}, nil
}

// nextTemporary creates the directory, and returns a name for an unfinished file. The caller holds
// mu.
func (s *Store) nextTemporary() (name string, err error) {
	if s.closed {
		return "", errClosed
	}
	if err := s.options.FS.MkdirAll(s.options.Dir, disk.DirMode); err != nil {
		return "", err
	}
	s.temporary++
	return fmt.Sprint(s.temporary, temporarySuffix), nil
}

// verifyAndSync calls pause often, and stops at its first error. It reports no damage.
func (f *file) verifyAndSync(pause func() error) error {
	var stopped error
	err := f.verify(func() bool {
		stopped = pause()
		return stopped == nil
	})
	if err != nil || stopped != nil {
		return errors.Join(err, stopped)
	}
	// Windows syncs only files that are open for writing.
	handle, err := f.store.options.FS.OpenReadWrite(f.path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer handle.Close()
	return handle.Sync()
}
