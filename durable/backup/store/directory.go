package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// partial ends the name of a file in a directory while it is being written.
const partial = ".partial"

// directory implements files on a file system.
type directory struct {
	path    string
	reserve *disk.Reserve // of the node's data disk; may be nil
	// expectedBytes is the size of the last backup, or what it had reached when it ran out of room.
	expectedBytes int64
}

// LeaveRoom makes backups leave a disk's reserve alone, if the store is on that disk. Call it
// before the store is used.
func (s *Store) LeaveRoom(r *disk.Reserve) {
	if d, is := s.files.(*directory); is {
		d.reserve = r
	}
}

func (d *directory) locate(name string) string { return filepath.Join(d.path, name) }

func (d *directory) list(_ context.Context, each func(string, int64)) error {
	entries, err := os.ReadDir(d.path)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && !e.IsDir() {
			each(e.Name(), info.Size())
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil // put creates the directory
	}
	return err
}

func (d *directory) put(_ context.Context, name string, r io.Reader) error {
	if err := disk.MakeDir(vfs.Default, d.path); err != nil {
		return err
	}
	f, err := os.OpenFile(d.locate(name+partial), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	// Sync before the rename, or a power loss could leave a partial file under the final name.
	if err = d.copy(f, name, r); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), d.locate(name)); err != nil {
		return err
	}
	return disk.SyncDir(vfs.Default, d.path)
}

// copy writes a file's content. It does not begin a backup that is unlikely to fit, or each retry
// would fill the disk again.
func (d *directory) copy(to io.Writer, name string, from io.Reader) error {
	if !strings.HasSuffix(name, Extension) { // a marker
		_, err := io.Copy(to, from)
		return err
	}
	reserve := d.reserve.For(vfs.Default, d.path)
	if err := reserve.Room().Check(d.expectedBytes); err != nil {
		return err
	}
	written, err := io.Copy(reserve.Writer(to), from)
	if refusal, is := errors.AsType[*disk.NoRoomError](err); is {
		d.expectedBytes = written + refusal.Needed + written/10 // free space is never quite steady
	}
	if err == nil {
		d.expectedBytes = written
	}
	return err
}

func (d *directory) get(_ context.Context, name string) (io.ReadCloser, error) {
	return os.Open(d.locate(name))
}

func (d *directory) abort(ctx context.Context, name string) error {
	return d.remove(ctx, name+partial)
}

func (d *directory) remove(_ context.Context, name string) error {
	if err := os.Remove(d.locate(name)); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return disk.SyncDir(vfs.Default, d.path)
}
