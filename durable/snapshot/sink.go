package snapshot

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
)

// A snapshot is synced after every bytesPerSync bytes. One large sync at the end would delay the
// syncs of the Raft log.
const bytesPerSync = 512 << 10

// Sink writes one snapshot, which becomes visible when Close has made it durable. Repeated calls to
// Close or Cancel do nothing, so Cancel can be deferred. It is not safe for concurrent use.
type Sink struct {
	store *Store
	meta  *raft.SnapshotMeta
	file  vfs.File
	path  string // the temporary file

	seed   uint32
	block  []byte // current block, including space for its header
	ended  trailer
	err    error // sticky write error
	closed bool

	begin int64 // when the sink was created, in µs
	size  int64 // bytes written to the file
}

var _ raft.SnapshotSink = (*Sink)(nil)

func newSink(s *Store, number uint64, m *raft.SnapshotMeta) (*Sink, error) {
	head, seed := appendHead(nil, s.options.Group, m)
	if len(head) > headBytes+MetaBytesMax {
		return nil, fmt.Errorf("create the snapshot %s: a configuration of %d bytes is too large",
			m.ID, len(head))
	}
	path := s.options.FS.PathJoin(s.dir, fmt.Sprintf("%s.%d%s", m.ID, number, temporarySuffix))
	file, err := s.options.FS.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, s.failUnlessFull(fmt.Errorf("create %s: %w", path, err))
	}
	k := &Sink{
		store: s, meta: m, path: path, seed: seed,
		file:  vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: bytesPerSync}),
		block: make([]byte, blockBytes, blockBytes+BlockBytesMax),
	}
	k.begun()
	if err := k.put(head); err != nil {
		return nil, errors.Join(err, k.Cancel())
	}
	return k, nil
}

// ID returns the snapshot's name, which can be passed to Store.Open after Close.
func (k *Sink) ID() string { return k.meta.ID }

// put writes bytes to the file.
func (k *Sink) put(b []byte) error {
	if k.err != nil {
		return k.err
	}
	if _, err := k.file.Write(b); err != nil {
		k.err = k.store.failUnlessFull(fmt.Errorf("write %s: %w", k.path, err))
	}
	k.size += int64(len(b))
	return k.err
}

// Write appends to the snapshot's payload.
func (k *Sink) Write(p []byte) (n int, err error) {
	if k.closed {
		return 0, fmt.Errorf("write to the snapshot %s: it is closed", k.meta.ID)
	}
	for len(p) > 0 && k.err == nil {
		room := cap(k.block) - len(k.block)
		m := min(room, len(p))
		k.block = append(k.block, p[:m]...)
		p, n = p[m:], n+m
		if len(k.block) == cap(k.block) {
			k.flush()
		}
	}
	return n, k.err
}

// flush writes the block that is being filled.
func (k *Sink) flush() {
	if len(k.block) == blockBytes {
		return
	}
	sealBlock(k.block, k.seed, k.ended.blocks)
	if k.put(k.block) == nil {
		k.ended.blocks++
		k.ended.bytes += uint64(len(k.block) - blockBytes)
	}
	k.block = k.block[:blockBytes]
}

// Close makes the snapshot durable under its final name, and then removes older snapshots. After a
// successful Close, List returns this snapshot unless a newer one exists.
func (k *Sink) Close() error {
	if k.closed {
		return nil
	}
	k.flush()
	err := k.put(k.ended.encode(k.seed))
	if err != nil {
		return errors.Join(err, k.Cancel())
	}
	k.closed = true
	if err = errors.Join(k.file.Sync(), k.file.Close()); err != nil {
		err = k.store.latch.Fail(fmt.Errorf("sync %s: %w", k.path, err))
	} else {
		k.meta.Size = int64(k.ended.bytes)
		err = k.store.publish(k.meta, k.path)
	}
	if err != nil {
		k.failed()
		return err
	}
	k.finished()
	return nil
}

// Cancel discards the snapshot.
func (k *Sink) Cancel() error {
	if k.closed {
		return nil
	}
	k.closed = true
	k.failed()
	err := errors.Join(k.file.Close(), k.store.options.FS.Remove(k.path))
	if err != nil {
		return fmt.Errorf("cancel the snapshot %s: %w", k.meta.ID, err)
	}
	return nil
}

// publish renames a finished snapshot to its final name. If the leader has sent a newer snapshot in
// the meantime, the finished one is discarded.
func (s *Store) publish(meta *raft.SnapshotMeta, temporary string) error {
	n := id{meta.Term, meta.Index}
	s.publishing <- struct{}{}
	defer func() { <-s.publishing }()
	newest, err := s.state()
	if err != nil {
		return err
	}
	fs := s.options.FS
	if n.compare(newest) < 0 {
		return fs.Remove(temporary)
	}
	path := fs.PathJoin(s.dir, n.String()+suffix)
	if err := fs.Rename(temporary, path); err != nil {
		return errors.Join(s.failUnlessFull(fmt.Errorf("rename %s: %w", temporary, err)),
			fs.Remove(temporary))
	}
	if err := disk.SyncDir(fs, s.dir); err != nil {
		return s.latch.Fail(err)
	}
	s.mu.Lock()
	s.mu.newest = n
	s.mu.meta = meta
	s.mu.damage = nil
	s.mu.Unlock()
	if err := s.removeBelow(n); err != nil {
		// A leftover snapshot is harmless. List ignores it, and the next start removes it.
		s.options.Logger.Warn("failed to remove an older snapshot", "error", err)
	}
	return nil
}
