package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/timeline"
)

// diskSnapshot returns a copy of a running node's disk, or nil.
func (n *node) diskSnapshot(life int) (snapshot *simDisk) {
	n.whileAlive(life, func() { snapshot = n.disk.crash(n.w.chance()) })
	return snapshot
}

func (n *node) putBack(snapshot *simDisk) bool {
	_, life := n.running()
	return n.kill(life, func() { n.disk = snapshot })
}

// goBack puts back a snapshot of a node's disk that is a few seconds old. Like wipe, it needs all other replicas. They
// must also have witnessed a later point, which is the limit that the manual states.
func goBack(w *world, n *node, life int, r *rand.Rand) bool {
	at, _ := n.running()
	if at == nil || !w.canLoseDisk(n) {
		return false
	}
	snapshot := n.diskSnapshot(life)
	then := at.Cluster.Timeline().Reached()
	time.Sleep(between(r, 3*time.Second, 5*time.Second))
	for _, o := range w.without(n) {
		other, _ := o.running()
		if other == nil {
			return false
		}
		seen := other.Cluster.Timeline().Seen(at.Cluster.Number())
		if seen.Run == then.Run && seen.Count <= then.Count+1 { // one point may have been stored, but not yet reached
			return false
		}
	}
	return snapshot != nil && w.faulty() && w.canLoseDisk(n) && n.putBack(snapshot)
}

// flipSnapshot damages the snapshot of a group on a node's disk, if it has one.
func (n *node) flipSnapshot(group int, r *rand.Rand) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	dir := fmt.Sprint("data/snapshots/", group)
	names, _ := n.disk.mem.List(dir)
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasSuffix(name, ".snap") })
	return len(names) == 1 && n.disk.flipBit(dir+"/"+names[0], r)
}

func (d *simDisk) flipBit(path string, r *rand.Rand) bool {
	info, err := d.mem.Stat(path)
	if err != nil || info.Size() == 0 {
		return false
	}
	f, err := d.mem.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return false
	}
	defer f.Close()
	at, b := r.Int64N(info.Size()), make([]byte, 1)
	_, _ = f.ReadAt(b, at)
	b[0] ^= 1
	_, _ = f.WriteAt(b, at)
	return f.Sync() == nil
}

// damageSnapshot flips a bit in a snapshot, and often restarts the node before it is replaced.
func damageSnapshot(w *world, n *node, life int, r *rand.Rand) bool {
	if !w.canLoseDisk(n) || !n.flipSnapshot(r.IntN(w.shards), r) {
		return false
	}
	if r.IntN(3) > 0 {
		n.crash(life)
	}
	return true
}

// damageAnyFile flips a bit anywhere in a node's directory. The node may then stop, and is replaced.
func damageAnyFile(w *world, n *node, life int, r *rand.Rand) (isDamaged bool) {
	if !w.canLoseDisk(n) {
		return false
	}
	n.whileAlive(life, func() {
		paths := n.disk.filesBelow("data")
		path := paths[r.IntN(len(paths))]
		isDamaged = n.disk.flipBit(path, r)
		n.isDamaged.CompareAndSwap(false, isDamaged)
		w.log.Info("damage", "node", n.index, "file", path, "done", isDamaged)
	})
	if isDamaged && r.IntN(3) > 0 {
		n.crash(life)
	}
	return isDamaged
}

// replaceIfDamaged gives a node an empty disk, as its error advises, if damage can explain that error.
func (n *node) replaceIfDamaged(life int, err error) bool {
	if !n.isDamaged.Load() {
		return false
	}
	n.w.log.Info("replace a damaged node", "node", n.index, "error", err)
	n.w.count("nodes replaced for damage", 1)
	n.wipe(life)
	return true
}

// loseDatabase cuts one node off from the database, which it reports to the others.
func loseDatabase(w *world, n *node, _ int, r *rand.Rand) bool {
	if n.noDatabase.Swap(true) {
		return false
	}
	w.later(between(r, 3*time.Second, 2*deadAfter), func() { n.noDatabase.Store(false) })
	return true
}

// keepDown crashes a node until start is called.
func (w *world) keepDown(n *node) {
	w.staysDown.Store(true)
	_, life := n.running()
	n.crash(life)
}

func (w *world) startAgain(nodes ...*node) {
	w.staysDown.Store(false)
	for _, n := range nodes {
		n.start()
	}
}

