package meta

import (
	"slices"

	"github.com/thronggrid/throng/grid/core/clock"
)

// movesMax limits how many shards are rebalanced at once, because each sends a snapshot. Repairs of
// under-replicated shards are exempt.
const movesMax = 4

// World is the meta leader's view of node liveness and shard leaders.
type World struct {
	// Now is the meta leader's clock, in µs.
	Now int64
	// Began is when the leader started receiving heartbeats continuously, in µs. It is reset after
	// a process pause, so that the other nodes do not appear dead.
	Began int64
	// Seen holds the arrival time of each node's last heartbeat, in µs. The meta leader's own entry
	// is always current.
	Seen map[uint32]int64
	// Leaders maps each shard to its leader. Shards with an unknown leader are omitted.
	Leaders map[int]uint32
	// Unfit, if set, reports whether a node should get no leaderships.
	Unfit func(node uint32) bool
	// Crowded lists the nodes that have recently lacked the disk space for a replica.
	Crowded []uint32
}

// A node without a heartbeat for DeadAfter/suspectDivisor is suspect. It gets no new replicas, and
// planning does not count it as live. With ten or more heartbeats in DeadAfter, that takes at least
// two lost ones.
const suspectDivisor = 4

// lastSeen returns the time (µs) from which a node's silence is measured.
func (w *World) lastSeen(n *Node) int64 {
	seen := max(n.Since, w.Began)
	if n.Since > w.Now+clock.LeadMax.Microseconds() { // a wrong clock has written it
		seen = w.Began
	}
	if n.State == Left {
		return seen
	}
	return max(seen, w.Seen[n.Number])
}

// lives reports whether a node is live and not silent.
func (w *World) lives(n *Node) bool {
	return n.State == Live && w.Now-w.lastSeen(n) <= n.DeadAfter.Microseconds()/suspectDivisor
}

// Plan returns the next commands that the meta leader should propose. They declare silent nodes
// dead, replace dead replicas, bring shards to the desired odd number of replicas, and spread
// replicas over zones and nodes. The result is empty if there is nothing to do yet. It is safe to
// call while earlier commands are in flight.
func Plan(t *Topology, w World) []Command {
	if dead := deaths(t, &w); len(dead) > 0 {
		return dead // move replicas only after the deaths are committed
	}
	p := newPlacement(t, &w)
	moving := 0
	for i := range t.Shards {
		s := &t.Shards[i]
		switch hasQuorum := p.hasQuorum(s.group()); {
		case s.Index == 0:
			// The group is still bootstrapping, so its initial members must not change.
		case !hasQuorum:
			// A group without a majority cannot change its members, so wait for a node to return.
		case s.Settled():
			if p.put(i, p.choose(s.Replicas, t.Replicas)) {
				moving++
			}
		case p.lost(s.Replicas):
			p.put(i, p.repair(s))
			moving++
		case p.refuser(s) != 0:
			// Nothing is being copied, so this shard must not hold up the others.
			p.put(i, p.redirect(s))
		default:
			moving++
		}
	}
	// Each call plans one move, and the first kind that finds one wins: drains, zones, then counts.
	better := func() bool { return p.improve(p.drained) || p.improve(p.spreadOut) || p.balance() }
	for ; moving < movesMax; moving++ {
		improved := better()
		if !improved {
			break
		}
	}
	return append(p.commands(), retirements(t)...)
}

// retirements returns Retire commands for leaving shards that own no slots.
func retirements(t *Topology) (out []Command) {
	for i := range t.Shards {
		if t.Shards[i].Leaving && !t.Table.Uses(i) {
			out = append(out, &Retire{Shard: i})
		}
	}
	return out
}

// repair returns new target replicas for a shard that lost a node during a membership change.
// Normally it replaces each dead node with a spare. If there is no spare and the dead node had not
// become a voter yet, it plans again from the current voters, which keeps their number odd.
func (p *placement) repair(s *Shard) []uint32 {
	next := p.replace(s.Replicas)
	for _, n := range next {
		if p.t.Is(n, Dead) && !slices.Contains(s.group(), n) {
			return p.choose(s.group(), p.t.Replicas)
		}
	}
	return next
}

// refuser returns a node that is to join a shard but has no disk space for it, or 0.
func (p *placement) refuser(s *Shard) uint32 {
	for _, n := range s.Replicas {
		if p.isCrowded(n) && !slices.Contains(s.Voters, n) {
			return n
		}
	}
	return 0
}

