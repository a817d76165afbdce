package sim

import (
	"math/rand/v2"
	"slices"
	"time"
)

func (w *world) faults() {
	r := w.chance()
	for w.faulty() && w.failed() == nil {
		for range 1 + r.IntN(4) { // more faults in a row would stop all progress
			time.Sleep(between(r, 300*time.Millisecond, 4*time.Second))
			w.strike(r)
		}
		time.Sleep(between(r, 2*time.Second, 10*time.Second))
	}
}

// faultKind is one type of fault that the simulation can inject.
type faultKind struct {
	name   string // plural noun that labels the fault in statistics
	share  int    // relative probability of this fault
	strike strike
}

// strike injects a fault at a node. It returns false if that is not possible now.
type strike func(w *world, n *node, life int, r *rand.Rand) bool

var faults = []faultKind{
	{"power cuts", 1, func(_ *world, n *node, life int, _ *rand.Rand) bool { return n.crash(life) }},
	{"power cuts before a sync", 1, cutAtSync},
	{"power cuts of all nodes", 1, blackout},
	{"disks that failed", 1, func(_ *world, n *node, life int, _ *rand.Rand) bool {
		return n.whileAlive(life, func() { n.disk.setFail() })
	}},
	{"disks that hung", 1, func(w *world, n *node, life int, r *rand.Rand) bool {
		return w.hang(n, life, between(r, time.Second, 8*time.Second))
	}},
	{"slow disks", 1, slowDisk},
	{"times when all disks were slow", 1, slowDisks},
	{"full disks", 2, func(w *world, n *node, _ int, r *rand.Rand) bool {
		w.fill(n, between(r, 500*time.Millisecond, 8*time.Second))
		return true
	}},
	{"partitions", 1, func(w *world, n *node, _ int, r *rand.Rand) bool {
		return w.isolate(n, bothWays, between(r, time.Second, 2*deadAfter))
	}},
	{"one-way partitions", 2, func(w *world, n *node, _ int, r *rand.Rand) bool {
		return w.isolate(n, fromIt+directions(r.IntN(2)), between(r, time.Second, 2*deadAfter))
	}},
	{"broken links", 2, breakLink},
	{"wrong clocks", 1, wrongClock},
	{"times of a bad network", 1, badNetwork},
	{"pauses", 1, func(w *world, n *node, _ int, r *rand.Rand) bool {
		return w.pause(n, between(r, time.Second, 2*deadAfter), false)
	}},
	{"machines that slept", 1, func(w *world, n *node, _ int, r *rand.Rand) bool {
		return w.pause(n, between(r, time.Second, 2*deadAfter), true)
	}},
	{"leaders that did not notice", 7, depose},
	{"hand-overs", 1, handOver},
	{"restarts", 1, restart},
	{"slots sent to other shards", 3, withOldTables(sendSlots)},
	{"shards added or removed", 1, withOldTables(reshard)},
	{"nodes drained", 1, drain},
	{"disks that were lost", 1, wipe},
	{"disks that went back", 3, goBack},
	{"damaged snapshots", 2, damageSnapshot},
	{"damaged files", 2, damageAnyFile},
	{"disks with little room", 2, shrinkDisk},
	{"nodes without the database", 1, loseDatabase},
}

// strike injects one fault, preferably at a leader.
func (w *world) strike(r *rand.Rand) {
	n := w.nodes[r.IntN(len(w.nodes))]
	if l := w.leader(r); l != nil && r.IntN(2) == 0 {
		n = l
	}
	_, life := n.running()
	f := pick(r)
	struck := f.strike(w, n, life, r)
	w.log.Info("strike", "what", f.name, "node", n.index, "struck", struck)
	if struck {
		w.count(f.name, 1)
	}
}

// pick chooses a random fault, weighted by its share.
func pick(r *rand.Rand) *faultKind {
	all := 0
	for i := range faults {
		all += faults[i].share
	}
	at := r.IntN(all)
	for i := range faults {
		if at -= faults[i].share; at < 0 {
			return &faults[i]
		}
	}
	return nil
}

// cutAtSync cuts a node's power just before one of its next syncs.
func cutAtSync(_ *world, n *node, life int, r *rand.Rand) bool {
	return n.whileAlive(life, func() { n.disk.cutAt(1+r.IntN(20), func() { n.crash(life) }) })
}

// blackout cuts the power of all nodes at once.
func blackout(w *world, _ *node, _ int, _ *rand.Rand) bool {
	for _, n := range w.nodes {
		_, life := n.running()
		n.crash(life)
	}
	return true
}

// hang blocks a node's disk syncs for the duration d.
func (w *world) hang(n *node, life int, d time.Duration) bool {
	return n.whileAlive(life, func() {
		n.disk.setHang()
		w.later(d, n.disk.release)
	})
}

// slowDisk temporarily slows down a node's disk syncs.
func slowDisk(w *world, n *node, life int, r *rand.Rand) bool {
	return n.whileAlive(life, func() {
		d := n.disk
		d.setSlow(between(r, 10*time.Millisecond, 500*time.Millisecond))
		w.later(between(r, time.Second, 8*time.Second), func() { d.setSlow(0) })
	})
}