// scoreFor stores a record for an owner, through a node.
func (w *world) scoreFor(c *client, at *node, owner int) {
	r := leaderboard.SubmitRequest{Board: boards[0].Board, Owner: ownerID(owner), Score: 1}
	c.direct, c.node = false, at.index
	slot, _, body := c.prepare(leaderboard.KindSubmit, &r)
	w.await(settleWithin, func() string {
		if _, fate := c.attempt(leaderboard.KindSubmit, slot, grid.RequestID{}, body); fate != done {
			return "a score cannot be stored"
		}
		return ""
	})
}

// wantScores checks the number of records, on a settled cluster.
func (w *world) wantScores(c *client, count int) {
	w.await(settleWithin, w.unsettled)
	r := leaderboard.PageRequest{Board: boards[0].Board, Rank: 1, Limit: 100}
	w.await(settleWithin, func() string {
		reply, err := c.ask(grid.Leader, leaderboard.KindPage, &r)
		if err != nil {
			return err.Error()
		}
		page, _ := leaderboard.DecodePageReply(new(pack.NewCursor(reply)))
		w.failIf(len(page.Records) != count, "%d of %d acknowledged scores are left", len(page.Records), count)
		return ""
	})
}

// wantRollback checks that all nodes agree on whether the cluster has gone back.
func (w *world) wantRollback(want bool) {
	for _, n := range w.nodes {
		if at, _ := n.running(); at != nil {
			r, _ := at.Shards.Rollback()
			w.failIf((r.At != 0) != want, "node %d has the rollback %+v", n.index, r)
		}
	}
}

func withScores(t *testing.T, f func(w *world, c *client)) {
	parallel(t)
	withCluster(t, size{3, 1}, func(w *world) {
		w.createBoards()
		c := w.newClient(3, newNumbers(3))
		w.scoreFor(c, w.nodes[0], 1)
		time.Sleep(2 * time.Second)
		f(w, c)
	})
}

// TestOldDiskUndoesNothing leaves the only copy of a score on a node that is cut off, while the other two could elect
// each other.
func TestOldDiskUndoesNothing(t *testing.T) {
	withScores(t, func(w *world, c *client) {
		holder := w.serving(0)
		others := w.without(holder)
		stopped, old := others[0], others[1]
		_, life := old.running()
		snapshot := old.diskSnapshot(life)
		w.scoreFor(c, holder, 2)
		time.Sleep(3 * time.Second)
		w.keepDown(stopped)
		w.scoreFor(c, holder, 3)
		old.putBack(snapshot)
		w.isolate(holder, bothWays, 20*time.Second)
		w.startAgain(stopped, old)
		time.Sleep(21 * time.Second)
		w.wantScores(c, 3)
		w.wantRollback(false)
	})
}

// TestOldDiskAsksEveryWitness has only one node that knows of the forgotten period.
func TestOldDiskAsksEveryWitness(t *testing.T) {
	withScores(t, func(w *world, c *client) {
		holder := w.serving(0)
		others := w.without(holder)
		stopped, old := others[0], others[1]
		w.keepDown(stopped)
		_, life := old.running()
		snapshot := old.diskSnapshot(life)
		w.scoreFor(c, holder, 2)
		time.Sleep(3 * time.Second)
		old.putBack(snapshot)
		w.startAgain(old)
		time.Sleep(500 * time.Millisecond)
		w.isolate(holder, bothWays, 20*time.Second)
		w.startAgain(stopped)
		time.Sleep(21 * time.Second)
		w.wantScores(c, 2)
		w.wantRollback(false)
	})
}

// TestMostDisksGoBack must continue with the best copy, and tell all nodes of the rollback.
func TestMostDisksGoBack(t *testing.T) {
	withScores(t, func(w *world, c *client) {
		holder := w.serving(0)
		others := w.without(holder)
		var snapshots []*simDisk
		for _, n := range others {
			_, life := n.running()
			snapshots = append(snapshots, n.diskSnapshot(life))
		}
		w.scoreFor(c, holder, 2)
		time.Sleep(3 * time.Second)
		w.staysDown.Store(true)
		for i, n := range others {
			n.putBack(snapshots[i])
		}
		time.Sleep(5 * time.Second)
		w.startAgain(others...)
		time.Sleep(10 * time.Second)
		w.wantScores(c, 2)
		w.wantRollback(true)
	})
}

