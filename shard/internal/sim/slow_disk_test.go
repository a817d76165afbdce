package sim

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

var slowSyncs = []time.Duration{400 * time.Millisecond, 600 * time.Millisecond, time.Second, 2 * time.Second,
	5 * time.Second}

var everySync = flag.Bool("sim.syncs", false, "test slow disks at every sync time, not only at the longest")

// forSlowSyncs runs a test on a new cluster for each sync time.
func forSlowSyncs(t *testing.T, name string, nodes int, test func(w *world, sync time.Duration)) {
	syncs := slowSyncs[len(slowSyncs)-1:]
	if *everySync {
		syncs = slowSyncs
	}
	for _, sync := range syncs {
		t.Run(fmt.Sprintf("%s of %d at %v", name, nodes, sync), func(t *testing.T) {
			parallel(t)
			withCluster(t, size{nodes, 3}, func(w *world) {
				w.createBoards()
				test(w, sync)
				w.heal()
			}, func(w *world) { w.replicas = max(nodes, 3) })
		})
	}
}

func slowDown(nodes []*node, sync time.Duration) {
	for _, n := range nodes {
		n.disk.setSlow(sync)
	}
}

func (w *world) without(out *node) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n == out })
}

// keepWriting writes to every shard through a node. The result stops that, once another write to each has succeeded.
func (w *world) keepWriting(n *node) (finish func()) {
	at, _ := n.running()
	slots := map[int]grid.Slot{}
	for s := range grid.Slot(grid.Slots) {
		slots[at.Shards.ShardOf(s)] = s
	}
	write := func(through *node, s grid.Slot) error {
		at, _ := through.running()
		calls, _ := callsOf(at, nil)
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		_, err := calls.Repeat(ctx, s, slot.KindDue, slot.AppendDue(nil))
		return err
	}
	running, stop := context.WithCancel(context.Background())
	var writers sync.WaitGroup
	for number, s := range slots {
		r := w.chance()
		writers.Go(func() {
			for running.Err() == nil {
				_ = write(n, s) // fails during an election, and after the router's ten seconds
				time.Sleep(between(r, 0, 500*time.Millisecond))
			}
			err := write(cmp.Or(w.leaseHolder(number), n), s)
			w.failIf(err != nil, "a write to shard %d: %v", number, err)
		})
	}
	return func() {
		stop()
		writers.Wait()
	}
}

func (w *world) leaseHolder(group int) *node {
	for _, n := range w.nodes {
		if at, _ := n.running(); at != nil && at.Shards.Confirmed(group) {
			return n
		}
	}
	return nil
}

// leaseTerms returns the term of each group in which one of the nodes may answer reads and let accounts be cached.
func (w *world) leaseTerms(nodes []*node) map[int]uint64 {
	terms := map[int]uint64{}
	for _, n := range nodes {
		at, _ := n.running()
		for _, group := range []int{0, 1, 2, host.MetaGroup} {
			if at != nil && (at.Shards.MayGrant(group) || group == host.MetaGroup && at.Cluster.Leads()) {
				terms[group] = at.Shards.Group(group).Raft().CurrentTerm()
			}
		}
	}
	return terms
}

// awaitLeaders waits until the nodes lead all groups.
func (w *world) awaitLeaders(nodes []*node, within time.Duration) {
	w.await(within, func() string {
		if terms := w.leaseTerms(nodes); len(terms) <= w.shards {
			return fmt.Sprint("only these groups have a leader: ", terms)
		}
		return ""
	})
}

// leadersStay checks that no lease has a gap and no leader changes.
func (w *world) leadersStay(d time.Duration) {
	want := fmt.Sprint(w.leaseTerms(w.nodes))
	for began := time.Now(); time.Since(began) < d; time.Sleep(100 * time.Millisecond) {
		got := fmt.Sprint(w.leaseTerms(w.nodes))
		w.failIf(got != want, "after %v, the terms with a lease are %s, want %s", time.Since(began), got, want)
	}
}

// readsEverywhere checks that every node answers a leader read of every board without waiting for a disk.
func (w *world) readsEverywhere() {
	for _, n := range w.nodes {
		for _, b := range boards {
			c := w.newClient(3, newNumbers(3))
			c.node = n.index
			began := time.Now()
			page := leaderboard.PageRequest{Board: b.Board, Rank: 1, Limit: 1}
			_, err := c.ask(grid.Leader, leaderboard.KindPage, &page)
			took := time.Since(began)
			w.failIf(err != nil || took > time.Second, "a read on node %d took %v: %v", n.index, took, err)
		}
	}
}

// neverCutOff checks that the nodes have kept their sessions since their first start.
func (w *world) neverCutOff(nodes []*node) {
	for _, n := range nodes {
		l := n.gateway()
		w.failIf(l == nil || l.number != 1 || l.over.Load() != 0, "node %d has closed its sessions", n.index)
	}
}

func (w *world) namesSlowDisks(count int) {
	found := w.findings()
	w.failIf(!slices.Equal(found, slices.Repeat([]string{cluster.CheckSlowDisk}, count)),
		"the survey shows %v, want %d slow disks", found, count)
}

