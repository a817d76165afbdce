package segmentfile

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"runtime"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/segment"
)

// file implements segment.File.
type file struct {
	store *Store
	info  segment.Info
	path  string
	entry *entry
}

func (f *file) Info() segment.Info { return f.info }

func (f *file) ReadAt(b []byte, offset int64) (int, error) {
	defer runtime.KeepAlive(f)
	s := f.store
	s.mu.RLock()
	if handle := f.entry.handle; handle != nil {
		defer s.mu.RUnlock()
		return handle.ReadAt(b, offset)
	}
	s.mu.RUnlock()
	handle, err := s.options.FS.Open(f.path)
	if err != nil {
		return 0, err
	}
	defer f.keepOrClose(handle)
	return handle.ReadAt(b, offset)
}

func (f *file) keepOrClose(handle vfs.File) {
	s := f.store
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.handles == handlesMax || f.entry.handle != nil {
		_ = handle.Close() // it was only read
		return
	}
	f.entry.handle = handle
	s.handles++
}

// Fail implements segment.File.
func (f *file) Fail(cause error) error {
	s := f.store
	s.mu.RLock()
	closed := s.closed
	s.mu.RUnlock()
	if closed || errors.Is(cause, syscall.EMFILE) || errors.Is(cause, syscall.ENFILE) {
		return fmt.Errorf("read %s: %w", f.path, cause)
	}
	if errors.Is(cause, io.EOF) {
		cause = errShort
	}
	err := fmt.Errorf("the file %s is damaged: %v", f.path, cause)
	if s.options.Damaged != nil {
		s.options.Damaged(err)
	}
	return err
}

func (f *file) sync() error {
	fs := f.store.options.FS
	if _, err := fs.Stat(f.path); err != nil {
		return f.Fail(err)
	}
	handle, err := fs.OpenReadWrite(f.path, vfs.WriteCategoryUnspecified) // as Windows requires
	if err != nil {
		return err
	}
	defer handle.Close()
	if err := handle.Sync(); err != nil {
		return f.Fail(err) // the kernel may have dropped the data
	}
	return nil
}

func nameOf(h hash.Hash) segment.Name { return segment.Name(h.Sum(nil)) }

// verifier reads a whole file, and fails at its end unless it has the hash in its name.
type verifier struct {
	file   *file
	handle vfs.File
	hash   hash.Hash
	left   int64
}

func (f *file) openVerifier() (*verifier, error) {
	handle, err := f.store.options.FS.Open(f.path, vfs.SequentialReadsOption)
	if err != nil {
		return nil, err
	}
	return &verifier{file: f, handle: handle, hash: sha256.New(), left: f.info.Size}, nil
}

var errShort = errors.New("it is too short")

func (v *verifier) Read(b []byte) (int, error) {
	if v.left == 0 {
		return 0, io.EOF
	}
	n, err := v.handle.Read(b[:min(int64(len(b)), v.left)])
	v.hash.Write(b[:n])
	v.left -= int64(n)
	switch {
	case v.left == 0 && nameOf(v.hash) != v.file.info.Name:
		return 0, segment.ErrChecksum
	case v.left == 0:
		return n, nil
	case errors.Is(err, io.EOF):
		return 0, errShort
	}
	return n, err
}

func (v *verifier) Close() error { return v.handle.Close() }

// verify reads the whole file. It stops early if more returns false.
func (f *file) verify(more func() bool) error {
	v, err := f.openVerifier()
	if err != nil {
		return err
	}
	defer v.Close()
	buffer := make([]byte, min(f.info.Size, 256<<10))
	for v.left > 0 && more() {
		if _, err := v.Read(buffer); err != nil {
			return err
		}
	}
	return nil
}

const (
	// scrubEvery is how often Scrub verifies a file.
	scrubEvery = 24 * time.Hour
	// scrubBytes is roughly how much one call of Scrub reads.
	scrubBytes = 64 << 20
)

// Scrub verifies some of the given files, so that damage is found while other replicas are still
// whole. It calls pause often, and stops at its first error.
func (s *Store) Scrub(files []segment.File, pause func() error) error {
	now := s.options.Clock.Micros()
	var read int64
	for _, each := range files {
		f := each.(*file)
		if read >= scrubBytes {
			break
		}
		if !f.claimScrub(now) {
			continue
		}
		read += f.info.Size
		var stopped error
		err := f.verify(func() bool {
			stopped = pause()
			return stopped == nil
		})
		if err != nil {
			return f.Fail(err)
		}
		if stopped != nil {
			return stopped
		}
	}
	return nil
}

// claimScrub reports whether the file is due to be verified, and if so, notes that it has been.
func (f *file) claimScrub(now int64) bool {
	f.store.mu.Lock()
	defer f.store.mu.Unlock()
	last := f.entry.verified
	if last != 0 && last <= now && now-last < scrubEvery.Microseconds() {
		return false
	}
	f.entry.verified = now
	return true
}
