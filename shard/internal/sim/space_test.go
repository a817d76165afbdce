package sim

import (
	"math/rand/v2"
	"slices"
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

// shrinkDisk leaves so little room for a while that the node's own writes use it up. Deleting files frees space.
func shrinkDisk(w *world, n *node, _ int, r *rand.Rand) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	room := r.Int64N(64 << 10)
	if r.IntN(2) == 0 {
		room += diskFreeMin
	}
	n.disk.size.Store(n.disk.usedBytes() + room)
	w.later(between(r, 2*time.Second, 2*deadAfter), func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.disk.size.Store(0)
	})
	return true
}

func (d *simDisk) setFull(full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = full
}

// diskLimit gives a disk a finite size that no write may come close to.
type diskLimit struct {
	bytes    int64
	breached func(free int64) // called when a write leaves less than smallFreeMin
}

// leaveFree resizes a node's disk so that it has the given free space. The first call must precede the start.
func (w *world) leaveFree(n *node, free int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w.log.Info("resize a disk", "node", n.index, "free", free)
	n.disk.limit.Store(&diskLimit{n.disk.usedBytes() + free, func(free int64) {
		w.failIf(true, "background work took the disk of node %d below its minimum: %d bytes are free", n.index, free)
	}})
}

// filesBelow returns the sorted paths of the files in a directory and below it.
func (d *simDisk) filesBelow(dir string) (paths []string) {
	names, _ := d.mem.List(dir)
	slices.Sort(names)
	for _, name := range names {
		path := d.mem.PathJoin(dir, name)
		if info, err := d.mem.Stat(path); err == nil && info.IsDir() {
			paths = append(paths, d.filesBelow(path)...)
		} else {
			paths = append(paths, path)
		}
	}
	return paths
}

// bytesBelow returns the size of the files in a directory and below it.
func (d *simDisk) bytesBelow(dir string) (bytes int64) {
	for _, path := range d.filesBelow(dir) {
		if info, err := d.mem.Stat(path); err == nil { // it may have been removed meanwhile
			bytes += info.Size()
		}
	}
	return bytes
}

// checkMinimum is called after each write.
func (d *simDisk) checkMinimum() {
	if limit := d.limit.Load(); limit != nil {
		if free := limit.bytes - d.usedBytes(); free < smallFreeMin {
			limit.breached(free)
		}
	}
}

// noSpace returns ENOSPC while the disk is full.
func (d *simDisk) noSpace() error {
	size := d.size.Load()
	isUsedUp := size != 0 && d.usedBytes() >= size
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full || isUsedUp {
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
	size := d.size.Load()
	if limit := d.limit.Load(); limit != nil {
		size = limit.bytes
	}
	if size != 0 {
		return vfs.DiskUsage{TotalBytes: uint64(size), AvailBytes: uint64(max(0, size-d.usedBytes()))}
	}
	return vfs.DiskUsage{TotalBytes: diskBytes, AvailBytes: diskBytes}
}

// watch starts monitoring the disk's free space for one server process.
func (d *simDisk) watch(dir string, c clock.Clock, g *gate.Gate) (*disk.Space, error) {
	freeMin := int64(diskFreeMin)
	if d.limit.Load() != nil {
		freeMin = smallFreeMin
	}
	return disk.OpenSpace(disk.SpaceOptions{FS: spaceFS{d.mem, d}, Dir: dir, Clock: c, Gate: g,
		FreeMin: freeMin, BallastBytes: ballastBytes})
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
		defer f.d.checkMinimum()
		return f.File.Write(p)
	}
	n := 0
	if f.d.lastBytes() {
		n, _ = f.File.Write(p[:len(p)/2])
	}
	return n, err
}

func (f faultyFile) WriteAt(p []byte, offset int64) (int, error) {
	defer f.d.checkMinimum()
	return f.File.WriteAt(p, offset)
}

// lastBytes reports whether a write to the full disk should partly succeed. Every second one does.
func (d *simDisk) lastBytes() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.met%2 == 0
}