// slowDisks temporarily slows down the syncs of all running nodes alike.
func slowDisks(w *world, _ *node, _ int, r *rand.Rand) bool {
	sync := slowSyncs[r.IntN(len(slowSyncs))]
	lasts := between(r, 2*time.Second, 12*time.Second)
	for _, n := range w.nodes {
		_, life := n.running()
		n.whileAlive(life, func() {
			d := n.disk
			d.setSlow(sync)
			w.later(lasts, func() { d.setSlow(0) })
		})
	}
	return true
}

// directions selects which of a node's traffic is cut.
type directions int

const (
	bothWays directions = iota
	fromIt
	toIt
)

// isolate cuts a node off from the others.
func (w *world) isolate(n *node, which directions, d time.Duration) bool {
	set := func(cut bool) {
		for _, o := range w.nodes {
			if o != n {
				w.net.setCut(n.addr, o.addr, cut && which != toIt)
				w.net.setCut(o.addr, n.addr, cut && which != fromIt)
			}
		}
	}
	set(true)
	w.later(d, func() { set(false) })
	return len(w.nodes) > 1
}

// breakLink drops the packets from one node to one other.
func breakLink(w *world, n *node, _ int, r *rand.Rand) bool {
	to := w.nodes[r.IntN(len(w.nodes))]
	w.net.setCut(n.addr, to.addr, to != n)
	w.later(between(r, time.Second, 3*deadAfter), func() { w.net.setCut(n.addr, to.addr, false) })
	return to != n
}

// wrongClock sets one system clock of a complete cluster days ahead or back.
func wrongClock(w *world, n *node, _ int, r *rand.Rand) bool {
	wrong := func(o *node) bool { return o.wrongClock.Load() != w.clockShift.Load() }
	if len(w.nodes) == 1 || slices.ContainsFunc(w.nodes, wrong) || w.unsettled() != "" {
		return false
	}
	by := between(r, -10*day, 40*day)
	if n.mayBeAsleep() { // leases assume that the clock shows a sleep, and setting it back would hide one
		by = by.Abs()
	}
	n.wrongClock.Add(by.Microseconds())
	w.later(between(r, time.Second, 2*deadAfter), func() { n.wrongClock.Store(w.clockShift.Load()) })
	return true
}

// badNetwork randomizes the network's latency and the probability that a message breaks its connection.
func badNetwork(w *world, _ *node, _ int, r *rand.Rand) bool {
	w.net.setWeather(0.02*r.Float64(), between(r, 2*time.Millisecond, 100*time.Millisecond))
	return len(w.nodes) > 1
}

// depose makes a leader lose its leadership without noticing. It hangs the leader's disk, which blocks Raft, so the
// node keeps answering reads until its lease expires. Often depose also partitions the node, or delays the last replies
// from its followers.
func depose(w *world, _ *node, _ int, r *rand.Rand) bool {
	n := w.leader(r)
	if n == nil || len(w.nodes) == 1 {
		return false
	}
	_, life := n.running()
	d := between(r, 4*time.Second, 9*time.Second)
	w.hang(n, life, d)
	if r.IntN(2) == 0 {
		w.net.setLate("", n.addr, between(r, 300*time.Millisecond, 2*time.Second))
		time.Sleep(between(r, 100*time.Millisecond, 400*time.Millisecond))
		w.later(d, func() { w.net.setLate("", n.addr, 0) })
	}
	if r.IntN(3) > 0 {
		w.isolate(n, directions(r.IntN(3)), d)
	}
	return true
}

// handOver makes a node transfer its leadership of a group.
func handOver(w *world, _ *node, _ int, r *rand.Rand) bool {
	n := w.leader(r)
	if n == nil || len(w.nodes) == 1 {
		return false
	}
	at, _ := n.running()
	for _, g := range r.Perm(w.shards) {
		if at != nil && at.Shards.Serving(g) {
			at.Shards.Group(g).Raft().LeadershipTransfer()
			return true
		}
	}
	return false
}

// restart stops a node cleanly; it is started again later.
func restart(_ *world, n *node, _ int, _ *rand.Rand) bool {
	l := n.gateway()
	if l != nil {
		n.stop(l)
	}
	return l != nil
}

// wipe erases a node's disk and lets it rejoin.
func wipe(w *world, n *node, _ int, _ *rand.Rand) bool {
	at, life := n.running()
	return at != nil && w.canLoseDisk(n) && n.wipe(life)
}

// canLoseDisk reports whether all groups are fully replicated on intact disks, because losing two may lose data.
func (w *world) canLoseDisk(n *node) bool {
	isDamaged := func(o *node) bool { return o.isDamaged.Load() }
	return len(w.nodes) > 1 && w.unsettled() == "" && !slices.ContainsFunc(w.without(n), isDamaged)
}

// restartLater restarts a node after a random delay, sometimes long enough to be declared dead. The delay is short once
// faults have ended.
func (w *world) restartLater(n *node) {
	r := w.chance()
	most := 5 * time.Second
	switch {
	case !w.faulty():
		most = time.Second
	case r.IntN(8) == 0:
		most = 2 * deadAfter
	}
	w.later(between(r, 100*time.Millisecond, most), func() {
		// After a violation, a node that cannot start would restart until the memory is full.
		if w.failed() == nil {
			n.start()
		}
	})
}

// later runs f in the background after a delay. The simulation waits for f before it ends.
func (w *world) later(d time.Duration, f func()) {
	w.background.Go(func() {
		time.Sleep(d)
		f()
	})
}
