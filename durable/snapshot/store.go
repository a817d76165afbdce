package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Options configures a Store. All fields except Logger and Damaged are required.
type Options struct {
	FS    vfs.FS
	Dir   string // the data directory; the files live in Dir/snapshots/<group>
	Group uint32
	Clock clock.Clock // measures snapshot duration

	// Fatal is called once, on any goroutine, with the first failure to write. The Store's methods
	// then return that error.
	Fatal func(error)
	// Damaged is called on any goroutine when a reader first finds the newest snapshot unreadable.
	// A new snapshot ends that.
	Damaged func(error)

	Logger *slog.Logger // nil disables logging
}

// Store keeps the newest snapshot of one group. It is safe for concurrent use.
type Store struct {
	options Options
	dir     string
	latch   *disk.Latch

	mu struct {
		sync.Mutex                    // never held while a file is read or written
		newest     id                 // the snapshot that List returns, or zero if there is none
		meta       *raft.SnapshotMeta // of that snapshot
		damage     error              // why it cannot be read, or nil
	}
	// publishing serializes renaming and removing snapshots. It is a channel because it is held
	// during I/O, and the fake clock in tests (testing/synctest) does not advance while a goroutine
	// waits for a mutex.
	publishing chan struct{}

	sinks atomic.Uint64 // number of sinks created; keeps temporary file names unique
	count counters
}

var _ raft.SnapshotStore = (*Store)(nil)

// Open opens or creates a group's snapshot directory. It verifies the newest snapshot's header and
// trailer, and removes unfinished and older files. Open fails if the newest snapshot is damaged. It
// cannot fall back to an older snapshot, because the log entries that follow that snapshot may have
// been deleted.
func Open(o Options) (*Store, error) {
	if o.FS == nil || o.Dir == "" || o.Clock == nil || o.Fatal == nil {
		return nil, errors.New("open the snapshots: FS, Dir, Clock and Fatal must be set")
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	s := &Store{options: o, latch: disk.NewLatch(o.Fatal), publishing: make(chan struct{}, 1)}
	s.latch.Arm()
	s.dir = o.FS.PathJoin(o.Dir, "snapshots", fmt.Sprint(o.Group))
	if err := disk.MakeDir(o.FS, s.dir); err != nil {
		return nil, fmt.Errorf("open the snapshots of group %d: %w", o.Group, err)
	}
	ids, err := s.clean()
	if err != nil {
		return nil, fmt.Errorf("open the snapshots of group %d: %w", o.Group, err)
	}
	if len(ids) == 0 {
		return s, nil
	}
	s.mu.newest = ids[len(ids)-1]
	f, err := s.openFile(s.mu.newest)
	if err != nil {
		return nil, err
	}
	if err := f.Close(); err != nil {
		return nil, fmt.Errorf("close %s: %w", f.path, err)
	}
	s.mu.meta = &f.meta
	return s, s.removeBelow(s.mu.newest)
}

// clean removes unfinished snapshots and returns the finished ones in order.
func (s *Store) clean() ([]id, error) {
	fs := s.options.FS
	names, err := fs.List(s.dir)
	if err != nil {
		return nil, err
	}
	var ids []id
	for _, name := range disk.WithoutForeign(names) {
		path := fs.PathJoin(s.dir, name)
		if strings.HasSuffix(name, temporarySuffix) {
			s.options.Logger.Info("removing an unfinished snapshot", "file", path)
			if err := fs.Remove(path); err != nil {
				return nil, err
			}
			continue
		}
		n, ok := parseName(name)
		if !ok {
			return nil, fmt.Errorf("%s is not a snapshot; move it out of this directory", path)
		}
		ids = append(ids, n)
	}
	slices.SortFunc(ids, id.compare)
	return ids, nil
}

// removeBelow removes the snapshots older than the given one. The caller holds the s.publishing
// lock, except during Open.
func (s *Store) removeBelow(newest id) error {
	fs := s.options.FS
	names, err := fs.List(s.dir)
	if err != nil {
		return fmt.Errorf("list %s: %w", s.dir, err)
	}
	for _, name := range names {
		if n, ok := parseName(name); ok && n.compare(newest) < 0 {
			if err := fs.Remove(fs.PathJoin(s.dir, name)); err != nil {
				return fmt.Errorf("remove the older snapshot %s: %w", name, err)
			}
		}
	}
	return nil
}

// Create starts a snapshot and returns its Sink. The transport argument is unused.
func (s *Store) Create(
	v raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configurationIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	if v != raft.SnapshotVersionMax {
		return nil, fmt.Errorf("create a snapshot: version %d is not supported, %d is",
			v, raft.SnapshotVersionMax)
	}
	if err := s.latch.Err(); err != nil {
		return nil, err
	}
	return newSink(s, s.sinks.Add(1), &raft.SnapshotMeta{
		Version: v, ID: id{term, index}.String(), Index: index, Term: term,
		Configuration: configuration, ConfigurationIndex: configurationIndex,
	})
}

// List returns only the newest snapshot, if there is one. It reads no file.
func (s *Store) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.latch.Err(); err != nil || s.mu.meta == nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{new(*s.mu.meta)}, nil
}

func (s *Store) state() (newest id, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mu.newest, s.latch.Err()
}

// failUnlessFull marks the store as failed, unless err means that the disk is full. A full disk
// aborts only the snapshot that is being written. Deleting the partial file then frees space for
// the Raft log.
func (s *Store) failUnlessFull(err error) error {
	if disk.IsFull(err) {
		return err
	}
	return s.latch.Fail(err)
}

// Remove deletes all snapshots of a group whose Store is not in use. A crash may leave some
// snapshots behind, but never a partial one.
func Remove(fsys vfs.FS, dataDir string, group uint32) error {
	dir := fsys.PathJoin(dataDir, "snapshots", fmt.Sprint(group))
	names, err := fsys.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the group never had a snapshot
	}
	if err != nil {
		return fmt.Errorf("remove the snapshots of group %d: %w", group, err)
	}
	for _, name := range disk.WithoutForeign(names) {
		if err := fsys.Remove(fsys.PathJoin(dir, name)); err != nil {
			return fmt.Errorf("remove the snapshots of group %d: %w", group, err)
		}
	}
	return disk.SyncDir(fsys, dir)
}
