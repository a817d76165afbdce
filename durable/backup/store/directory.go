package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// partial ends the name of a file in a directory while it is being written.
const partial = ".partial"

// directory implements files on a file system.
type directory string

func (d directory) locate(name string) string { return filepath.Join(string(d), name) }

func (d directory) list(_ context.Context, each func(string, int64)) error {
	entries, err := os.ReadDir(string(d))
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

func (d directory) put(_ context.Context, name string, r io.Reader) error {
	if err := disk.MakeDir(vfs.Default, string(d)); err != nil {
		return err
	}
	f, err := os.OpenFile(d.locate(name+partial), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	if _, err = io.Copy(f, r); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), d.locate(name)); err != nil {
		return err
	}
	return disk.SyncDir(vfs.Default, string(d))
}

func (d directory) get(_ context.Context, name string) (io.ReadCloser, error) {
	return os.Open(d.locate(name))
}

func (d directory) abort(ctx context.Context, name string) error {
	return d.remove(ctx, name+partial)
}

func (d directory) remove(_ context.Context, name string) error {
	if err := os.Remove(d.locate(name)); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return disk.SyncDir(vfs.Default, string(d))
}
