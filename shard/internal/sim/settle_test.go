package sim

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// foundWithin is the timeout for creating the boards. Faults also occur during startup.
	foundWithin = time.Minute
	// healWithin is how soon the cluster must accept writes after the faults end.
	healWithin = 10 * time.Second
	// settleWithin is the timeout for convergence: silent nodes are declared dead, wiped nodes rejoin, and replicas are
	// rebuilt.
	settleWithin = 8 * deadAfter
	// markedWithin is a generous bound on how long followers take to learn of a commit.
	markedWithin = time.Second
)

// heal removes all faults and starts the nodes that are down.
func (w *world) heal() {
	w.log.Info("heal")
	w.net.heal()
	for _, n := range w.nodes {
		n.mu.Lock()
		n.wrongClock.Store(w.clockShift.Load())
		n.disk.release()
		n.noDatabase.Store(false)
		n.disk.setFull(false)
		n.disk.size.Store(0)
		n.disk.setSlow(0)
		n.disk.cutAt(0, nil)
		failing, life := n.disk.failing(), n.life
		n.mu.Unlock()
		if l := n.process(); l != nil {
			n.unpause(l)
		}
		if failing {
			n.crash(life)
		}
		n.start()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.healed = time.Now()
}

// sinceHealed returns how long the world has been free of faults, or 0. Time limits count from then, not from the end
// of the fault period, because the last burst of faults outlasts the period.
func (w *world) sinceHealed() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.healed.IsZero() {
		return 0
	}
	return time.Since(w.healed)
}

// recovers fails unless all boards accept writes within healWithin of the faults ending.
func (w *world) recovers() {
	began := time.Now()
	if !w.newClient(2, newNumbers(2)).create() {
		w.describe()
		w.failIf(true, "no write succeeds in the healed world")
	}
	w.failIf(time.Since(began) > healWithin,
		"the healed world took its first writes after %v", time.Since(began))
}

