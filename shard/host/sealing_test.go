package host

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/files"
)

const (
	day        = 24 * time.Hour
	testSweep  = 250 * time.Millisecond
	historyDir = "data/segments/0"
)

// watchedDisk measures the largest size that the segments' folder reaches.
type watchedDisk struct {
	vfs.FS
	watching    atomic.Bool
	peak        atomic.Int64
	size        atomic.Int64 // of the disk for the folder; 0 for plenty
	refuseLarge atomic.Bool  // a large write to a segment fails
}

func (d *watchedDisk) folder() (names []string, bytes int64) {
	names, _ = d.List(historyDir)
	for _, name := range names {
		if info, err := d.Stat(historyDir + "/" + name); err == nil {
			bytes += info.Size()
		}
	}
	return names, bytes
}

func (d *watchedDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	_, used := d.folder()
	size := cmp.Or(d.size.Load(), 1<<40)
	return vfs.DiskUsage{TotalBytes: uint64(size), AvailBytes: uint64(size - used)}, nil
}

func (d *watchedDisk) Rename(from, to string) error {
	if d.watching.Load() && strings.HasPrefix(to, historyDir) {
		_, bytes := d.folder()
		d.peak.Store(max(d.peak.Load(), bytes))
	}
	return d.FS.Rename(from, to)
}

func (d *watchedDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, c)
	if err == nil && d.refuseLarge.Load() && strings.HasPrefix(name, historyDir) {
		f = smallFile{f}
	}
	return f, err
}

type smallFile struct{ vfs.File }

func (f smallFile) Write(b []byte) (int, error) {
	if len(b) > 100<<10 {
		return 0, errors.New("no room")
	}
	return f.File.Write(b)
}

// agedNode is a single node whose clock can jump.
type agedNode struct {
	*Host
	t     *testing.T
	disk  *watchedDisk
	skew  atomic.Int64
	calls *call.Client
	space *disk.Space // may be nil
	// missedTrims is how many of the next garbage collections free nothing.
	missedTrims atomic.Int64
}

func withAgedNode(t *testing.T, f func(*agedNode)) {
	synctest.Test(t, func(t *testing.T) {
		n := &agedNode{t: t, disk: &watchedDisk{FS: vfs.NewMem()}}
		n.start()
		f(n)
	})
}

func (n *agedNode) start() {
	n.Host = openShards(n.t, n.disk, 1, func(o *Options) {
		o.Clock = clock.Skewed(nil, &n.skew)
		o.SwapAfter = swapSweeps * testSweep
		o.Trim = n.trim
		o.Space = n.space
	})
	n.calls = call.New(call.Options{Shards: n.Host, Ops: slot.Ops, Now: clock.Nanos(),
		Random: func(b []byte) { rand.Read(b) }})
}

func (n *agedNode) trim() {
	if n.missedTrims.Add(-1) < 0 {
		runtime.GC()
	}
}

func (n *agedNode) restart() {
	n.must(n.Close())
	n.start()
}

func (n *agedNode) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// pass moves the clock ahead, and waits for some sweeps.
func (n *agedNode) pass(d time.Duration, sweeps int) {
	n.skew.Add(d.Microseconds())
	time.Sleep(time.Duration(sweeps) * testSweep)
	synctest.Wait()
}

func (n *agedNode) createBoard(schedule string) {
	r := &leaderboard.CreateRequest{Board: "b", Schedule: schedule}
	if schedule != "" {
		r.Keep = leaderboard.KeepForever
	}
	_, err := call.Do(n.t.Context(), n.calls, grid.Caller{Server: true}, leaderboard.Create, r)
	n.must(err)
}

func (n *agedNode) submit(owner byte, name string, metadataBytes int) {
	r := &leaderboard.WriteRequest{Board: "b", Owner: grid.ID{owner}, Score: 1,
		Metadata: strings.Repeat("x", metadataBytes)}
	r.Username = name
	_, err := call.Do(n.t.Context(), n.calls, grid.Caller{Server: true}, leaderboard.Write, r)
	n.must(err)
}

// renameInHistory plays and seals periods, lets them grow old, and renames a player who is in all of them. It returns
// the folder's files and size before that. A crowd makes the first period larger than the others.
func (n *agedNode) renameInHistory(periods, crowd int) (names []string, bytes int64) {
	n.createBoard("0 * * * *")
	for owner := range byte(crowd) {
		n.submit(10+owner, "crowd", 15_000)
	}
	for range periods {
		n.submit(1, "veteran", 0)
		n.submit(2, "other", 4<<20/periods)
		n.pass(time.Hour, 0)
	}
	n.submit(2, "other", 0)
	n.pass(0, 4)
	n.pass(10*day, 6)
	names, bytes = n.disk.folder()
	if len(names) != periods {
		n.t.Fatalf("%d files for %d periods", len(names), periods)
	}
	n.disk.watching.Store(true)
	n.must(leaderboard.Rename(n.t.Context(), n.calls,
		leaderboard.Renaming{Owner: grid.ID{1}, Username: "renamed"}))
	return names, bytes
}

// left counts the given files that still exist.
func (n *agedNode) left(names []string) int {
	now, _ := n.disk.folder()
	return len(slices.DeleteFunc(now, func(name string) bool { return !slices.Contains(names, name) }))
}