func TestSlowMajorityKeepsItsLeaders(t *testing.T) {
	parallel(t)
	for _, c := range []struct{ slow, nodes int }{{1, 1}, {2, 3}, {3, 3}, {3, 5}} {
		forSlowSyncs(t, fmt.Sprint(c.slow), c.nodes, func(w *world, sync time.Duration) {
			slowDown(w.nodes[:c.slow], sync)
			finish := w.keepWriting(w.nodes[0])
			w.leadersStay(30 * time.Second)
			w.readsEverywhere()
			w.namesSlowDisks(c.slow)
			finish()
			slowDown(w.nodes, 0)
			w.leadersStay(15 * time.Second)
			w.namesSlowDisks(0)
			w.neverCutOff(w.nodes)
		})
	}
}

// The slow node hands over, and is needed again when another node fails.
func TestSlowMinorityHandsOver(t *testing.T) {
	parallel(t)
	forSlowSyncs(t, "1", 3, func(w *world, sync time.Duration) {
		slow := w.serving(host.MetaGroup)
		fast := w.without(slow)
		slow.disk.setSlow(sync)
		finish := w.keepWriting(fast[0])
		w.awaitLeaders(fast, serviceWithin)
		w.readsEverywhere()
		time.Sleep(serviceWithin)
		w.namesSlowDisks(1)
		w.cutOff(fast[1])
		time.Sleep(2 * time.Second)
		w.awaitLeaders(w.without(fast[1]), electionWithin(sync))
		w.leadersStay(20 * time.Second)
		finish()
		w.neverCutOff(w.without(fast[1]))
	})
}

// electionWithin allows for one split vote.
func electionWithin(sync time.Duration) time.Duration { return serviceWithin + 24*sync }

func TestSlowDisksElectLeaders(t *testing.T) {
	parallel(t)
	for _, c := range []struct {
		name   string
		nodes  int
		idle   bool // no sync has been slow before the failure
		strike func(*world, *node)
	}{
		{"a crash", 3, false, crashForGood},
		{"a crash", 5, false, crashForGood},
		{"a sudden crash", 3, true, crashForGood},
		{"a pause", 3, false, pauseForGood},
		{"a sudden pause", 5, true, pauseForGood},
		{"a hung disk", 3, false, func(_ *world, n *node) { n.disk.setHang() }},
	} {
		forSlowSyncs(t, c.name, c.nodes, func(w *world, sync time.Duration) {
			lost := w.serving(host.MetaGroup)
			rest := w.without(lost)
			slowDown(w.nodes, sync)
			finish := w.keepWriting(rest[0])
			if !c.idle {
				time.Sleep(10 * time.Second)
			}
			c.strike(w, lost)
			began := time.Now()
			w.awaitLeaders(rest, electionWithin(sync))
			t.Logf("%s of %d at %v: new leaders after %v", c.name, c.nodes, sync, time.Since(began))
			w.leadersStay(2 * deadAfter)
			finish()
			w.neverCutOff(rest)
		})
	}
}

// cutOff separates some nodes from the rest, until the world is healed.
func (w *world) cutOff(some ...*node) {
	for _, a := range w.nodes {
		for _, b := range w.nodes {
			w.net.setCut(a.addr, b.addr, slices.Contains(some, a) != slices.Contains(some, b))
		}
	}
}

func crashForGood(w *world, n *node) {
	n.crash(1)
	time.Sleep(50 * time.Millisecond) // the others see the connections close
	w.cutOff(n)
}

func pauseForGood(w *world, n *node) {
	w.net.setPaused(n.addr, true)
	n.process().still.begin(false)
}

func TestSlowDisksLetANodeRestart(t *testing.T) {
	parallel(t)
	forSlowSyncs(t, "3", 3, func(w *world, sync time.Duration) {
		n := w.serving(host.MetaGroup)
		rest := w.without(n)
		slowDown(rest, sync) // the simulation cannot start a node on a slow disk
		finish := w.keepWriting(rest[0])
		time.Sleep(10 * time.Second)
		n.stop(n.gateway())
		w.await(2*electionWithin(sync), func() string {
			if n.gateway() == nil {
				return "the node has not returned"
			}
			return ""
		})
		w.awaitLeaders(w.nodes, electionWithin(sync))
		w.leadersStay(2 * deadAfter)
		finish()
		w.neverCutOff(rest)
	})
}

func TestHungDiskIsReplacedQuickly(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		hung := w.serving(host.MetaGroup)
		rest := w.without(hung)
		hung.disk.setHang()
		finish := w.keepWriting(rest[0])
		w.awaitLeaders(rest, 5*time.Second)
		finish()
		w.contains("a hung disk", cluster.CheckSlowDisk)
		w.neverCutOff(rest)
		w.repair()
	})
}

func TestSlowIdleDisksAreNamedButNoHiccup(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		slowDown(w.nodes, 2*time.Second)
		w.servesAll(w.nodes[0].gateway())
		slowDown(w.nodes, 0)
		for range 20 {
			w.leadersStay(500 * time.Millisecond)
			w.namesSlowDisks(0)
		}
		slowDown(w.nodes, 5*time.Second)
		w.leadersStay(12 * time.Second)
		w.namesSlowDisks(3)
		w.heal()
	})
}

// A minority has no meta leader either, but cannot know that the majority has none.
func TestMinorityWithoutALeaderIsCutOff(t *testing.T) {
	parallel(t)
	withCluster(t, size{5, 3}, func(w *world) {
		minority := w.nodes[:2]
		w.cutOff(minority...)
		time.Sleep(deadAfter - time.Second)
		w.failIf(minority[0].gateway() != nil || minority[1].gateway() != nil, "the minority keeps its sessions")
		w.repair()
	})
}
