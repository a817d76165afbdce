// Package linefile appends lines to a file that rotates: when it is full it gets a number, events.1
// say, those before it get the next higher ones, and the oldest is deleted.
//
// A file has whole lines only: what a crash or a failed write has left of one is cut off before
// more is appended. The file is opened for each write, so somebody else may take it away at any
// time. A File belongs to one goroutine, and its path to one process. The files have at most
// Keep+1 times Bytes together, if no write is larger than that.
package linefile

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// mode lets the group read, in which a shipper of logs may be.
const mode = 0o640

// File says where lines go.
type File struct {
	Path  string
	Bytes int64 // that one file has at the most
	Keep  int   // how many full ones are kept, at least 1
}

// Append appends whole lines, and returns once they are on the disk. Without any it finds out
// whether it could.
func (f *File) Append(lines []byte) error {
	file, size, err := f.open()
	if err == nil && size > 0 && size+int64(len(lines)) > f.Bytes {
		if err = errors.Join(file.Close(), f.rotate()); err == nil {
			file, size, err = f.open()
		}
	}
	if err != nil {
		return err
	}
	if _, err = file.WriteAt(lines, size); err == nil {
		err = file.Sync()
	}
	if err == nil && size == 0 {
		err = disk.SyncDir(vfs.Default, filepath.Dir(f.Path))
	}
	return errors.Join(err, file.Close())
}

// open opens the newest file, which then ends with a whole line, and returns its size.
func (f *File) open() (file *os.File, size int64, err error) {
	if file, err = os.OpenFile(f.Path, os.O_RDWR|os.O_CREATE, mode); err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is no regular file, and cannot rotate", f.Path)
	}
	if err == nil {
		size, err = wholeLines(file, info.Size())
	}
	if err == nil && size < info.Size() {
		err = file.Truncate(size)
	}
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, size, nil
}

// wholeLines returns where the last whole line of a file ends.
func wholeLines(file *os.File, size int64) (int64, error) {
	var room [4096]byte
	for size > 0 {
		b := room[:min(size, int64(len(room)))]
		size -= int64(len(b))
		if _, err := file.ReadAt(b, size); err != nil {
			return 0, err
		}
		if i := bytes.LastIndexByte(b, '\n'); i >= 0 {
			return size + int64(i) + 1, nil
		}
	}
	return 0, nil
}

// rotate gives each file the next number. It stops at the first that is free, so one that has
// failed half way and is done again deletes nothing more.
func (f *File) rotate() error {
	name := func(n int) string {
		if n == 0 {
			return f.Path
		}
		return fmt.Sprintf("%s.%d", f.Path, n)
	}
	free := 1
	for ; free < f.Keep; free++ {
		if _, err := os.Lstat(name(free)); errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	for n := free; n > 0; n-- {
		if err := os.Rename(name(n-1), name(n)); err != nil {
			return err
		}
	}
	return nil
}