func (n *agedNode) checkPeak(bytes int64) {
	peak := n.disk.peak.Load()
	n.t.Logf("the folder grew from %d to at most %d bytes", bytes, peak)
	if peak > bytes+bytes/10 {
		n.t.Errorf("the folder grew by %d%%", (peak-bytes)*100/bytes)
	}
}

func TestRenameGrowsTheHistoryByATenthAtMost(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		old, bytes := n.renameInHistory(700, 0)
		// A restart knows the files' deadlines only from a snapshot, which a node with players takes far more often.
		n.must(n.Group(0).Raft().Snapshot().Error())
		left := len(old)
		for days := 1; days <= 7; days++ {
			n.pass(day, 16)
			was := left
			left = n.left(old)
			t.Logf("%d files are left after %d days", left, days)
			if was-left > len(old)*4/10 {
				t.Errorf("%d periods were rewritten on one day", was-left)
			}
			n.restart()
		}
		n.pass(day, 6)
		n.checkPeak(bytes)
		if left := n.left(old); left > 0 {
			t.Errorf("%d old files are left after eight days", left)
		}
	})
}

func TestOverdueRewritesAreBounded(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		old, bytes := n.renameInHistory(700, 0)
		n.pass(30*day, 4*files.ReplacedShare)
		n.pass(files.OutdatedSnapshotAge, 4)
		runtime.GC() // a running node collects garbage at least every two minutes
		n.pass(0, 1)
		n.checkPeak(bytes)
		if left := n.left(old); left > 0 {
			t.Errorf("%d old files are left", left)
		}
	})
}

// On a busy node, every collection can overlap a sweep, which keeps the files alive.
func TestReplacedFileGoesAfterAMissedCollection(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for _, missed := range []int64{1, 2} {
		withAgedNode(t, func(n *agedNode) {
			n.createBoard("0 * * * *")
			for owner := range byte(80) {
				n.submit(1+owner, "crowd", 15_000)
			}
			n.pass(day, int(dueIdle/testSweep)+6) // the timers notice a jump of the clock within dueIdle
			old, _ := n.disk.folder()
			if len(old) != 1 {
				t.Fatalf("the period is in %d files", len(old))
			}
			n.must(leaderboard.Rename(n.t.Context(), n.calls,
				leaderboard.Renaming{Owner: grid.ID{1}, Username: "renamed"}))
			n.pass(2*day, 6) // the commands expire now, because that takes a snapshot too
			n.missedTrims.Store(missed)
			n.pass(5*day, 4)
			n.pass(files.ReleaseEvery, 2)
			if n.left(old) > 0 {
				t.Errorf("the old file is left after %d missed collections", missed)
			}
		})
	}
}

func TestFailingRewriteHoldsUpNoOther(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		old, _ := n.renameInHistory(90, 30)
		n.disk.refuseLarge.Store(true)
		n.pass(30*day, 4*files.ReplacedShare)
		n.pass(files.OutdatedSnapshotAge, 4)
		if left := n.left(old); left != 1 {
			t.Errorf("%d old files are left, want the one that fails", left)
		}
		n.disk.refuseLarge.Store(false)
		n.pass(files.OutdatedSnapshotAge, 4)
		if left := n.left(old); left != 0 {
			t.Errorf("the failed rewrite is not retried")
		}
	})
}

// The disk has room for two small files, but not for the large one.
func TestRewritesLeaveRoomForPlayers(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		const freeMin, room = 1 << 20, 100 << 10
		old, bytes := n.renameInHistory(90, 30)
		n.disk.size.Store(bytes + freeMin*6/5 + room)
		var err error
		n.space, err = disk.OpenSpace(disk.SpaceOptions{FS: n.disk, Dir: "data", Clock: clock.Real(),
			Gate: new(gate.Gate), Logger: slog.New(slog.DiscardHandler), FreeMin: freeMin, BallastBytes: -1})
		n.must(err)
		defer n.space.Close()
		n.restart()
		n.pass(30*day, len(old))
		n.pass(files.OutdatedSnapshotAge, 4)
		if left, peak := n.left(old), n.disk.peak.Load(); left != 1 || peak > bytes+room {
			t.Errorf("%d old files are left, want the large one; the folder grew by %d bytes", left, peak-bytes)
		}
	})
}

func (n *agedNode) logHas(text string) (found bool) {
	names, err := n.disk.List("data/log")
	n.must(err)
	for _, name := range names {
		if f, err := n.disk.Open("data/log/" + name); err == nil {
			b, _ := io.ReadAll(f)
			found = found || bytes.Contains(b, []byte(text))
			n.must(f.Close())
		}
	}
	return found
}

func TestOldCommandsLeaveTheLog(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		withAgedNode(t, func(n *agedNode) {
			n.createBoard("")
			n.submit(1, "EveExample", 0)
			for halfDays := range 5 {
				if halfDays < 4 && !n.logHas("EveExample") {
					t.Fatalf("a command is gone after %d hours, so a lagging follower needs a snapshot", 12*halfDays)
				}
				if restarts {
					n.restart()
				}
				n.pass(day/2, 4)
			}
			if n.logHas("EveExample") {
				t.Errorf("restarts: %v; the log still has an old command", restarts)
			}
			n.restart()
			if got := newCaller(t, n.Host).score("b", 1, grid.Leader); got != 1 {
				t.Errorf("the score is %d", got)
			}
		})
	}
}
