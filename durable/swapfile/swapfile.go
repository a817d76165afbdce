// Package swapfile implements swap.Disk with temporary files, which are deleted at each start.
//
//	I1  A file exists as long as any swap.Piece stored in it is referenced.
//
// If a write fails, the data stays in memory. A failed read is fatal, like a memory failure.
package swapfile

import (
	"errors"
	"fmt"
	"log/slog"
	"math/bits"
	"runtime"
	"slices"
	"sync"
	"weak"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/swap"
)

// Dir returns the subdirectory of a data directory that holds swap files.
func Dir(fs vfs.FS, dataDir string) string { return fs.PathJoin(dataDir, "swap") }

// fileBytes is how large a file gets before the next one begins.
// Larger files need fewer descriptors, but one live value keeps a whole file on disk.
const fileBytes = 64 << 20

// extentBytesMin is the minimum file space that is reserved for one value.
const extentBytesMin = 512

// Disk implements swap.Disk with temporary files. A file is divided into equal extents, whose size
// is a power of two. Free extents are reused, so a few long-lived values cannot pin much space.
type Disk struct {
	fs     vfs.FS
	dir    string
	prefix string // of the files' names
	fatal  func(error)
	log    *slog.Logger

	mu     sync.Mutex
	files  []*file // oldest first
	number int     // files created so far
	failed bool    // the last Put failed
}

// file is one swap file. Disk.mu guards its counters.
type file struct {
	vfs.File
	disk        *Disk
	path        string
	extentBytes int64
	free        []int64 // offsets of unused extents
	// unerased has the size of the old value in each unused extent, until EraseFreed overwrites it.
	unerased map[int64]int
	bytes    int64
	pieces   int // number of values in this file that are still referenced
}

// Open creates an empty swap directory in dataDir, deleting any old one. The callback is called if
// swapped data later cannot be read.
func Open(fs vfs.FS, dataDir string, fatal func(error), log *slog.Logger) (*Disk, error) {
	d := &Disk{fs: fs, dir: Dir(fs, dataDir), fatal: fatal, log: log}
	if err := fs.RemoveAll(d.dir); err != nil {
		return nil, fmt.Errorf("delete old swap files: %w", err)
	}
	return d, disk.MakeDir(fs, d.dir)
}

// Separate returns a Disk with files of its own in the same directory. Short-lived values belong
// there, because a single long-lived value keeps a whole file from being deleted.
func (d *Disk) Separate(prefix string) *Disk {
	return &Disk{fs: d.fs, dir: d.dir, prefix: prefix, fatal: d.fatal, log: d.log}
}

// Put implements swap.Disk.
func (d *Disk) Put(b []byte) swap.Piece {
	d.mu.Lock()
	defer d.mu.Unlock()
	p, err := d.put(b)
	if err != nil && !d.failed {
		d.log.Warn("failed to write to the swap file; the data stays in memory", "error", err)
	}
	d.failed = err != nil
	if err != nil {
		return nil
	}
	return p
}

func (d *Disk) put(b []byte) (*piece, error) {
	nextPowerOfTwo := int64(1) << bits.Len(uint(max(1, len(b))-1))
	f, err := d.fileFor(max(extentBytesMin, nextPowerOfTwo))
	if err != nil {
		return nil, err
	}
	p := &piece{extent: extent{f, f.bytes}, size: len(b), sum: xxhash.Sum64(b)}
	last := len(f.free) - 1
	if last >= 0 {
		p.at = f.free[last]
	}
	// Overwrite all of the extent's old value, because EraseFreed will no longer see it.
	if rest := f.unerased[p.at] - len(b); rest > 0 {
		b = slices.Concat(b, make([]byte, rest))
	}
	if _, err := f.WriteAt(b, p.at); err != nil {
		return nil, err
	}
	delete(f.unerased, p.at)
	if last >= 0 {
		f.free = f.free[:last]
	} else {
		f.bytes += f.extentBytes
	}
	f.pieces++
	// Use a weak pointer, because the file refers back to p through Disk.fatal and the node's
	// state. With a strong pointer, a stopped node would never be garbage collected.
	owner := weak.Make(f)
	size := p.size
	runtime.AddCleanup(p, func(at int64) {
		if f := owner.Value(); f != nil {
			extent{f, at}.release(size)
		}
	}, p.at)
	return p, nil
}

// fileFor returns the oldest file with room for an extent of the given size, or creates one.
func (d *Disk) fileFor(extentBytes int64) (*file, error) {
	for _, f := range d.files {
		hasRoom := len(f.free) > 0 || f.bytes < fileBytes
		if f.extentBytes == extentBytes && hasRoom {
			return f, nil
		}
	}
	path := d.fs.PathJoin(d.dir, fmt.Sprintf("%s%06d", d.prefix, d.number))
	made, err := d.fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	f := &file{File: made, disk: d, path: path, extentBytes: extentBytes,
		unerased: map[int64]int{}}
	d.files = append(d.files, f)
	d.number++
	return f, nil
}

// extent is the space for one value in a file.
type extent struct {
	file *file
	at   int64
}

// release frees an extent for reuse, after the swap.Piece stored in it was garbage collected. If
// the file is now empty, release deletes the file.
func (e extent) release(size int) {
	// Deleting a file takes milliseconds, and Put waits for the lock under a shard's lock.
	if isEmpty := e.markFree(size); isEmpty {
		e.file.disk.remove(e.file)
	}
}

// markFree frees an extent. If its file is now empty, the Disk stops using the file.
func (e extent) markFree(size int) (isEmpty bool) {
	f := e.file
	d := f.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	f.free = append(f.free, e.at)
	f.unerased[e.at] = size
	f.pieces--
	if f.pieces > 0 {
		return false
	}
	d.files = slices.DeleteFunc(d.files, func(other *file) bool { return other == f })
	return true
}

func (d *Disk) remove(f *file) {
	err := f.Close()
	if err == nil {
		err = d.fs.Remove(f.path)
	}
	if err != nil {
		d.log.Warn("failed to delete a swap file; the next start will delete it", "error", err)
	}
}

// piece implements swap.Piece. It holds the location of one value in a swap file.
type piece struct {
	extent
	size int
	sum  uint64
}

// Bytes implements swap.Piece. If the read fails and the node has not stopped yet, the result is
// all zeros.
func (p *piece) Bytes() []byte {
	b := make([]byte, p.size)
	_, err := p.file.ReadAt(b, p.at)
	if err == nil && xxhash.Sum64(b) != p.sum {
		err = errors.New("checksum mismatch")
	}
	if err != nil {
		p.file.disk.fatal(fmt.Errorf("read the swap file %s: %w", p.file.path, err))
		clear(b)
	}
	runtime.KeepAlive(p)
	return b
}
