package segmentfile

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/segment"
)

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

// verifyStepBytes is the size of one read. Larger ones need fewer system calls, but make the
// caller's pauses rarer.
const verifyStepBytes = 256 << 10

// verify reads the whole file. It stops early if more returns false.
func (f *file) verify(more func() bool) error {
	v, err := f.openVerifier()
	if err != nil {
		return err
	}
	defer v.Close()
	buffer := make([]byte, min(f.info.Size, verifyStepBytes))
	for v.left > 0 && more() {
		if _, err := v.Read(buffer); err != nil {
			return err
		}
	}
	return nil
}

const (
	// scrubEvery is how often Scrub verifies a file. It trades the time for which damage goes
	// unnoticed against the load of reading every file.
	scrubEvery = 24 * time.Hour
	// scrubBytes is roughly how much one call of Scrub reads.
	scrubBytes = 64 << 20
)

// Scrub verifies some of the given files, so that damage is found while other replicas are still
// intact. It calls pause often, and stops at its first error.
func (s *Store) Scrub(files []segment.File, pause func() error) error {
	now := s.options.Clock.Micros()
	var read int64
	for _, f := range s.dueForScrub(files, now) {
		if read >= scrubBytes {
			break
		}
		read += f.info.Size
		// Options.Damaged receives any damage, which must not keep the other files unverified.
		if err := s.Verify(f, pause); err != nil && f.damage() == nil {
			return err
		}
	}
	return nil
}

// dueForScrub returns the files that need to be verified, starting with the longest wait.
func (s *Store) dueForScrub(files []segment.File, now int64) (due []*file) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, each := range files {
		f := each.(*file)
		age := now - f.entry.verified
		isOld := age < 0 || age >= scrubEvery.Microseconds()
		if isOld && !f.entry.awaited {
			due = append(due, f)
		}
	}
	slices.SortStableFunc(due,
		func(a, b *file) int { return cmp.Compare(a.entry.verified, b.entry.verified) })
	return due
}