// recordedPoint implements cluster.Options.Recorded, with a database that answers some nodes later than others.
func (w *world) recordedPoint(ctx context.Context, row timeline.Row) timeline.Point {
	time.Sleep(between(w.chance(), 0, 1500*time.Millisecond))
	p, _ := row.Read(ctx, w.timelines) // a store in memory does not fail
	return p
}

// TestAllDisksGoBack has only the database as a witness. Each node learns at another time that it is behind.
func TestAllDisksGoBack(t *testing.T) {
	parallel(t)
	withDatabase := func(w *world) { w.timelines, _ = memory.New(timeline.Table) }
	inBubbles(t, 4, func(t *testing.T, seed uint64) {
		runCluster(t, seed, size{3, 1}, func(w *world) {
			w.createBoards()
			c := w.newClient(3, newNumbers(3))
			w.scoreFor(c, w.nodes[0], 1)
			time.Sleep(3 * time.Second)
			var snapshots []*simDisk
			for _, n := range w.nodes {
				_, life := n.running()
				snapshots = append(snapshots, n.diskSnapshot(life))
			}
			w.scoreFor(c, w.nodes[0], 2)
			time.Sleep(3 * time.Second)
			w.staysDown.Store(true)
			for i, n := range w.nodes {
				n.putBack(snapshots[i])
			}
			time.Sleep(2 * time.Second)
			w.startAgain(w.nodes...)
			time.Sleep(20 * time.Second)
			w.wantScores(c, 1)
			w.wantRollback(true)
		}, withDatabase)
	})
}

func (w *world) snapshotAll(group int) {
	for _, n := range w.nodes {
		at, _ := n.running()
		w.failIf(at.Shards.Group(group).Raft().Snapshot().Error() != nil, "node %d takes no snapshot", n.index)
	}
}

// TestDamagedSnapshotAtAStart needs the damaged node's vote, because the third one is down.
func TestDamagedSnapshotAtAStart(t *testing.T) {
	withScores(t, func(w *world, c *client) {
		for _, group := range []int{0, host.MetaGroup} {
			w.snapshotAll(group)
			w.failIf(!w.nodes[1].flipSnapshot(group, w.chance()), "there is no snapshot")
		}
		w.scoreFor(c, w.nodes[0], 2)
		time.Sleep(time.Second)
		w.keepDown(w.nodes[2])
		w.keepDown(w.nodes[1])
		time.Sleep(2 * time.Second)
		w.nodes[1].startAlone()
		w.scoreFor(c, w.nodes[0], 3)
		w.startAgain(w.nodes[2])
		w.wantScores(c, 3)
	})
}

// startAlone starts one node while the others stay down.
func (n *node) startAlone() {
	n.w.staysDown.Store(false)
	n.start()
	n.w.staysDown.Store(true)
}

// TestScrubReplacesDamagedSnapshots leaves no good file on any node.
func TestScrubReplacesDamagedSnapshots(t *testing.T) {
	withScores(t, func(w *world, c *client) {
		w.snapshotAll(0)
		for _, n := range w.nodes {
			w.failIf(!n.flipSnapshot(0, w.chance()), "there is no snapshot")
		}
		time.Sleep(3 * time.Minute)
		for _, n := range w.nodes {
			at, _ := n.running()
			w.failIf(at == nil || len(at.Cluster.Problems()) > 0, "node %d has stopped, or has a problem", n.index)
		}
		blackout(w, nil, 0, nil)
		time.Sleep(2 * time.Second)
		w.wantScores(c, 1)
	})
}

func TestANodeWithoutTheDatabaseHandsOver(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		terms := func() (sum int) {
			at, _ := w.nodes[0].running()
			return elections(at)
		}
		before := terms()
		for _, n := range w.nodes { // an outage, which the nodes notice one after the other
			n.noDatabase.Store(true)
			time.Sleep(1500 * time.Millisecond)
		}
		time.Sleep(20 * time.Second)
		for _, n := range w.nodes[1:] {
			n.noDatabase.Store(false)
		}
		w.failIf(terms() != before, "leaders have moved during an outage of the database")
		time.Sleep(10 * time.Second)
		for range 30 {
			for shard := range w.shards {
				w.failIf(w.serving(shard) == w.nodes[0], "the node without the database leads shard %d", shard)
			}
			time.Sleep(time.Second)
		}
	})
}
