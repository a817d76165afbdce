package disk

import (
	"fmt"
	"os"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Guard wraps Pebble's file system and stops all disk writes after the first failure.
//
// When a write or other change fails, Guard records the error in the Latch. Later changes go to
// memory and appear to succeed, so callers must check the Latch after every commit. Leaving the
// disk unchanged also keeps Pebble from deleting files that recovery needs.
//
// Guard hides the error so that Pebble can still be closed. On an error, Pebble would panic while
// holding its locks (in a WAL rotation) or retry forever (in a flush).
//
// A change that fails because the disk is full is retried for as long as the Space allows. Syncs
// are never retried, and nothing waits for space while Pebble is opening.
type Guard struct {
	vfs.FS
	latch  *Latch
	space  *Space
	before func(name string) error
	pace   atomic.Pointer[pace] // throttles background writes; nil if throttling is off

	noReuse atomic.Bool // set during EraseWALs

	void *vfs.MemFS // receives all writes after a disk failure
}

// NewGuard wraps fs in a Guard. If space is nil, a full disk is treated like any other failure. The
// optional callback runs before a file is removed or reused.
func NewGuard(
	fs vfs.FS, latch *Latch, space *Space, before func(name string) error,
) *Guard {
	if before == nil {
		before = func(string) error { return nil }
	}
	return &Guard{FS: fs, latch: latch, space: space, before: before, void: vfs.NewMem()}
}

// do runs a disk operation (the first callback), and retries it while the disk is full. After any
// disk failure, it runs the in-memory substitute (the second callback) instead.
func (g *Guard) do(what, name string, real, void func() error) error {
	return g.once(what, name, func() error {
		err := real()
		// Check the latch after retry, which can wait: another write may have failed meanwhile
		// (I2).
		for err != nil && g.space.retry(err, g.latch.Armed()) && g.latch.Err() == nil {
			err = real()
		}
		return g.space.explain(err)
	}, void)
}

// once runs a disk operation without retries, and records an error as a disk failure. After any
// disk failure, it runs the in-memory substitute, void, instead.
func (g *Guard) once(what, name string, real, void func() error) error {
	if g.latch.Err() == nil {
		err := real()
		if err == nil {
			return nil
		}
		_ = g.latch.Fail(fmt.Errorf("%s %s: %w", what, name, err))
	}
	return void()
}

// file opens a file on disk, and retries while the disk is full. After any disk failure, it opens
// the file in memory instead.
func (g *Guard) file(
	what, name string, open func(vfs.FS) (vfs.File, error),
) (f vfs.File, err error) {
	err = g.do(what, name, func() error {
		if f, err = open(g.FS); err == nil {
			f = &guardFile{File: f, fs: g, name: name}
		}
		return err
	}, func() error {
		if err := g.void.MkdirAll(g.PathDir(name), 0o755); err != nil {
			return err
		}
		f, err = open(g.void)
		return err
	})
	return f, err
}

func nothing() error { return nil }

// Unwrap implements vfs.FS.
func (g *Guard) Unwrap() vfs.FS { return g.FS }

// Create implements vfs.FS.
func (g *Guard) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := g.file("create", name,
		func(fs vfs.FS) (vfs.File, error) { return fs.Create(name, c) })
	if on, is := f.(*guardFile); is && background(c) {
		return &pacedFile{guardFile: on}, err
	}
	return f, err
}

// OpenReadWrite implements vfs.FS.
func (g *Guard) OpenReadWrite(
	name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	return g.file("open", name, func(fs vfs.FS) (vfs.File, error) {
		return fs.OpenReadWrite(name, c, opts...)
	})
}

// OpenDir implements vfs.FS.
func (g *Guard) OpenDir(name string) (vfs.File, error) {
	f, err := g.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return &guardFile{File: f, fs: g, name: name}, nil
}

// ReuseForWrite implements vfs.FS.
func (g *Guard) ReuseForWrite(
	oldname, newname string, c vfs.DiskWriteCategory,
) (vfs.File, error) {
	return g.file("reuse", oldname, func(fs vfs.FS) (vfs.File, error) {
		if fs == vfs.FS(g.void) {
			return fs.Create(newname, c)
		}
		if err := g.before(oldname); err != nil {
			return nil, err
		}
		if g.noReuse.Load() {
			return replaceWAL(fs, oldname, newname, c)
		}
		return fs.ReuseForWrite(oldname, newname, c)
	})
}

// Open implements vfs.FS. After a disk failure it looks in memory first, because new files are
// created there.
func (g *Guard) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	if g.latch.Err() != nil {
		if f, err := g.void.Open(name, opts...); err == nil {
			return f, nil
		}
	}
	return g.FS.Open(name, opts...)
}

// Remove implements vfs.FS. A failed removal is harmless, so it does not count as a disk failure.
func (g *Guard) Remove(name string) error {
	if g.latch.Err() != nil {
		return nil
	}
	if err := g.before(name); err != nil {
		return err
	}
	return g.FS.Remove(name)
}

// RemoveAll implements vfs.FS.
func (g *Guard) RemoveAll(name string) error {
	if g.latch.Err() != nil {
		return nil
	}
	return g.FS.RemoveAll(name)
}

// Rename implements vfs.FS.
func (g *Guard) Rename(oldname, newname string) error {
	return g.do("rename", oldname, func() error { return g.FS.Rename(oldname, newname) },
		func() error {
			_ = g.void.Rename(oldname, newname) // the file may exist only on the real disk
			return nil
		})
}

// Link implements vfs.FS.
func (g *Guard) Link(oldname, newname string) error {
	return g.do("link", oldname, func() error { return g.FS.Link(oldname, newname) }, nothing)
}

// MkdirAll implements vfs.FS.
func (g *Guard) MkdirAll(dir string, perm os.FileMode) error {
	return g.do("make directory", dir,
		func() error { return g.FS.MkdirAll(dir, perm) }, nothing)
}
