package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Unfinished is the name of the marker file for an incomplete restore.
const Unfinished = "restore.unfinished"

// CheckFinished returns an error if the data directory holds an incomplete restore.
func CheckFinished(fsys vfs.FS, dir string) error {
	_, err := fsys.Stat(fsys.PathJoin(dir, Unfinished))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("check %s for an unfinished restore: %w", dir, err)
	}
	return fmt.Errorf("a restore to %s did not finish (found %s): remove the directory and "+
		"restore again", dir, Unfinished)
}

// Target configures the destination of a restore. All fields are required.
type Target struct {
	FS      vfs.FS
	Dir     string // data directory; must be missing or empty, except for system files
	Clock   clock.Clock
	Logger  *slog.Logger
	Digests Digests
	// Voters returns the Raft configuration for all groups, given the node number.
	Voters func(node uint32) raft.Configuration
	// KeyTerm is the key under which Raft keeps its term.
	KeyTerm string
	// Settings holds extra node settings to write. They override settings in the backup that have
	// the same key.
	Settings []Setting
	// Secret stores a key file from the backup.
	Secret func(Secret) error
}

// Restore creates a data directory from a backup. It writes the record tables and one Raft snapshot
// per shard, then reads everything back and verifies the digests. After an error the directory must
// not be used (invariant I3 in the package comment).
func Restore(r *Reader, t Target) (sum Summary, err error) {
	if err := t.checkEmpty(); err != nil {
		return sum, err
	}
	if err := disk.MakeDir(t.FS, t.Dir); err != nil {
		return sum, err
	}
	err = WhileUnfinished(t.FS, t.Dir, func() (err error) {
		if sum, err = t.restoreParts(r); err != nil {
			return fmt.Errorf("restore to %s: %w; remove that directory", t.Dir, err)
		}
		if err := t.readBack(sum); err != nil {
			return fmt.Errorf("verify the restored %s: %w; remove that directory", t.Dir, err)
		}
		return nil
	})
	return sum, err
}

// WhileUnfinished creates the file that marks the data directory as incompletely restored, and then
// runs the callback. It removes the marker file only if the callback succeeds.
func WhileUnfinished(fsys vfs.FS, dir string, write func() error) error {
	mark := fsys.PathJoin(dir, Unfinished)
	lock, err := fsys.Lock(mark) // locking also creates the marker file
	if err != nil {
		return fmt.Errorf("create %s: %w", mark, err)
	}
	defer lock.Close()
	if err := disk.SyncDir(fsys, dir); err != nil {
		return err
	}
	if err := write(); err != nil {
		return err
	}
	if err := fsys.Remove(mark); err != nil {
		return fmt.Errorf("remove %s: %w", mark, err)
	}
	return disk.SyncDir(fsys, dir)
}

func (t *Target) checkEmpty() error {
	names, err := t.FS.List(t.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("read %s: %w", t.Dir, err)
	}
	if err := CheckFinished(t.FS, t.Dir); err != nil {
		return err
	}
	if names = disk.WithoutForeign(names); len(names) > 0 {
		return fmt.Errorf("the data directory %s is not empty (found %s): use an empty or "+
			"new directory", t.Dir, names[0])
	}
	return nil
}

// restoreParts writes the backup's settings, shards, rows and secrets to the data directory.
func (t *Target) restoreParts(r *Reader) (sum Summary, err error) {
	db, err := wal.Open(wal.Options{FS: t.FS, Dir: t.Dir, Clock: t.Clock, Fatal: func(error) {},
		Logger: t.Logger})
	if err != nil {
		return sum, err
	}
	sum, err = walk(r, visitor{
		node: func(n *Node) error {
			for _, s := range slices.Concat(n.Settings, t.Settings) {
				if err := db.Put(s.Key, s.Value); err != nil {
					return err
				}
			}
			sum.Node = *n
			return nil
		},
		shard: func(p Part, data io.Reader) (uint64, error) {
			return t.restoreShard(db, p, data, t.Voters(sum.Node.Number))
		},
		rows:   func() (rows, digest uint64, err error) { return t.restoreRows(r) },
		secret: t.Secret,
	})
	return sum, errors.Join(err, db.Close()) // Close also records where each Raft log ends
}

// restoreShard stores a shard's snapshot and Raft term.
func (t *Target) restoreShard(
	db *wal.DB, p Part, data io.Reader, voters raft.Configuration,
) (digest uint64, err error) {
	if p.Index == 0 {
		return t.Digests(data) // the shard has applied no log entries, so it needs no snapshot
	}
	log, err := db.Log(uint32(p.Shard))
	if err != nil {
		return 0, err
	}
	if err := log.SetUint64([]byte(t.KeyTerm), max(p.Term, 1)); err != nil {
		return 0, err
	}
	store, err := t.snapshots(p)
	if err != nil {
		return 0, err
	}
	sink, err := store.Create(raft.SnapshotVersionMax, p.Index, p.Term, voters, 1, nil)
	if err != nil {
		return 0, err
	}
	in := io.TeeReader(data, sink)
	if digest, err = t.Digests(in); err == nil {
		_, err = io.Copy(io.Discard, in)
	}
	if err != nil {
		return 0, errors.Join(err, sink.Cancel())
	}
	return digest, sink.Close()
}

func (t *Target) snapshots(p Part) (*snapshot.Store, error) {
	return snapshot.Open(snapshot.Options{FS: t.FS, Dir: t.Dir, Group: uint32(p.Shard),
		Clock: t.Clock, Fatal: func(error) {}, Logger: t.Logger})
}

// readBack verifies the restored data against the backup's digests.
func (t *Target) readBack(sum Summary) error {
	for _, p := range sum.Parts {
		var rows, digest uint64
		var err error
		switch {
		case p.Kind == KindRecords:
			rows, digest, err = t.readRows()
		case p.Kind == KindShard && p.Index > 0:
			digest, err = t.readShard(p)
		default:
			continue
		}
		if err == nil && (digest != p.Digest || rows != p.Rows) {
			err = fmt.Errorf("it has the digest %016x and %d rows, the backup has %016x and %d",
				digest, rows, p.Digest, p.Rows)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", p.Name(), err)
		}
	}
	return nil
}

func (t *Target) readShard(p Part) (uint64, error) {
	store, err := t.snapshots(p)
	if err != nil {
		return 0, err
	}
	metas, err := store.List()
	if err == nil && len(metas) != 1 {
		err = errors.New("the snapshot is missing")
	}
	if err != nil {
		return 0, err
	}
	_, r, err := store.Open(metas[0].ID)
	if err != nil {
		return 0, err
	}
	digest, err := t.Digests(r)
	return digest, cmp.Or(err, r.Close())
}
