package files

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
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
	gaps  []closed.Gap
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

// AdoptSnapshot records that the machine has loaded the snapshot at an index, which refers to the
// given files. Call it before the machine applies another entry.
func (r *Replica) AdoptSnapshot(index uint64, files []segment.File) {
	// Its age is unknown. If it counted as new, frequent restarts would keep replaced files.
	gaps := r.machine.Gaps()
	r.segments.keep(keptSnapshot{index: index, files: files, gaps: gaps})
	r.held.releaseLogged(index)
	r.endIntactGaps(gaps)
	r.findGaps()
}

// WriteSnapshot encodes a clone of the machine, and returns its uncompressed size. The sink must be
// from SnapshotStore, and w must write to it.
func (r *Replica) WriteSnapshot(
	sink raft.SnapshotSink, w io.Writer, clone *shard.Machine,
) (int64, error) {
	k := sink.(*snapshotSink)
	k.own = true
	if err := r.prepareGaps(clone); err != nil {
		return 0, err
	}
	k.gaps = clone.Gaps()
	return clone.EncodeOwn(w, k.refer)
}

// SnapshotStore returns the store that Raft must use for the shard. It publishes a snapshot only
// once the segments that it refers to are durable.
func (r *Replica) SnapshotStore() raft.SnapshotStore { return snapshotStore{r.snapshots, r} }

type snapshotStore struct {
	*snapshot.Store
	replica *Replica
}

func (s snapshotStore) Create(
	v raft.SnapshotVersion, index, term uint64, c raft.Configuration, configurationIndex uint64,
	t raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := s.Store.Create(v, index, term, c, configurationIndex, t)
	if err != nil {
		return nil, err
	}
	arrival := s.replica.group.Arrival(sink)
	return &snapshotSink{SnapshotSink: sink, replica: s.replica, index: index, arrival: arrival,
		receiver: s.replica.segments.NewReceiver(arrival)}, nil
}

// Open returns a *SnapshotReader.
func (s snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	segments := s.replica.segments
	defer segments.lockPublishing()()
	meta, r, err := s.Store.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return meta, &SnapshotReader{r, segments.newest()}, nil
}

// SnapshotReader reads a snapshot, and keeps its segments on disk meanwhile.
type SnapshotReader struct {
	io.ReadCloser
	kept keptSnapshot
}

// snapshotSink stores the replica's own snapshot, or one that arrives with its segments.
type snapshotSink struct {
	raft.SnapshotSink
	replica  *Replica
	index    uint64
	arrival  Arrival
	receiver *segmentfile.Receiver
	referred []segment.File // by the replica's own snapshot
	own      bool
	gaps     []closed.Gap
	ended    bool
}

func (k *snapshotSink) refer(f segment.File) { k.referred = append(k.referred, f) }

func (k *snapshotSink) Write(b []byte) (int, error) {
	if k.own {
		return k.SnapshotSink.Write(b) // it frees the log, so it may use the disk's reserve
	}
	k.arrival.Count(len(b))
	return k.receiver.Write(b)
}

// end releases the space that was promised to a received snapshot.
func (k *snapshotSink) end() {
	k.ended = true
	if !k.own {
		k.arrival.End()
	}
}

func (k *snapshotSink) Close() error {
	if k.ended {
		return nil
	}
	files := slices.Concat(k.referred, k.receiver.Files)
	if err := cmp.Or(k.receiver.Close(), k.replica.segments.Sync(files)); err != nil {
		return errors.Join(err, k.Cancel())
	}
	k.end()
	defer k.replica.segments.lockPublishing()()
	if err := k.SnapshotSink.Close(); err != nil {
		return err
	}
	// Only now may older files be deleted: until here, a restart needed the previous snapshot.
	now := k.replica.node.options.Clock.Micros()
	k.replica.segments.keep(keptSnapshot{index: k.index, at: now, files: files, gaps: k.gaps})
	k.replica.held.releaseLogged(k.index)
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
