package meta

import (
	"cmp"
	"slices"
)

// candidates holds the nodes from which a group's members are chosen. Its methods take and return
// sorted lists of node numbers.
type candidates struct {
	t    *Topology
	live []uint32       // live nodes, sorted by number
	open []uint32       // live nodes that can accept a replica
	load map[uint32]int // number of replicas on each node

	crowded []uint32 // see World.Crowded
}

// newCandidates collects the nodes that the callback considers live.
func newCandidates(t *Topology, lives func(*Node) bool) *candidates {
	c := &candidates{t: t, load: make(map[uint32]int, len(t.Nodes))}
	for i := range t.Nodes {
		n := &t.Nodes[i]
		if !lives(n) {
			continue
		}
		c.live = append(c.live, n.Number)
		if n.open() {
			c.open = append(c.open, n.Number)
		}
	}
	return c
}

// lives reports whether a node is one of the live ones.
func (c *candidates) lives(n uint32) bool {
	_, is := slices.BinarySearch(c.live, n)
	return is
}

func (c *candidates) isCrowded(n uint32) bool { return slices.Contains(c.crowded, n) }

// odd returns the largest odd number that is at most n. Groups have odd sizes because the next even
// size needs a larger majority without tolerating more failures.
func odd(n int) int { return (n+1)/2*2 - 1 }

// size returns the target size for a group that has n members. The group grows toward the desired
// size as far as nodes are available, but a shortage of nodes never shrinks it.
func (c *candidates) size(n, wanted int) int {
	wanted = odd(wanted)
	return min(odd(max(n, min(wanted, len(c.open)))), wanted)
}

// choose returns a group's new members, reaching the desired size with as few changes as possible.
func (c *candidates) choose(group []uint32, wanted int) []uint32 {
	size := c.size(len(group), wanted)
	next := slices.Clone(group)
	for len(next) > size {
		next = without(next, c.worst(next))
	}
	next = c.replace(next)
	for len(next) < size {
		next = with(next, c.best(next)) // c.size guarantees that a spare node exists
	}
	return next
}

// replace replaces a group's dead members with spare nodes, while any are available.
func (c *candidates) replace(group []uint32) []uint32 {
	next := slices.Clone(group)
	for _, n := range group {
		if !c.t.Is(n, Dead) {
			continue
		}
		rest := without(next, n)
		if spare := c.best(rest); spare != 0 {
			next = with(rest, spare)
		}
	}
	return next
}

// best returns the node to add to a group, or 0. It prefers a node with disk space, then the
// group's least used zone, then the node with the fewest replicas.
func (c *candidates) best(group []uint32) uint32 {
	isSpare := func(n uint32) bool { return !slices.Contains(group, n) }
	hasRoom := func(n uint32) bool { return isSpare(n) && !c.isCrowded(n) }
	order := func(a, b uint32) int {
		return cmp.Or(cmp.Compare(c.inZoneOf(a, group), c.inZoneOf(b, group)),
			cmp.Compare(c.load[a], c.load[b]), cmp.Compare(a, b))
	}
	return cmp.Or(c.first(c.open, hasRoom, order), c.first(c.open, isSpare, order))
}

// worst returns the member to remove first. It prefers the least healthy node, then the group's
// most used zone, then the node with the most replicas.
func (c *candidates) worst(group []uint32) uint32 {
	return c.first(group, func(uint32) bool { return true },
		func(a, b uint32) int {
			return cmp.Or(cmp.Compare(c.rank(a), c.rank(b)),
				cmp.Compare(c.inZoneOf(b, group), c.inZoneOf(a, group)),
				cmp.Compare(c.load[b], c.load[a]), cmp.Compare(b, a))
		})
}

// first returns the node that sorts first among the nodes that pass the filter, or 0 if none
// passes.
func (c *candidates) first(
	of []uint32, want func(uint32) bool, order func(a, b uint32) int,
) (first uint32) {
	for _, n := range of {
		if !want(n) {
			continue
		}
		if first == 0 || order(n, first) < 0 {
			first = n
		}
	}
	return first
}

// rank rates a node's health: 0 if dead, 1 if stopped or silent, 2 if draining and 3 if healthy.
func (c *candidates) rank(n uint32) int {
	switch {
	case c.t.Node(n) == nil || c.t.Is(n, Dead):
		return 0
	case !c.lives(n):
		return 1
	case !slices.Contains(c.open, n):
		return 2
	}
	return 3
}

// drained replaces one draining member with a spare node. It returns the group unchanged if no
// member is draining or there is no spare.
func (c *candidates) drained(group []uint32) []uint32 {
	for _, n := range group {
		if !slices.Contains(c.open, n) {
			if spare := c.best(group); spare != 0 {
				return swapped(group, n, spare)
			}
		}
	}
	return group
}

// spreadOut moves one member from a zone with several members to a zone with none. It returns the
// group unchanged if it cannot.
func (c *candidates) spreadOut(group []uint32) []uint32 {
	out := c.worst(group)
	if out == 0 || c.inZoneOf(out, group) < 2 {
		return group
	}
	in := c.best(group)
	if in == 0 || c.inZoneOf(in, group) > 0 {
		return group
	}
	return swapped(group, out, in)
}

// zone returns a node's zone.
func (c *candidates) zone(n uint32) string {
	if at := c.t.Node(n); at != nil {
		return at.Zone
	}
	return ""
}

// inZoneOf counts the group's members in n's zone, excluding dead ones.
func (c *candidates) inZoneOf(n uint32, group []uint32) (count int) {
	zone := c.zone(n)
	for _, m := range group {
		if c.rank(m) > 0 && c.zone(m) == zone {
			count++
		}
	}
	return count
}

// zones returns the number of zones that a group spans.
func (c *candidates) zones(group []uint32) (count int) {
	for i, n := range group {
		if c.inZoneOf(n, group[:i]) == 0 {
			count++
		}
	}
	return count
}

// allLive reports whether every node in a replica group is live.
func (c *candidates) allLive(group []uint32) bool {
	return !slices.ContainsFunc(group, func(n uint32) bool { return !c.lives(n) })
}

// lost reports whether any member of a group is dead.
func (c *candidates) lost(group []uint32) bool {
	return slices.ContainsFunc(group, func(n uint32) bool { return c.t.Is(n, Dead) })
}

// hasQuorum reports whether a group has a live majority.
func (c *candidates) hasQuorum(group []uint32) bool {
	live := 0
	for _, n := range group {
		if c.lives(n) {
			live++
		}
	}
	return 2*live > len(group)
}

// with returns a copy of the set with a node added.
func with(set []uint32, n uint32) []uint32 {
	at, _ := slices.BinarySearch(set, n)
	return slices.Insert(slices.Clone(set), at, n)
}

// without returns a copy of the set with a node removed.
func without(set []uint32, n uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(set), func(m uint32) bool { return m == n })
}

// swapped returns a copy of the set in which node out is replaced by node in.
func swapped(set []uint32, out, in uint32) []uint32 { return with(without(set, out), in) }