// await polls until the callback reports no problem (an empty string), and fails the run on timeout.
func (w *world) await(within time.Duration, amiss func() string) {
	var problem string
	for until := time.Now().Add(within); time.Now().Before(until) && w.failed() == nil; {
		if problem = amiss(); problem == "" {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	w.describe()
	w.failIf(true, "after %v %s", within, problem)
}

// describe logs the state of the nodes and their groups.
func (w *world) describe() {
	for _, s := range w.net.describe() {
		w.log.Info("network", "says", s)
	}
	for _, n := range w.nodes {
		at, life := n.running()
		if at == nil {
			w.log.Info("serves nothing", "node", n.index, "life", life)
			continue
		}
		table := at.Shards.Table()
		w.log.Info("table", "node", n.index, "version", table.Version, "topology",
			at.Topology.Topology().Version, "migrations", fmt.Sprintf("%+v", table.Migrations()))
		for i := range w.shards {
			if state := at.Shards.Machine(i); state != nil {
				w.log.Info("moving", "node", n.index, "shard", i, "all", fmt.Sprintf("%+v", state.Moving()))
			}
			s, _ := at.Shards.Status(i)
			w.log.Info("status", "node", n.index, "number", at.Cluster.Number(), "shard", i,
				"is", fmt.Sprintf("%+v", s))
		}
	}
}

// settles waits until all nodes serve and all groups match the topology.
func (w *world) settles() {
	w.await(settleWithin, w.unsettled)
	moved := 0
	for s := range grid.Slot(grid.Slots) {
		if w.topology().Table.Since(s) > 0 {
			moved++
		}
	}
	w.count("slots that moved", moved)
}

func (w *world) unsettled() string {
	for _, n := range w.nodes {
		if at, _ := n.running(); at == nil {
			return fmt.Sprintf("node %d does not serve", n.index)
		}
	}
	t := w.topology()
	live := 0
	for i := range t.Nodes {
		if t.Nodes[i].State == meta.Live {
			live++
		}
	}
	if live != len(w.nodes) {
		return fmt.Sprintf("%d nodes are live, of %d", live, len(w.nodes))
	}
	if w.resume(t) {
		return "slots wait for an operator"
	}
	if drained := w.undrain(t); drained != 0 {
		return fmt.Sprintf("node %d is drained", drained)
	}
	voters, learners := meta.Voters(t)
	if !slices.Equal(voters, t.Meta.Voters) || !slices.Equal(learners, t.Meta.Learners) {
		return fmt.Sprintf("the meta group has the voters %v and learners %v, wanted are %v and %v",
			t.Meta.Voters, t.Meta.Learners, voters, learners)
	}
	wanted := min(len(w.nodes), t.Replicas)
	for i := range t.Shards {
		s := &t.Shards[i]
		if s.Retired() {
			continue
		}
		if s.Leaving && !t.Table.Uses(i) {
			return fmt.Sprintf("shard %d was to end", i)
		}
		lost := slices.ContainsFunc(s.Replicas, func(n uint32) bool { return !t.Is(n, meta.Live) })
		if len(s.Replicas) != wanted || lost || !s.Settled() && len(w.nodes) > 1 {
			return fmt.Sprintf("shard %d is at %v, wanted are %d replicas, at %v", i, s.Voters,
				wanted, s.Replicas)
		}
	}
	return w.unmoved(t.Table)
}

// unmoved describes an unfinished slot migration, or returns "".
func (w *world) unmoved(t *shard.Table) string {
	if all := t.Migrations(); len(all) > 0 {
		return fmt.Sprintf("%d slots are on their way, as %+v", len(all), all[0])
	}
	for _, n := range w.nodes {
		at, _ := n.running()
		for number := range t.Shards() {
			if at == nil || at.Shards.Machine(number) == nil {
				continue
			}
			if all := at.Shards.Machine(number).Moving(); len(all) > 0 {
				return fmt.Sprintf("shard %d has a slot that is moving: %+v", number, all[0])
			}
		}
	}
	return ""
}

// topology returns the newest topology known to any running node.
func (w *world) topology() *meta.Topology {
	newest := new(meta.Topology)
	for _, n := range w.nodes {
		if at, _ := n.running(); at != nil {
			if t := at.Topology.Topology(); t.Version > newest.Version {
				newest = t
			}
		}
	}
	return newest
}

// agrees waits until all replicas of every group have equal digests. The timeout allows for a node that restarts late
// after being declared dead. Matches keep writing, so the digests are taken at a common log index (see host.Host.Mark).
func (w *world) agrees() {
	w.await(settleWithin, func() string {
		before := w.mark()
		time.Sleep(markedWithin)
		return w.disagreement(before)
	})
}

// mark asks all shards to compute digests. It returns each shard's highest applied index before the request.
func (w *world) mark() map[int]uint64 {
	before := make(map[int]uint64)
	for i := range w.topology().Shards {
		for _, n := range w.nodes {
			if at, _ := n.running(); at != nil {
				s, _ := at.Shards.Status(i)
				before[i] = max(before[i], s.Applied)
			}
		}
		for _, n := range w.nodes {
			if at, _ := n.running(); at != nil {
				at.Shards.Mark(i)
			}
		}
	}
	return before
}

func (w *world) disagreement(before map[int]uint64) string {
	t := w.topology()
	for i := range t.Shards {
		var states []string
		for _, n := range w.nodes {
			at, _ := n.running()
			if at == nil {
				return fmt.Sprintf("node %d does not serve", n.index)
			}
			s, has := at.Shards.Status(i)
			if !has {
				continue
			}
			if s.Digest.Index <= before[i] {
				return fmt.Sprintf("node %d has not come to a mark of shard %d", n.index, i)
			}
			states = append(states, fmt.Sprintf("%d:%x", s.Digest.Index, s.Digest.Sum))
		}
		if len(states) != len(t.Shards[i].Replicas) || len(slices.Compact(slices.Clone(states))) > 1 {
			return fmt.Sprintf("the replicas of shard %d, which are to be on %v, are %q", i,
				t.Shards[i].Replicas, states)
		}
	}
	for _, n := range w.nodes {
		if at, _ := n.running(); at == nil || at.Topology.Topology().Version != t.Version {
			return fmt.Sprintf("node %d has another version of the topology", n.index)
		}
	}
	return ""
}

// survey keeps checking that all nodes have the same topology for each version, until the returned function is called.
func (w *world) survey() (end func()) {
	over, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(200 * time.Millisecond)
		defer tick.Stop()
		was, known := new(meta.Topology), make(map[uint64]*meta.Topology)
		for {
			select {
			case <-tick.C:
				w.sameTopologies(known)
				t := w.topology()
				w.compare(was, t)
				was = t
			case <-over:
				return
			}
		}
	}()
	return func() {
		close(over)
		<-ended
	}
}

// sameTopologies fails if a node's topology differs from an earlier one with the same version.
func (w *world) sameTopologies(known map[uint64]*meta.Topology) {
	for _, n := range w.nodes {
		at, _ := n.running()
		if at == nil {
			continue
		}
		is := at.Topology.Topology()
		was := known[is.Version]
		if was == nil {
			known[is.Version] = is
			continue
		}
		w.failIf(is != was && !bytes.Equal(is.Append(nil), was.Append(nil)),
			"the topologies of version %d differ: %+v and, on node %d, %+v", is.Version, *was, n.index, *is)
	}
}

func (w *world) compare(was, is *meta.Topology) {
	if is.Version <= was.Version {
		return
	}
	for i := range is.Nodes {
		if n := &is.Nodes[i]; n.State == meta.Dead && !was.Is(n.Number, meta.Dead) {
			w.count("nodes declared dead", 1)
		}
	}
	for i := range was.Shards {
		if !slices.Equal(was.Shards[i].Replicas, is.Shards[i].Replicas) {
			w.count("replicas relocated", 1)
		}
	}
}
