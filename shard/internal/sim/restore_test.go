package sim

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// TestRestoreIsSpreadOverTheNodes takes a checkpoint while slots migrate, and restores it onto five nodes. They all
// lose power in the middle of the restore.
func TestRestoreIsSpreadOverTheNodes(t *testing.T) {
	parallel(t)
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	inBubble(t, func(t *testing.T, seed uint64) {
		w, r := restoringWorld(t, seed, checkpointedWorld(t, seed), size{5, 5})
		w.restoreWithPowerLoss()
		if w.failed() == nil {
			w.checkRestoredBoards(r)
			time.Sleep(grace + 5*time.Second)
			w.checkRestoredRooms()
			w.checkpoints.compare(w.checkpoints.take())
			w.agrees()
		}
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// No replica has the files of closed periods when a restore begins, so their content must go through the log.
func TestRestoreBringsClosedPeriods(t *testing.T) {
	parallel(t)
	inBubble(t, func(t *testing.T, seed uint64) {
		var p *oldPeriods
		play := func(w *world) {
			p = w.playOldPeriods()
			w.awaitCheckpoint()
		}
		runCluster(t, seed, size{3, 2}, play, func(w *world) { w.checkpoints = newCheckpoints(w) })
		if t.Failed() {
			return
		}
		w, _ := restoringWorld(t, seed, p.world, size{3, 2})
		w.calm = true
		w.heal()
		w.await(settleWithin, w.unsettled)
		p.world = w
		p.failOnDamage()
		p.check()
		w.close()
		time.Sleep(time.Minute) // idle workers exit
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// restoringWorld returns a world whose nodes will restore the checkpoint of an earlier one, once they start.
func restoringWorld(t *testing.T, seed uint64, was *world, of size) (*world, *checkpoint.Reader) {
	w := newWorld(t, seed, of)
	w.checkpoints = was.checkpoints
	r, err := checkpoint.Open(t.Context(), w.checkpoints)
	if err = cmp.Or(was.failed(), err); err != nil {
		t.Fatal(err)
	}
	table := shard.NewRestoringTable(w.shards, len(w.nodes), r.Number)
	err = host.RestoreSource(host.Spread(r.Source, shard.AwaitingMachines(table, 1), table),
		host.RestoreOptions{FS: w.nodes[0].disk.mem, Dir: "data", Clock: clock.Real(), Logger: w.log})
	if err != nil {
		t.Fatal(err)
	}
	go w.net.run()
	return w, r
}

// awaitCheckpoint takes checkpoints until the database has one. It loses replies at random, which can fail several.
func (w *world) awaitCheckpoint() {
	w.await(10*time.Second, func() string {
		_, err := checkpoint.Open(context.Background(), w.checkpoints)
		if err == nil {
			return ""
		}
		w.checkpoints.take()
		return err.Error()
	})
}

// checkpointedWorld runs and closes a cluster whose nodes have each written a part of a checkpoint.
func checkpointedWorld(t *testing.T, seed uint64) *world {
	w := newWorld(t, seed, size{3, 3})
	w.checkpoints = newCheckpoints(w)
	go w.net.run()
	defer w.close()
	w.heal()
	w.await(settleWithin, w.unsettled)
	w.failIf(!w.newClient(1, newNumbers(1)).create(), "the boards could not be created")
	time.Sleep(5 * time.Second) // let the leaders spread
	w.busy(func() {
		for range 4 {
			time.Sleep(100 * time.Millisecond)
			w.checkpoints.take()
		}
		w.awaitCheckpoint()
	})
	w.checkpoints.mu.Lock()
	defer w.checkpoints.mu.Unlock()
	w.failIf(len(w.checkpoints.stats) < 2, "the nodes wrote %+v", w.checkpoints.stats)
	return w
}

// restoreWithPowerLoss starts the nodes, crashes them once some slots are loaded, and waits until they serve.
func (w *world) restoreWithPowerLoss() {
	// loaded counts, for each restoring node, the slots in the shards that it leads. It returns the highest count.
	loaded := func() (highest int) {
		for _, n := range w.nodes {
			count := 0
			for number := range w.shards {
				if l := n.process(); l != nil && l.restoring.Load() != nil {
					if m := l.restoring.Load().Shards.Machine(number); m != nil {
						count += len(m.Moving()) + len(m.Slots())
					}
				}
			}
			highest = max(highest, count)
		}
		return highest
	}
	for _, n := range w.nodes[:len(w.nodes)-1] {
		n.start()
	}
	time.Sleep(10 * time.Second)
	w.failIf(loaded() > 0 || w.nodes[0].gateway() != nil, "the restore did not wait for the last node")
	w.heal()
	for until := time.Now().Add(settleWithin); loaded() == 0 && time.Now().Before(until); {
		time.Sleep(time.Millisecond)
	}
	// Find the newest topology on any node. An older topology may still list empty replicas that
	// have since been dropped.
	newest := new(meta.Topology)
	for _, n := range w.nodes {
		if at := n.process().restoring.Load(); at != nil && at.Topology.Topology().Version > newest.Version {
			newest = at.Topology.Topology()
		}
		n.crash(n.process().number)
	}
	w.failIf(newest.Table == nil || newest.Table.Restore() == nil, "the power loss did not interrupt a restore")
	replicas := map[uint32]int{}
	for _, s := range newest.Shards {
		for _, node := range slices.Concat(s.Voters, s.Learners) {
			replicas[node]++
			w.failIf(replicas[node] > 3, "node %d loads more than its share of the 15 replicas", node)
		}
	}
	w.await(settleWithin, w.unsettled)
}

// checkRestoredBoards compares the cluster's boards and sessions with the checkpoint's.
func (w *world) checkRestoredBoards(r *checkpoint.Reader) {
	all, err := host.CheckpointSlots(context.Background(), r, w.checkpoints,
		func(grid.Slot) bool { return true }, nil, func(r io.Reader) io.Reader { return r })
	if w.failIf(err != nil, "read the checkpoint: %v", err); err != nil {
		return
	}
	for at := range grid.Slot(grid.Slots) { // end the sessions that were already detached in the checkpoint
		all.Slot(at).Apply(&grid.Turn{FeatureLevel: r.Level}, time.Now().UnixMicro(),
			&slot.Command{Slot: at, Kind: slot.KindDue, Body: slot.AppendDue(nil)}, nil)
	}
	want := all.Machines(shard.NewTable(1), 1)[0].Sizes()
	time.Sleep(time.Second) // sessions would expire if their grace period had begun at the checkpoint
	w.await(time.Second, func() string {
		var got slot.Sizes
		for _, n := range w.nodes {
			at, _ := n.running()
			for number := range w.shards {
				if m := at.Shards.Machine(number); m != nil {
					got.Add(new(m.Sizes()))
				}
			}
		}
		for _, name := range []string{"boards", "sessions"} {
			if n := want.Of(name).Count; n == 0 || got.Of(name).Count != n {
				return fmt.Sprintf("%d of %d %s are restored", got.Of(name).Count, n, name)
			}
		}
		return ""
	})
}
