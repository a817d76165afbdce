package host

import (
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// Scratch is a directory for the segments of slots that are decoded outside a replica, so that
// their history need not fit in memory. It serves one user at a time.
type Scratch struct {
	FS    vfs.FS
	Dir   string
	Clock clock.Clock
}

// Scratch returns a scratch directory with the given name, which the next start deletes.
func (h *Host) Scratch(name string) Scratch {
	o := &h.options
	return Scratch{FS: o.FS, Dir: o.FS.PathJoin(o.Dir, "swap", name), Clock: h.clock}
}

// Open returns an empty store. End it with Remove. If the directory cannot be written, the segments
// stay in memory.
func (s Scratch) Open() *segmentfile.Store {
	return segmentfile.New(segmentfile.Options{FS: s.FS, Dir: s.Dir, Clock: s.Clock})
}

// ReadDigest is like shard.ReadDigest. The callback must not keep a slot's leaderboards.
func (s Scratch) ReadDigest(r io.Reader, each func(int, *slot.Slot)) (shard.Content, error) {
	store := s.Open()
	defer store.Remove()
	return shard.ReadDigest(r, store, each)
}

func (s Scratch) digestOf(r io.Reader) (uint64, error) {
	c, err := s.ReadDigest(r, nil)
	return c.Digest, err
}