// redirect replaces a shard's refuser with a spare node, if the shard needs a new voter. A move
// that only balances the nodes keeps waiting, or balancing would undo the change again and again.
func (p *placement) redirect(s *Shard) []uint32 {
	staying := slices.DeleteFunc(slices.Clone(s.Voters),
		func(n uint32) bool { return !slices.Contains(p.open, n) })
	spare := p.best(s.Replicas)
	if len(staying) >= len(s.Replicas) || spare == 0 || p.isCrowded(spare) {
		return s.Replicas
	}
	return swapped(s.Replicas, p.refuser(s), spare)
}

// deaths returns a DeclareDead command for each node that has been silent for too long.
func deaths(t *Topology, w *World) []Command {
	var dead []Command
	for i := range t.Nodes {
		n := &t.Nodes[i]
		if n.State != Dead && w.Now-w.lastSeen(n) > n.DeadAfter.Microseconds() {
			dead = append(dead, &DeclareDead{Number: n.Number, Incarnation: n.Incarnation})
		}
	}
	return dead
}

// group returns a shard's reported voters, or its assigned replicas if there is no report yet.
func (s *Shard) group() []uint32 {
	if len(s.Voters) == 0 {
		return s.Replicas
	}
	return s.Voters
}

// placement holds the planned replicas of every shard while Plan runs.
type placement struct {
	*candidates
	replicas [][]uint32
	moved    []bool // shards already changed by this plan, which changes each at most once
}

func newPlacement(t *Topology, w *World) *placement {
	p := &placement{candidates: newCandidates(t, w.lives),
		replicas: make([][]uint32, len(t.Shards)),
		moved:    make([]bool, len(t.Shards))}
	p.crowded = w.Crowded
	for i := range t.Shards {
		p.replicas[i] = t.Shards[i].Replicas
		for _, n := range p.replicas[i] {
			p.load[n]++
		}
	}
	return p
}

// put sets a shard's planned replicas and reports whether they changed.
func (p *placement) put(i int, replicas []uint32) bool {
	if slices.Equal(replicas, p.replicas[i]) {
		return false
	}
	for _, n := range p.replicas[i] {
		p.load[n]--
	}
	for _, n := range replicas {
		p.load[n]++
	}
	p.replicas[i] = replicas
	p.moved[i] = true
	return true
}

// movable reports whether a shard can be rebalanced. All its replicas must be live, with no
// membership change in progress.
func (p *placement) movable(i int) bool {
	s := &p.t.Shards[i]
	return !p.moved[i] && s.Settled() && p.allLive(s.Replicas)
}

// improve asks the callback for a better replica set for each movable shard, and applies the first
// change. It reports whether there was a change.
func (p *placement) improve(better func([]uint32) []uint32) bool {
	for i, r := range p.replicas {
		if !p.movable(i) {
			continue
		}
		if next := better(r); !slices.Equal(next, r) {
			p.put(i, next)
			return true
		}
	}
	return false
}

// balance moves one replica between the two nodes whose replica counts differ most. The difference
// must be at least two, and the shard must not end up in fewer zones. It reports whether a replica
// was moved.
func (p *placement) balance() bool {
	shard := -1
	var from, to uint32
	gain := 1 // with a difference of one, a move would only swap the two counts
	for i, r := range p.replicas {
		if !p.movable(i) {
			continue
		}
		for _, a := range r {
			for _, b := range p.open {
				difference := p.load[a] - p.load[b]
				if difference > gain && p.maySwap(r, a, b) {
					shard = i
					from = a
					to = b
					gain = difference
				}
			}
		}
	}
	if shard >= 0 {
		p.put(shard, swapped(p.replicas[shard], from, to))
	}
	return shard >= 0
}

// maySwap reports whether node in can take over node out's replica, without costing a zone.
func (p *placement) maySwap(group []uint32, out, in uint32) bool {
	if slices.Contains(group, in) || p.isCrowded(in) {
		return false
	}
	return p.zones(swapped(group, out, in)) >= p.zones(group)
}

// commands returns a Place command for each shard that the plan changed.
func (p *placement) commands() []Command {
	var out []Command
	for i, moved := range p.moved {
		if moved {
			out = append(out, &Place{Shard: i, Replicas: p.replicas[i], Version: p.t.Version})
		}
	}
	return out
}
