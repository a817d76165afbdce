package segmentfile

import (
	"errors"
	"runtime"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
)

// file implements segment.File.
type file struct {
	store *Store
	info  segment.Info
	path  string
	entry *entry
}

func (f *file) Info() segment.Info { return f.info }

func (f *file) ReadAt(b []byte, offset int64) (int, error) {
	defer runtime.KeepAlive(f)
	s := f.store
	s.mu.RLock()
	if handle := f.entry.handle; handle != nil {
		defer s.mu.RUnlock()
		return handle.ReadAt(b, offset)
	}
	s.mu.RUnlock()
	handle, err := f.open()
	if err != nil {
		return 0, err
	}
	defer f.keepOrClose(handle)
	return handle.ReadAt(b, offset)
}

func (f *file) keepOrClose(handle vfs.File) {
	s := f.store
	s.mu.Lock()
	defer s.mu.Unlock()
	mayKeepMore := !s.closed && s.handles != handlesMax
	isOpenAlready := f.entry.handle != nil // by a concurrent read
	if !mayKeepMore || isOpenAlready {
		_ = handle.Close() // it was only read
		return
	}
	f.entry.handle = handle
	s.handles++
}

// Opening a file is retried for openWait while the process has too many open files.
const (
	openWait  = 30 * time.Second
	openPause = 10 * time.Millisecond
)

func isOutOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// open opens the file for reading. A command needs the data, so a surge of connections must not
// make it fail.
func (f *file) open() (vfs.File, error) {
	o := &f.store.options
	handle, err := o.FS.Open(f.path)
	for waited := time.Duration(0); isOutOfFiles(err) && waited < openWait; waited += openPause {
		clock.Wait(o.Clock, openPause, nil)
		handle, err = o.FS.Open(f.path)
	}
	return handle, err
}

// sync verifies the file and makes it durable. It refuses a damaged one, whose records the log or
// an older snapshot may still have. That includes a file whose sync has failed, since a second sync
// can succeed without the data.
func (f *file) sync() error {
	if err := f.damage(); err != nil {
		return err
	}
	if err := f.verify(func() bool { return true }); err != nil {
		return f.Fail(err)
	}
	fs := f.store.options.FS
	handle, err := fs.OpenReadWrite(f.path, vfs.WriteCategoryUnspecified) // as Windows requires
	if err != nil {
		return err
	}
	defer handle.Close()
	if err := handle.Sync(); err != nil {
		return f.Fail(err)
	}
	return nil
}
