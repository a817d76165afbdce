package segmentfile

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"weak"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
)

const (
	suffix          = ".seg"
	temporarySuffix = ".tmp"

	// handlesMax is how many files a store keeps open. It opens the others for each read.
	// More would save those calls, but take file descriptors from the node's connections.
	handlesMax = 512
)

// Options configures a Store.
type Options struct {
	FS    vfs.FS
	Dir   string // created with the first file
	Clock clock.Clock
	// Damaged, if set, is called when a file is first found damaged. It must not block.
	Damaged func(error)
}

// ReplicaDir returns the directory of a group's segments in a data directory.
func ReplicaDir(fsys vfs.FS, dataDir string, group uint32) string {
	return fsys.PathJoin(dataDir, "segments", fmt.Sprint(group))
}

// Store implements segment.Store.
type Store struct {
	options Options

	// mu is read-locked while an entry's handle is in use. It is never held during a sync.
	mu         sync.RWMutex
	entries    map[string]*entry // by file name
	writing    map[string]bool   // the names of the unfinished files
	temporary  int               // the number of files that were begun
	handles    int
	lastDamage int64 // when damage was last found, in µs
	closed     bool
}

// entry is the state of one file. Store.mu guards it.
type entry struct {
	user     weak.Pointer[file]
	handle   vfs.File // nil unless the file is kept open
	synced   bool
	awaited  bool  // see Expect
	damage   error // the first damage that was found
	verified int64 // when the content was last known to be right, in µs
}

func (e *entry) isIntact() bool { return e.damage == nil && !e.awaited }

var _ segment.Store = (*Store)(nil)

// New returns a store. It does not touch the disk.
func New(o Options) *Store {
	return &Store{options: o, entries: map[string]*entry{}, writing: map[string]bool{}}
}

func (s *Store) path(name string) string { return s.options.FS.PathJoin(s.options.Dir, name) }

func fileName(n segment.Name) string { return n.String() + suffix }

// Open implements segment.Store.
func (s *Store) Open(info segment.Info) segment.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.find(info.Name)
	if f == nil {
		f = s.add(info)
		f.entry.synced = true // a snapshot refers to it
	}
	return f
}

// find returns a file that is in use, or nil. The caller holds mu.
func (s *Store) find(name segment.Name) *file {
	if e := s.entries[fileName(name)]; e != nil {
		return e.user.Value()
	}
	return nil
}

// add starts to use a file. The caller holds mu.
func (s *Store) add(info segment.Info) *file {
	name := fileName(info.Name)
	s.forget(name)
	f := &file{store: s, info: info, path: s.path(name), entry: new(entry)}
	f.entry.user = weak.Make(f)
	s.entries[name] = f.entry
	return f
}

// forget closes a file and drops its entry. The caller holds mu.
func (s *Store) forget(name string) {
	if e := s.entries[name]; e != nil {
		s.closeHandle(e)
	}
	delete(s.entries, name)
}

func (s *Store) closeHandle(e *entry) {
	if e.handle != nil {
		_ = e.handle.Close() // it was only read
		e.handle = nil
		s.handles--
	}
}

// Sync makes files of this store durable.
func (s *Store) Sync(files []segment.File) error {
	var unsynced []*file
	s.mu.RLock()
	for _, each := range files {
		if f := each.(*file); !f.entry.synced {
			unsynced = append(unsynced, f)
		}
	}
	s.mu.RUnlock()
	if len(unsynced) == 0 {
		return nil
	}
	for _, f := range unsynced {
		if err := f.sync(); err != nil {
			return err
		}
	}
	if err := s.SyncDirs(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// Only after SyncDirs: if that fails, the next Sync must not skip these files.
	for _, f := range unsynced {
		f.entry.synced = true
	}
	return nil
}

// SyncDirs syncs the store's directory, and the two above it, which Create may have changed.
func (s *Store) SyncDirs() error {
	dir := s.options.Dir
	for range 3 {
		if err := disk.SyncDir(s.options.FS, dir); err != nil {
			return err
		}
		dir = s.options.FS.PathDir(dir)
	}
	return nil
}

// Collect deletes the files that are no longer reachable, or that an earlier process left behind.
// It reports a file that has disappeared, which reads would not notice while it is open.
func (s *Store) Collect() error { return s.collect(func(string) bool { return true }) }

// CollectKnown is like Collect, but keeps the finished files that an earlier process left behind.
func (s *Store) CollectKnown() error {
	return s.collect(func(name string) bool {
		s.mu.RLock()
		defer s.mu.RUnlock()
		return s.entries[name] != nil || strings.HasSuffix(name, temporarySuffix)
	})
}

func (s *Store) collect(mayRemove func(name string) bool) error {
	names, err := s.list()
	if err != nil {
		return err
	}
	for _, name := range names {
		if !mayRemove(name) {
			continue
		}
		if err := s.removeUnused(name); err != nil {
			return err
		}
	}
	for _, f := range s.inUse() {
		_, isListed := slices.BinarySearch(names, fileName(f.info.Name))
		if isListed || s.NeedsContent(f.info.Name) {
			continue
		}
		// The file may be newer than the list.
		if _, err := s.options.FS.Stat(f.path); errors.Is(err, fs.ErrNotExist) {
			_ = f.Fail(err) // Options.Damaged receives it
		}
	}
	return nil
}

func (s *Store) list() ([]string, error) {
	names, err := s.options.FS.List(s.options.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasSuffix(name, suffix) && !strings.HasSuffix(name, temporarySuffix)
	})
	slices.Sort(names)
	return names, err
}

func (s *Store) removeUnused(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.writing[name] {
		return nil
	}
	if e := s.entries[name]; e != nil && e.user.Value() != nil { // it is still reachable
		return nil
	}
	s.forget(name)
	return s.remove(name)
}

func (s *Store) remove(name string) error {
	err := s.options.FS.Remove(s.path(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Close closes all files. The store then changes nothing on disk, and reports no damage.
func (s *Store) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for name := range s.entries {
		s.forget(name)
	}
}

// Remove closes the store and deletes its directory.
func (s *Store) Remove() error {
	s.Close()
	return s.options.FS.RemoveAll(s.options.Dir)
}
