package sim

import (
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
)

// The size of a simulated disk, its minimum free space, and the size of its reserve file.
const (
	diskBytes    = 1 << 30
	diskFreeMin  = 1 << 20
	ballastBytes = 64 << 10
)

// fill keeps a node's disk full for d, across restarts. Deleting the reserve (ballast) file frees no space.
func (w *world) fill(n *node, d time.Duration) {
	set := func(full bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.disk.setFull(full)
		if n.now != nil {
			w.count("writes that waited for space", n.now.space.Stats().Waiting)
		}
	}
	set(true)
	w.later(d, func() { set(false) })
}

func (d *simDisk) setFull(full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = full
}

// noSpace returns ENOSPC while the disk is full.
func (d *simDisk) noSpace() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		d.met++
		return syscall.ENOSPC
	}
	return nil
}

// usage is the file system's report of its space.
func (d *simDisk) usage() vfs.DiskUsage {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return vfs.DiskUsage{TotalBytes: diskBytes, UsedBytes: diskBytes}
	}
	return vfs.DiskUsage{TotalBytes: diskBytes, AvailBytes: diskBytes}
}

// watch starts monitoring the disk's free space for one server process.
func (d *simDisk) watch(dir string, c clock.Clock, g *gate.Gate) (*disk.Space, error) {
	return disk.OpenSpace(disk.SpaceOptions{FS: spaceFS{d.mem, d}, Dir: dir, Clock: c, Gate: g,
		FreeMin: diskFreeMin, BallastBytes: ballastBytes})
}

// spaceFS is the file system given to disk.Space. Its syncs never hang, because Space holds a mutex while it creates
// its reserve file, and waiting for a mutex blocks simulated time.
type spaceFS struct {
	vfs.FS
	d *simDisk
}

func (f spaceFS) GetDiskUsage(string) (vfs.DiskUsage, error) { return f.d.usage(), nil }

func (f spaceFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := f.d.noSpace(); err != nil {
		return nil, err
	}
	return f.FS.Create(name, c)
}

// Write fails on a full disk, sometimes after writing half of the data.
func (f faultyFile) Write(p []byte) (int, error) {
	err := f.d.noSpace()
	if err == nil {
		return f.File.Write(p)
	}
	n := 0
	if f.d.lastBytes() {
		n, _ = f.File.Write(p[:len(p)/2])
	}
	return n, err
}

// lastBytes reports whether a write to the full disk should partly succeed. Every second one does.
func (d *simDisk) lastBytes() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.met%2 == 0
}
