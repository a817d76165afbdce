package segmentfile

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/segment"
)

// bytesPerSync spreads the writing of a file, whose final sync would otherwise delay the log's.
const bytesPerSync = 512 << 10

var errClosed = errors.New("the store of segments is closed")

// sink implements segment.Sink with a temporary file.
type sink struct {
	store  *Store
	name   string
	handle vfs.File // nil once closed
	hash   hash.Hash
	size   int64
}

// Create implements segment.Store.
func (s *Store) Create() (segment.Sink, error) {
	k, err := s.create()
	if err != nil {
		return nil, fmt.Errorf("create a file in %s: %w", s.options.Dir, err)
	}
	return k, nil
}

func (s *Store) create() (*sink, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	name, err := s.nextTemporary()
	if err != nil {
		return nil, err
	}
	handle, err := s.options.FS.Create(s.path(name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	s.writing[name] = true
	handle = vfs.NewSyncingFile(handle,
		vfs.SyncingFileOptions{BytesPerSync: bytesPerSync, NoSyncOnClose: true})
	return &sink{store: s, name: name, handle: handle, hash: sha256.New()}, nil
}

func (k *sink) Write(b []byte) (int, error) {
	k.hash.Write(b)
	k.size += int64(len(b))
	// A vfs.File may modify the bytes that it is given, and the caller may need them again.
	return k.handle.Write(append([]byte(nil), b...))
}

func (k *sink) ReadAt(b []byte, offset int64) (int, error) {
	handle, err := k.store.options.FS.Open(k.store.path(k.name))
	if err != nil {
		return 0, err
	}
	defer handle.Close()
	return handle.ReadAt(b, offset)
}

func (k *sink) close() error {
	handle := k.handle
	if handle == nil {
		return nil
	}
	k.handle = nil
	return handle.Close()
}

func (k *sink) Finish() (segment.File, error) {
	f, err := k.finish(k.store.options.Clock.Micros() / 1e6)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// finish gives the file its name. If the store has that content already, it uses that file, which a
// snapshot may refer to, or replaces it if it is damaged or awaited.
func (k *sink) finish(made int64) (*file, error) {
	s := k.store
	info := segment.Info{Name: nameOf(k.hash), Size: k.size, Made: made}
	if s.NeedsContent(info.Name) {
		return k.replaceDamaged(info)
	}
	if err := k.close(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	f := s.find(info.Name)
	if f == nil {
		f = s.add(info)
		f.entry.verified = s.options.Clock.Micros()
		if err := k.renameUnlessWhole(f); err != nil {
			s.forget(fileName(info.Name))
			return nil, err
		}
	}
	k.discard()
	return f, nil
}

// replaceDamaged puts the new file in place of a damaged one. A snapshot may already refer to it,
// so it is synced at once.
func (k *sink) replaceDamaged(info segment.Info) (*file, error) {
	if err := cmp.Or(k.handle.Sync(), k.close()); err != nil {
		return nil, err
	}
	f, err := k.renameOver(info)
	if err != nil {
		return nil, err
	}
	return f, k.store.SyncDirs()
}

func (k *sink) renameOver(info segment.Info) (*file, error) {
	s := k.store
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	f := s.find(info.Name)
	if f == nil {
		f = s.add(info)
	}
	s.closeHandle(f.entry) // Windows cannot replace an open file
	if err := s.options.FS.Rename(s.path(k.name), f.path); err != nil {
		return nil, err
	}
	s.noteReplaced(f.entry)
	k.discard()
	return f, nil
}

func (k *sink) renameUnlessWhole(f *file) error {
	if f.verify(func() bool { return true }) == nil {
		return nil
	}
	return k.store.options.FS.Rename(k.store.path(k.name), f.path)
}

func (k *sink) Cancel() {
	_ = k.close() // the content is not needed
	k.store.mu.Lock()
	defer k.store.mu.Unlock()
	k.discard()
}

// discard removes the temporary file, if it still exists. The caller holds mu.
func (k *sink) discard() {
	s := k.store
	delete(s.writing, k.name)
	if !s.closed {
		_ = s.remove(k.name) // Collect tries again
	}
}
