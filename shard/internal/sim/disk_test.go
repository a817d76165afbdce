package sim

import (
	"errors"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

var errDisk = errors.New("the simulated disk failed")

// simDisk is a node's in-memory file system. A crash loses unsynced data. Tests can make syncs fail or hang, and can
// make writes fail with ENOSPC (see space_test.go).
type simDisk struct {
	mem   *vfs.MemFS
	links links

	syncs atomic.Int64
	limit atomic.Pointer[diskLimit] // nil unless the disk is small
	size  atomic.Int64              // if not 0, writes fail once the files take this much

	mu   sync.Mutex
	fail bool
	full bool
	met  int           // number of operations that failed with ENOSPC
	hang chan struct{} // if not nil, syncs block until it is closed
	slow time.Duration // latency of each sync
	// left is the number of syncs until a simulated power loss, or 0 if none is scheduled.
	left  int
	cut   func()
	still *pausedProcess // the process's pause state; nil before the first start
}

func newDisk() *simDisk { return &simDisk{mem: vfs.NewCrashableMem()} }

// crash returns the disk as it is after a power loss, with all synced data and a random part of the unsynced data. If
// any unsynced data survives, all directory changes survive too. This models a journaling file system, which keeps
// directory changes in order, as Pebble requires.
func (d *simDisk) crash(r *rand.Rand) *simDisk {
	share := 0
	if r.IntN(2) == 0 {
		share = r.IntN(101)
		d.syncDirs("/")
	}
	d.mu.Lock()
	full := d.full
	d.mu.Unlock()
	d.links.mu.Lock()
	defer d.links.mu.Unlock()
	after := &simDisk{full: full, links: links{original: maps.Clone(d.links.original)},
		mem: d.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: share, RNG: r})}
	after.limit.Store(d.limit.Load())
	after.size.Store(d.size.Load())
	return after
}

// syncDirs makes the entries of a directory and of all below it durable.
func (d *simDisk) syncDirs(dir string) {
	f, err := d.mem.OpenDir(dir)
	if err != nil {
		return // the directory was removed concurrently
	}
	_ = f.Sync()
	_ = f.Close()
	names, _ := d.mem.List(dir)
	for _, name := range names {
		path := d.mem.PathJoin(dir, name)
		if info, err := d.mem.Stat(path); err == nil && info.IsDir() {
			d.syncDirs(path)
		}
	}
}

// fs returns the file system through which a node sees the disk.
func (d *simDisk) fs() vfs.FS { return faultyFS{FS: d.mem, d: d} }

func (d *simDisk) setFail() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fail = true
}

func (d *simDisk) failing() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.fail
}

// cutAt schedules the power loss callback to run just before the nth sync from now. An n of 0 cancels it.
func (d *simDisk) cutAt(n int, cut func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left, d.cut = n, cut
}

func (d *simDisk) setSlow(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slow = by
}

func (d *simDisk) setHang() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hang == nil {
		d.hang = make(chan struct{})
	}
}

// setStill makes the disk's syncs block while the given process is paused.
func (d *simDisk) setStill(s *pausedProcess) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.still = s
}

// release lets hanging syncs go on.
func (d *simDisk) release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hang != nil {
		close(d.hang)
		d.hang = nil
	}
}

// arrive counts a sync and returns the faults to apply to it.
func (d *simDisk) arrive() (slow time.Duration, hang chan struct{}, still *pausedProcess, cut func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.left > 0 {
		if d.left--; d.left == 0 {
			cut = d.cut
		}
	}
	return d.slow, d.hang, d.still, cut
}

// gate applies the configured faults to a sync.
func (d *simDisk) gate() error {
	d.syncs.Add(1)
	slow, hang, still, cut := d.arrive()
	if cut != nil {
		cut()
	}
	time.Sleep(slow)
	if hang != nil {
		<-hang
	}
	still.wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.fail {
		return errDisk
	}
	return nil
}

type faultyFS struct {
	vfs.FS
	d *simDisk
}

func (f faultyFS) wrap(file vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return faultyFile{File: file, d: f.d}, nil
}

// open opens a file for writing, unless the disk is full.
func (f faultyFS) open(open func() (vfs.File, error)) (vfs.File, error) {
	if err := f.d.noSpace(); err != nil {
		return nil, err
	}
	return f.wrap(open())
}

func (f faultyFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return f.open(func() (vfs.File, error) { return f.FS.Create(name, c) })
}

func (f faultyFS) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return f.wrap(f.FS.ReuseForWrite(from, to, c))
}

func (f faultyFS) OpenDir(name string) (vfs.File, error) { return f.wrap(f.FS.OpenDir(name)) }

func (f faultyFS) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return f.wrap(f.FS.OpenReadWrite(name, c, o...))
}

type faultyFile struct {
	vfs.File
	d *simDisk
}

func (f faultyFile) Sync() error {
	if err := f.d.gate(); err != nil {
		return err
	}
	return f.File.Sync()
}

func (f faultyFile) SyncData() error {
	if err := f.d.gate(); err != nil {
		return err
	}
	return f.File.SyncData()
}

func (f faultyFile) SyncTo(n int64) (bool, error) {
	if err := f.d.gate(); err != nil {
		return false, err
	}
	return f.File.SyncTo(n)
}
