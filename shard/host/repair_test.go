package host

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/files"
)

// onePeriod is a cluster whose replicas have one closed period on disk.
type onePeriod struct {
	*cluster
	calls *call.Client
	a, b  uint32 // the followers
}

func (r *onePeriod) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *onePeriod) seal(node uint32, after time.Duration) {
	_, err := r.hosts[node].Group(0).machine.Seal(grid.SlotOf("b"), time.Now().Add(after).Unix(),
		func(string, int64, int64) bool { return true }, func() error { return nil })
	r.must(err)
}

func (r *onePeriod) snapshot(node uint32) {
	r.must(r.hosts[node].Group(0).raft.Load().Snapshot().Error())
}

func (r *onePeriod) lose(node uint32) {
	g := r.hosts[node].Group(0)
	f := g.machine.Segments()[0]
	r.must(r.disks[node].Remove(fmt.Sprintf("%s/%v.seg", historyDir, f.Info().Name)))
	dir, _ := r.disks[node].OpenDir(historyDir)
	r.must(errors.Join(dir.Sync(), dir.Close()))
	_ = g.files.Store().Verify(f, func() error { return nil })
	if len(r.hosts[node].Files().Gaps()[0]) == 0 {
		r.t.Fatal("the lost file leaves no gap")
	}
}

func withOnePeriod(t *testing.T, f func(*onePeriod)) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		c.change = func(o *Options) {
			o.LogBytesMax, o.RetainBytes = 1<<30, 1<<30
		}
		for node := uint32(1); node <= 3; node++ {
			c.start(node, 1, 2, 3)
		}
		c.until("a leader", func() bool { n, _ := c.leader(); return n != 0 })
		n, h := c.leader()
		r := &onePeriod{cluster: c, a: n%3 + 1, b: (n+1)%3 + 1, calls: call.New(call.Options{Shards: h, Ops: slot.Ops,
			Now: clock.Nanos(), Random: func(b []byte) { rand.Read(b) }})}
		server := grid.Caller{Server: true}
		_, err := call.Do(context.Background(), r.calls, server, leaderboard.Create,
			&leaderboard.CreateRequest{Board: "b", Schedule: "* * * * *", Keep: leaderboard.KeepForever})
		r.must(err)
		for owner := range byte(100) {
			w := &leaderboard.WriteRequest{Board: "b", Owner: grid.ID{1 + owner}, Score: 1,
				Metadata: strings.Repeat("x", 15000)}
			w.Username = "x"
			_, err := call.Do(context.Background(), r.calls, server, leaderboard.Write, w)
			r.must(err)
		}
		time.Sleep(65 * time.Second)
		for node := range c.hosts {
			r.seal(node, 0)
			r.snapshot(node)
		}
		f(r)
	})
}

// Node b stands for the removed replica, with the last copy under another name.
func TestDropWaitsForADurableCopy(t *testing.T) {
	withOnePeriod(t, func(r *onePeriod) {
		r.must(leaderboard.Rename(context.Background(), r.calls,
			leaderboard.Renaming{Owner: grid.ID{1}, Username: "renamed"}))
		time.Sleep(time.Second)
		old := r.hosts[r.b].Group(0).machine.Segments()[0].Info().Name
		r.seal(r.b, 8*day)
		r.snapshot(r.b)
		r.must(r.disks[r.b].Remove(fmt.Sprintf("%s/%v.seg", historyDir, old)))
		leader, _ := r.leader()
		r.lose(leader)
		r.lose(r.a)
		if r.hosts[r.b].Files().CheckRedundant(0, r.a) == nil {
			t.Fatal("redundant before the repair")
		}
		r.hosts[r.a].Group(0).fsm.snapshotting.Store(true) // an earlier snapshot is still being written
		r.must(r.hosts[r.a].Files().Repair(0, nil))
		time.Sleep(5 * time.Second)
		if r.hosts[r.b].Files().CheckRedundant(0, r.a) == nil {
			t.Fatal("redundant before the repair is saved")
		}
		r.hosts[r.a].Group(0).fsm.snapshotting.Store(false)
		r.until("a saved repair", func() bool { return r.hosts[r.b].Files().CheckRedundant(0, r.a) == nil })
		r.crash(r.a)
		r.start(r.a)
		time.Sleep(time.Second)
		g := r.hosts[r.a].Group(0)
		if g.files.Store().Verify(g.machine.Segments()[0], func() error { return nil }) != nil {
			t.Error("the drop was allowed, but after a power cut the voter has no copy")
		}
	})
}

func TestHaltOnAGapInTheSnapshotEnds(t *testing.T) {
	withOnePeriod(t, func(r *onePeriod) {
		r.lose(r.a)
		r.snapshot(r.a)
		key, value, _ := (&leaderboard.ImportedBoard{Name: "b", Schedule: "* * * * *", Created: 1}).Item()
		r.must(leaderboard.ImportedBoards.Write(context.Background(), &grid.Services{Calls: r.calls},
			[]bulk.Item{{Key: key, Value: value}}))
		h := r.hosts[r.a]
		for range 5 {
			time.Sleep(time.Minute) // the replay reaches the entry before a repair ends the gap
			if !h.Group(0).halted.Load() {
				return
			}
			if err := h.Files().Repair(0, nil); !errors.Is(err, files.ErrNeedsRestart) {
				t.Fatal(err)
			}
			r.cut(r.a)
			r.must(h.Restart(0))
		}
		t.Errorf("still halted after five repairs and restarts; damage: %+v", h.Files().Damages())
	})
}
