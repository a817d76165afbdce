package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// The source and target shards in these tests.
const from, to = 0, 1

// TestLeadersDieAtEachStep crashes the meta, source or target leader at each step of a slot move. The move must
// complete with no lost writes or divergence. TestSim's random faults rarely hit these steps.
func TestLeadersDieAtEachStep(t *testing.T) {
	parallel(t)
	for _, step := range []string{"sending", "coming", "frozen", "installed"} {
		for role, group := range map[string]int{"source": from, "target": to, "meta": host.MetaGroup} {
			whenMoving(t, step+"/"+role, size{3, 2}, step, func(w *world, slots []grid.Slot) {
				c, until := w.newClient(2, newNumbers(2)), time.Now().Add(healWithin)
				w.background.Go(func() {
					for time.Now().Before(until) {
						c.operate()
					}
				})
				if n := w.serving(group); n != nil {
					_, life := n.running()
					n.crash(life)
				} else {
					w.failIf(true, "nobody leads group %d", group)
				}
				w.background.Wait() // wait for the node to restart and the client to finish
				w.settles()
				table := w.topology().Table
				w.failIf(slices.ContainsFunc(slots, func(s grid.Slot) bool { return table.Shard(s) != to }),
					"not all slots have come")
				w.settleBoards()
				w.agrees()
			})
		}
	}
}

// TestSlotsStayWhenTheOtherShardIsLost partitions a majority of the target shard. The source must keep serving the
// slots and unfreeze them promptly.
func TestSlotsStayWhenTheOtherShardIsLost(t *testing.T) {
	parallel(t)
	for _, step := range []string{"sending", "frozen"} {
		whenMoving(t, step, size{5, 2}, step, func(w *world, slots []grid.Slot) {
			const soon = 2 * time.Second
			shards := w.topology().Shards
			for _, n := range w.nodes {
				at, _ := n.running()
				i := at.Cluster.Number()
				if slices.Contains(shards[to].Replicas, i) && !slices.Contains(shards[from].Replicas, i) {
					w.isolate(n, bothWays, 2*deadAfter)
				}
			}
			c := w.newClient(2, newNumbers(2))
			for i := range boards {
				if name := boards[i].Board; boards[i].Stripes == 0 && slices.Contains(slots, grid.SlotOf(name)) {
					began := time.Now()
					c.node = slices.Index(w.nodes, w.serving(from))
					_, fate := c.write(leaderboard.KindSubmit,
						&leaderboard.SubmitRequest{Board: name, Owner: ownerID(1), Score: 1})
					w.failIf(fate != done || time.Since(began) > soon, "board %q took a score after %v: %v", name,
						time.Since(began), fate)
				}
			}
			w.settles()
			w.agrees()
		})
	}
}

// whenMoving starts migrations in a new cluster and runs the callback when a slot reaches the given step.
func whenMoving(t *testing.T, name string, of size, step string, try func(w *world, slots []grid.Slot)) {
	t.Run(name, func(t *testing.T) {
		parallel(t)
		run := func(w *world) {
			go w.net.run()
			for _, n := range w.nodes {
				n.start()
			}
			w.failIf(!w.newClient(1, newNumbers(1)).create(), "the boards could not be created")
			w.await(settleWithin, w.unsettled)
			if w.failed() == nil {
				try(w, w.sendAll(step))
			}
			w.close()
		}
		withSeeds(t, 1, func(t *testing.T, seed uint64) { simulate(t, seed, of, run) })
	})
}

// sendAll starts migrating all of the source shard's used slots. It returns them once any slot reaches the given step.
func (w *world) sendAll(step string) []grid.Slot {
	at, _ := w.serving(from).running()
	slots := at.Shards.Machine(from).Slots()
	slices.Sort(slots)
	w.reshard(at, at.Topology.Topology(), meta.ReshardRequest{Slots: slots, To: to})
	for until := time.Now().Add(healWithin); !w.sees(step) && time.Now().Before(until); {
		time.Sleep(50 * time.Microsecond) // poll fast enough to see every migration step
	}
	w.failIf(!w.sees(step), "no slot is seen %s", step)
	return slots
}

// serving returns the node that leads a group, or nil if there is no leader.
func (w *world) serving(group int) *node {
	for _, n := range w.nodes {
		if at, _ := n.running(); at != nil && at.Shards.Serving(group) {
			return n
		}
	}
	return nil
}

// sees reports whether any migrating slot is at the given step.
func (w *world) sees(step string) bool {
	for _, n := range w.nodes {
		at, _ := n.running()
		for g := range w.shards {
			if at == nil || at.Shards.Machine(g) == nil {
				continue
			}
			for _, x := range at.Shards.Machine(g).Moving() {
				if x.Step() == step {
					return true
				}
			}
		}
	}
	return false
}
