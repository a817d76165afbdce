package host

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/swapfile"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// Scratch is a directory for the segments of slots that are decoded outside a replica, so that
// their history need not fit in memory. It serves one user at a time.
type Scratch struct {
	FS    vfs.FS
	Dir   string
	Clock clock.Clock
	// Reserve, if set, limits the files to the space that background work may use.
	Reserve *disk.Reserve
}

// Scratch returns a scratch directory with the given name, which the next start deletes.
func (h *Host) Scratch(name string) Scratch {
	o := &h.options
	return Scratch{FS: o.FS, Dir: o.FS.PathJoin(swapfile.Dir(o.FS, o.Dir), name), Clock: h.clock,
		Reserve: o.Space.Reserve()}
}

// Open returns an empty store. End it with Remove. If the directory cannot be written, the segments
// stay in memory.
func (s Scratch) Open() *segmentfile.Store {
	return segmentfile.New(segmentfile.Options{FS: s.Reserve.FS(s.FS), Dir: s.Dir, Clock: s.Clock})
}

// ReadDigest is like shard.ReadDigest. The callback must not keep a slot's leaderboards. It fails
// if the reserve refuses a file, since the rest of the history might not fit in memory.
func (s Scratch) ReadDigest(r io.Reader, each func(int, *slot.Slot)) (shard.Content, error) {
	store := s.Open()
	defer store.Remove()
	w := &watchedStore{Store: store, from: r}
	return shard.ReadDigest(w, w, each)
}

// watchedStore is a store, and a reader that fails once the disk's reserve has refused a segment.
type watchedStore struct {
	segment.Store
	from    io.Reader
	refusal atomic.Pointer[disk.NoRoomError]
}

func (w *watchedStore) Read(b []byte) (int, error) {
	if refusal := w.refusal.Load(); refusal != nil {
		return 0, fmt.Errorf("store closed periods temporarily: %w", refusal)
	}
	return w.from.Read(b)
}

func (w *watchedStore) Create() (segment.Sink, error) {
	sink, err := w.Store.Create()
	if err != nil {
		return nil, err
	}
	return watchedSink{sink, w}, nil
}

type watchedSink struct {
	segment.Sink
	store *watchedStore
}

func (k watchedSink) Write(b []byte) (int, error) {
	n, err := k.Sink.Write(b)
	if refusal, is := errors.AsType[*disk.NoRoomError](err); is {
		k.store.refusal.Store(refusal)
	}
	return n, err
}

// gapFinder computes the digests of a backup's shards, and collects their gaps.
type gapFinder struct {
	scratch Scratch
	gaps    []closed.Gap
}

func (f *gapFinder) digestOf(r io.Reader) (uint64, error) {
	c, err := f.scratch.ReadDigest(r, func(_ int, s *slot.Slot) {
		for _, gap := range s.Closed().Gaps(nil) {
			if !slices.Contains(f.gaps, gap) { // a restore reads each shard twice
				f.gaps = append(f.gaps, gap)
			}
		}
	})
	return c.Digest, err
}
