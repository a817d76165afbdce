package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Owned wraps the OS file system for working in another user's data directory. New files get their
// parent directory's owner and group, regardless of umask, so that the service can open files that
// root created. A file is created under a temporary name and renamed after its owner is set, so a
// crash cannot leave a data file that the service is not allowed to open.
func Owned(fs vfs.FS, dir string) vfs.FS { return owned{fs, filepath.Clean(dir)} }

type owned struct {
	vfs.FS
	dir string
}

// Unwrap implements vfs.FS.
func (o owned) Unwrap() vfs.FS { return o.FS }

// tmpSuffix marks a new file whose owner has not been set yet.
const tmpSuffix = ".tmp"

// Create implements vfs.FS.
func (o owned) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	to, other := ownershipOf(filepath.Dir(name))
	if !other {
		return o.FS.Create(name, c)
	}
	return o.create(name, c, to, o.Rename)
}

// create creates a temporary file and sets its owner. The callback then moves the file to its final
// name.
func (o owned) create(
	name string, c vfs.DiskWriteCategory, to ownership, publish func(from, to string) error,
) (vfs.File, error) {
	f, err := o.FS.Create(name+tmpSuffix, c)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if mine, ok := f.(ownable); ok && err == nil {
		err = to.apply(mine, info, to.filePerm())
	}
	if err == nil {
		err = publish(name+tmpSuffix, name)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close(), o.Remove(name+tmpSuffix))
	}
	return f, nil
}

// OpenReadWrite implements vfs.FS.
func (o owned) OpenReadWrite(
	name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	if err := o.ensure(name); err != nil {
		return nil, err
	}
	return o.FS.OpenReadWrite(name, c, opts...)
}

// Lock implements vfs.FS.
func (o owned) Lock(name string) (io.Closer, error) {
	if err := o.ensure(name); err != nil {
		return nil, err
	}
	return o.FS.Lock(name)
}

// ensure creates an empty file if none exists. It never replaces a file that another process
// creates concurrently, because that process may have locked it.
func (o owned) ensure(name string) error {
	to, other := ownershipOf(filepath.Dir(name))
	if _, err := o.Stat(name); !other || !errors.Is(err, fs.ErrNotExist) {
		return nil // if Stat failed, the caller's own operation will report the error
	}
	f, err := o.create(name, vfs.WriteCategoryUnspecified, to, func(from, to string) error {
		if err := o.Link(from, to); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		return o.Remove(from)
	})
	if err != nil {
		return err
	}
	return f.Close()
}

// MkdirAll implements vfs.FS.
func (o owned) MkdirAll(dir string, perm os.FileMode) error {
	dir = filepath.Clean(dir)
	if _, err := o.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return o.FS.MkdirAll(dir, perm) // nothing to create; let MkdirAll report any error
	}
	if err := o.MkdirAll(filepath.Dir(dir), perm); err != nil {
		return err
	}
	to, other := ownershipOf(filepath.Dir(dir))
	if !other {
		return o.FS.MkdirAll(dir, perm)
	}
	if err := o.FS.MkdirAll(dir+tmpSuffix, perm); err != nil {
		return err
	}
	err := to.applyToDir(dir+tmpSuffix, o.inside(dir))
	if err == nil {
		err = o.Rename(dir+tmpSuffix, dir)
	}
	if err == nil {
		return nil
	}
	err = errors.Join(err, o.Remove(dir+tmpSuffix))
	if _, missing := o.Stat(dir); missing == nil {
		return nil // another process created the directory concurrently
	}
	return err
}

// inside reports whether dir is strictly inside the data directory. Only such directories inherit
// their parent's permissions. Otherwise a data directory created in /tmp would become readable by
// all users.
func (o owned) inside(dir string) bool {
	rel, err := filepath.Rel(o.dir, dir)
	return err == nil && rel != "." && filepath.IsLocal(rel)
}
