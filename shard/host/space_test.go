package host

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// fullFS is a file system whose writes fail with ENOSPC while its flag is set.
type fullFS struct {
	vfs.FS
	full *atomic.Bool
}

func (f fullFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, c)
	return fullFile{file, f.full}, err
}

func (f fullFS) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.ReuseForWrite(from, to, c)
	return fullFile{file, f.full}, err
}

type fullFile struct {
	vfs.File
	full *atomic.Bool
}

func (f fullFile) Write(p []byte) (int, error) {
	if f.full.Load() {
		return 0, syscall.ENOSPC
	}
	return f.File.Write(p)
}

// stuckNode is a node with a full disk. Board b has an acknowledged score of 7, and a submit of 5 is waiting for space.
type stuckNode struct {
	h     *Host
	c     *caller
	mem   *vfs.MemFS
	full  atomic.Bool
	space *disk.Space
	fatal atomic.Pointer[error]
}

func startWaiting(t *testing.T) *stuckNode {
	w := &stuckNode{mem: vfs.NewMem()}
	fs := fullFS{w.mem, &w.full}
	var err error
	w.space, err = disk.OpenSpace(disk.SpaceOptions{FS: fs, Dir: "/", Clock: clock.Real()})
	if err != nil {
		t.Fatal(err)
	}
	w.h = open(t, fs, func(o *Options) {
		o.Space = w.space
		o.Fatal = func(err error) { w.fatal.Store(&err) }
	})
	w.c = newCaller(t, w.h)
	w.c.write("b", leaderboard.KindCreate, createBody("b"))
	if r := w.c.write("b", leaderboard.KindSubmit, submitBody("b", 1, 7)); r.status != fault.OK {
		t.Fatalf("%+v", r)
	}
	w.full.Store(true)
	id := grid.RequestID{Client: grid.ID{1}, Seq: 9, Low: 9}
	err = w.c.client.Write(grid.SlotOf("b"), leaderboard.KindSubmit, id, submitBody("b", 1, 5), grid.Ref{ID: 9})
	if err != nil {
		t.Fatal(err)
	}
	w.c.client.Flush()
	time.Sleep(time.Minute)
	synctest.Wait()
	if len(w.c.in) > 0 || w.space.Stats().Waiting == 0 {
		t.Fatalf("the submit does not wait: %+v", w.space.Stats())
	}
	return w
}

// Stopping a node must neither hang on nor acknowledge a write that is waiting for disk space. Earlier writes survive
// the restart.
func TestAStopGivesUpWhatWaitsForSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWaiting(t)
		w.space.GiveUp()
		if err := w.h.Close(); !errors.Is(err, disk.ErrGivenUp) {
			t.Errorf("closed with %v", err)
		}
		synctest.Wait()
		if err := w.fatal.Load(); err == nil || !errors.Is(*err, disk.ErrGivenUp) {
			t.Errorf("fatal was %v", err)
		}
		if r := <-w.c.in; r.err == nil {
			t.Errorf("the submit that waited: %+v", r)
		}
		w.space.Close()
		if got := newCaller(t, open(t, w.mem, nil)).score("b", 1, grid.Leader); got != 7 {
			t.Errorf("after a start: %d, want 7", got)
		}
	})
}

// A waiting write completes normally once there is space.
func TestWhatWaitedForSpaceIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWaiting(t)
		w.full.Store(false)
		if r := <-w.c.in; r.status != fault.OK || r.err != nil {
			t.Errorf("the submit that waited: %+v", r)
		}
		if err := w.h.Close(); err != nil || w.fatal.Load() != nil { // Close may also wait for space
			t.Errorf("closed with %v", err)
		}
		w.space.Close()
		if got := newCaller(t, open(t, w.mem, nil)).score("b", 1, grid.Leader); got != 12 {
			t.Errorf("after a start: %d, want 12", got)
		}
	})
}

func TestTemporaryFilesAreRemovedUnlessTheNodeRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		h := open(t, fs, nil)
		dir := h.options.Dir
		stays := map[string]bool{"swap/000000": false, "swap/backup/1.seg": false, "segments/7/1.tmp": false,
			"snapshots/7/1.tmp": false, "segments/7/1.seg": true, "snapshots/7/1.snap": true}
		for name := range stays {
			path := fs.PathJoin(dir, name)
			if err := fs.MkdirAll(fs.PathDir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			f, _ := fs.Create(path, vfs.WriteCategoryUnspecified)
			_ = f.Close()
		}
		check := func(running bool) {
			if err := RemoveTemporary(fs, dir); err != nil {
				t.Fatal(err)
			}
			for name, want := range stays {
				if _, err := fs.Stat(fs.PathJoin(dir, name)); (err == nil) != (want || running) {
					t.Errorf("running: %v, %s: %v", running, name, err)
				}
			}
		}
		check(true)
		_ = h.Close()
		check(false)
	})
}

// Two snapshots that fit only one at a time must not both begin.
func TestSnapshotsAreAdmittedAsFarAsTheyFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		fs.TestingSetDiskUsage(vfs.DiskUsage{TotalBytes: 1 << 30, AvailBytes: 112 << 20})
		space, err := disk.OpenSpace(disk.SpaceOptions{FS: fs, Dir: "/", Clock: clock.Real(), FreeMin: 10 << 20,
			BallastBytes: -1})
		if err != nil {
			t.Fatal(err)
		}
		defer space.Close()
		h := open(t, fs, func(o *Options) { o.Space = space })
		a, b := h.Group(0), h.Group(1)
		large := &raft.InstallSnapshotRequest{Size: 60 << 20}
		if errA, errB := a.screenSpace(large), b.screenSpace(large); errA != nil || !disk.IsFull(errB) {
			t.Errorf("the first gets %v, and the second %v", errA, errB)
		}
		if all := h.Shortages(); len(all) != 1 || all[0].Shard != 1 {
			t.Errorf("the shortages are %v", all)
		}
		a.endArrival()
		if err := b.screenSpace(large); err != nil || len(h.Shortages()) > 0 {
			t.Errorf("after the first has ended: %v, %v", err, h.Shortages())
		}

		fs.TestingSetDiskUsage(vfs.DiskUsage{TotalBytes: 1 << 30, AvailBytes: 1 << 20})
		if err := a.screenSpace(&raft.InstallSnapshotRequest{Size: a.storedBytes()}); err != nil {
			t.Errorf("a snapshot that adds nothing: %v", err)
		}
		old := &raft.AppendEntriesRequest{LeaderCommitIndex: 1000, Entries: []*raft.Log{{Index: 1, Data: []byte("x")}}}
		if err := a.screenSpace(old); err != nil {
			t.Errorf("the log of a voter: %v", err)
		}
	})
}
