package disk

import (
	"fmt"
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Room is a measurement of a disk for background work, in bytes. The zero value stands for a disk
// whose free space is unknown, and allows everything.
type Room struct {
	Free int64
	Size int64 // of the whole disk
	Min  int64 // disk_free_min
	// Kept is the free space that background work must leave. It is above Min, so that players can
	// still write when background work has stopped.
	Kept int64
}

// Check returns a *NoRoomError unless background work may write that many more bytes.
func (r Room) Check(needed int64) error {
	isUnlimited := r.Kept == 0
	fits := needed <= 0 || r.Free-needed >= r.Kept
	if isUnlimited || fits {
		return nil
	}
	return &NoRoomError{Room: r, Needed: needed}
}

// NoRoomError means that background work was refused to keep space for players. IsFull reports
// true for it.
type NoRoomError struct {
	Room
	Needed int64
}

func (e *NoRoomError) Error() string {
	return fmt.Sprintf("not enough disk space: %s is needed, %s is free, and %s must stay free "+
		"(disk_free_min is %s)", size(e.Needed), size(e.Free), size(e.Kept), size(e.Min))
}

// Reserve keeps background work from using the last free space of a disk. It measures the disk for
// every write, and counts the writes in progress. It is safe for concurrent use. A nil *Reserve
// allows everything.
type Reserve struct {
	fs      vfs.FS
	dir     string
	min     int64
	kept    atomic.Int64
	claimed atomic.Int64 // bytes of the writes in progress
}

func newReserve(fs vfs.FS, dir string, like Room) *Reserve {
	r := &Reserve{fs: fs, dir: dir, min: like.Min}
	r.kept.Store(like.Kept)
	return r
}

// Room measures the disk.
func (r *Reserve) Room() Room {
	if r == nil {
		return Room{}
	}
	return r.measure(r.claimed.Load())
}

// measure returns the room that is left after some writes in progress. Count those first: a write
// that ends in between is then counted twice, instead of not at all.
func (r *Reserve) measure(claimed int64) Room {
	usage, err := r.fs.GetDiskUsage(r.dir)
	if err != nil {
		return Room{}
	}
	return Room{Free: max(0, int64(usage.AvailBytes)-claimed), Size: int64(usage.TotalBytes),
		Min: r.min, Kept: r.kept.Load()}
}

// write calls do, which writes b, unless that would use the reserve.
func (r *Reserve) write(b []byte, do func([]byte) (int, error)) (int, error) {
	bytes := int64(len(b))
	// Claim before measuring, or two concurrent writes could both take the last space (I5).
	others := r.claimed.Add(bytes) - bytes
	defer r.claimed.Add(-bytes)
	if err := r.measure(others).Check(bytes); err != nil {
		return 0, err
	}
	return do(b)
}

// Writer wraps a writer to a file on the disk. A write that would use the reserve writes nothing,
// and fails with a *NoRoomError.
func (r *Reserve) Writer(w io.Writer) io.Writer {
	if r == nil {
		return w
	}
	return reserveWriter{w, r}
}

type reserveWriter struct {
	to      io.Writer
	reserve *Reserve
}

func (w reserveWriter) Write(b []byte) (int, error) { return w.reserve.write(b, w.to.Write) }

// FS wraps the disk's file system, so that writes to its files behave as with Writer.
func (r *Reserve) FS(fs vfs.FS) vfs.FS {
	if r == nil {
		return fs
	}
	return reserveFS{fs, r}
}

type reserveFS struct {
	vfs.FS
	reserve *Reserve
}

// Unwrap implements vfs.FS.
func (f reserveFS) Unwrap() vfs.FS { return f.FS }

// Create implements vfs.FS.
func (f reserveFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return f.wrap(f.FS.Create(name, c))
}

// OpenReadWrite implements vfs.FS.
func (f reserveFS) OpenReadWrite(
	name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	return f.wrap(f.FS.OpenReadWrite(name, c, opts...))
}

func (f reserveFS) wrap(file vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return reserveFile{file, f.reserve}, nil
}

type reserveFile struct {
	vfs.File
	reserve *Reserve
}

// Unreserved returns a file of Reserve.FS without the limit, for overwriting what it already holds.
func Unreserved(f vfs.File) vfs.File {
	if limited, is := f.(reserveFile); is {
		return limited.File
	}
	return f
}

// Write implements vfs.File.
func (f reserveFile) Write(b []byte) (int, error) { return f.reserve.write(b, f.File.Write) }

// WriteAt implements vfs.File.
func (f reserveFile) WriteAt(b []byte, offset int64) (int, error) {
	return f.reserve.write(b, func(b []byte) (int, error) { return f.File.WriteAt(b, offset) })
}

// Two measurements of free space are taken for one disk if they differ by at most sharedSlack, or
// by sameSizeSlack for disks of equal size.
// Some slack is needed because other writes go on between the measurements.
const (
	sharedSlack   = 1 << 20
	sameSizeSlack = 64 << 20
)

// covers reports whether a directory seems to be on the measured disk. It compares the free space,
// because subvolumes and containers' mounts can share theirs and still be different devices.
func (r Room) covers(fs vfs.FS, dir string) bool {
	usage, err := fs.GetDiskUsage(dir)
	if err != nil || r.Kept == 0 {
		return false
	}
	slack := int64(sharedSlack)
	if int64(usage.TotalBytes) == r.Size {
		slack = sameSizeSlack
	}
	difference := int64(usage.AvailBytes) - r.Free
	return max(difference, -difference) <= slack
}

// For returns r if a directory seems to be on r's disk, or else nil.
func (r *Reserve) For(fs vfs.FS, dir string) *Reserve {
	if !r.Room().covers(fs, dir) {
		return nil
	}
	return r
}

// ReserveFor is like Reserve.For, for a disk that another process has just measured.
func (r Room) ReserveFor(fs vfs.FS, dir string) *Reserve {
	if !r.covers(fs, dir) {
		return nil
	}
	return newReserve(fs, dir, r)
}
