package host

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// segments holds the files of a shard's replica that its snapshots refer to (see decision 50).
type segments struct {
	*segmentfile.Store
	// publishing is a lock that keeps the newest snapshot and its files together. It is a channel
	// because it is held during a sync.
	publishing chan struct{}

	mu   sync.Mutex
	kept keptSnapshot
}

// keptSnapshot describes the newest snapshot.
type keptSnapshot struct {
	index uint64
	at    int64          // when it was stored or loaded, in µs
	files []segment.File // what it refers to; holding them keeps them on disk
	gaps  []leaderboard.Gap
}

func (h *Host) newSegmentStore(group int, damaged func(error)) *segmentfile.Store {
	o := &h.options
	return segmentfile.New(segmentfile.Options{FS: h.backgroundFS(), Clock: h.clock,
		Damaged: damaged, Dir: segmentfile.ReplicaDir(o.FS, o.Dir, uint32(group))})
}

func (s *segments) lockPublishing() (unlock func()) {
	s.publishing <- struct{}{}
	return func() { <-s.publishing }
}

// keep records a snapshot, unless a newer one exists.
func (s *segments) keep(k keptSnapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if k.index >= s.kept.index {
		s.kept = k
	}
}

func (s *segments) newest() keptSnapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.kept
}

// snapshotStore is the store that Raft uses for a shard. It publishes a snapshot only once the
// segments that it refers to are durable.
type snapshotStore struct {
	*snapshot.Store
	g *Group
}

func (s snapshotStore) Create(
	v raft.SnapshotVersion, index, term uint64, c raft.Configuration, configurationIndex uint64,
	t raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := s.Store.Create(v, index, term, c, configurationIndex, t)
	if err != nil {
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, g: s.g, index: index,
		receiver: s.g.segments.NewReceiver(receivedFile{s.g, sink})}, nil
}

// Open returns a *snapshotReader.
func (s snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	segments := s.g.segments
	defer segments.lockPublishing()()
	meta, r, err := s.Store.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return meta, &snapshotReader{r, segments.newest()}, nil
}

// snapshotReader reads a snapshot, and keeps its segments on disk meanwhile.
type snapshotReader struct {
	io.ReadCloser
	keptSnapshot
}

// snapshotSink stores the replica's own snapshot, or one that arrives with its segments.
type snapshotSink struct {
	raft.SnapshotSink
	g        *Group
	index    uint64
	receiver *segmentfile.Receiver
	referred []segment.File // by the replica's own snapshot
	own      bool
	gaps     []leaderboard.Gap
	ended    bool
}

func (k *snapshotSink) refer(f segment.File) { k.referred = append(k.referred, f) }

func (k *snapshotSink) Write(b []byte) (int, error) {
	if k.own {
		return k.SnapshotSink.Write(b) // it frees the log, so it may use the disk's reserve
	}
	k.g.noteArrived(len(b))
	return k.receiver.Write(b)
}

// end releases the space that was promised to a received snapshot.
func (k *snapshotSink) end() {
	k.ended = true
	if !k.own {
		k.g.endArrival()
	}
}

func (k *snapshotSink) Close() error {
	if k.ended {
		return nil
	}
	files := slices.Concat(k.referred, k.receiver.Files)
	if err := cmp.Or(k.receiver.Close(), k.g.segments.Sync(files)); err != nil {
		return errors.Join(err, k.Cancel())
	}
	k.end()
	defer k.g.segments.lockPublishing()()
	if err := k.SnapshotSink.Close(); err != nil {
		return err
	}
	// Only now may older files be deleted: until here, a restart needed the previous snapshot.
	k.g.segments.keep(keptSnapshot{index: k.index, at: k.g.host.clock.Micros(), files: files,
		gaps: k.gaps})
	k.g.held.releaseLogged(k.index)
	return nil
}

func (k *snapshotSink) Cancel() error {
	k.end()
	_ = k.receiver.Close() // an incomplete stream is expected
	return k.SnapshotSink.Cancel()
}

func namesOf(files []segment.File) map[segment.Name]bool {
	names := make(map[segment.Name]bool, len(files))
	for _, f := range files {
		names[f.Info().Name] = true
	}
	return names
}
