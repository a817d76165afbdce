package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ErrReadOnly is returned for any change to a ReadOnly file system.
var ErrReadOnly = errors.New("the file system is read-only")

// ReadOnly returns a read-only view of a file system. Lock succeeds without locking, because taking
// a lock would create the lock file. Use LockHolder to check that no node is running.
func ReadOnly(fsys vfs.FS) vfs.FS { return readOnly{fsys} }

type readOnly struct{ vfs.FS }

func refuse(what, name string) error {
	return &fs.PathError{Op: what, Path: name, Err: ErrReadOnly}
}

// Lock implements vfs.FS.
func (readOnly) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// Unwrap implements vfs.FS.
func (r readOnly) Unwrap() vfs.FS { return r.FS }

// Create implements vfs.FS.
func (readOnly) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, refuse("create", name)
}

// OpenReadWrite implements vfs.FS.
func (readOnly) OpenReadWrite(
	name string, _ vfs.DiskWriteCategory, _ ...vfs.OpenOption,
) (vfs.File, error) {
	return nil, refuse("open to write", name)
}

// ReuseForWrite implements vfs.FS.
func (readOnly) ReuseForWrite(oldname, _ string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, refuse("reuse", oldname)
}

// Link implements vfs.FS.
func (readOnly) Link(oldname, _ string) error { return refuse("link", oldname) }

// Remove implements vfs.FS.
func (readOnly) Remove(name string) error { return refuse("remove", name) }

// RemoveAll implements vfs.FS.
func (readOnly) RemoveAll(name string) error { return refuse("remove", name) }

// Rename implements vfs.FS.
func (readOnly) Rename(oldname, _ string) error { return refuse("rename", oldname) }

// MkdirAll implements vfs.FS.
func (readOnly) MkdirAll(dir string, _ os.FileMode) error { return refuse("make directory", dir) }
