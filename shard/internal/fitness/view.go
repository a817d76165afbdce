package fitness

import (
	"maps"
	"slices"
)

// searchMax limits the sets of nodes that NewView compares. It covers every case up to nine nodes.
const searchMax = 256

// View is a decision about which nodes serve.
type View struct {
	Reports
	serving []uint32 // nil if no node can lead the meta group
}

// NewView chooses the nodes that serve, given the voters of the meta group and of each shard. These
// nodes have good clocks, and no broken link between them.
func NewView(all Reports, meta []uint32, shards [][]uint32) *View {
	v, best, tried := &View{Reports: all}, []int(nil), 0
	nodes := slices.DeleteFunc(slices.Sorted(maps.Keys(all)),
		func(n uint32) bool { return all[n].ClockWrong })
	broken := make(map[uint32][]uint32)
	for _, n := range nodes {
		broken[n] = all.Broken(n)
	}
	var search func(set []uint32)
	search = func(set []uint32) {
		worst, most := uint32(0), 1
		for _, n := range set {
			links := count(broken[n], func(o uint32) bool { return slices.Contains(set, o) })
			if links >= most {
				worst, most = n, links
			}
		}
		switch {
		case tried == searchMax:
		case worst != 0: // either this node stays out, or all that it cannot reach
			search(without(set, worst))
			search(without(set, broken[worst]...))
		default:
			tried++
			s := all.score(set, shards)
			if all.canLead(set, meta) && slices.Compare(s, best) > 0 {
				v.serving, best = set, s
			}
		}
	}
	search(nodes)
	return v
}

// score rates a set of nodes. The last three criteria avoid moving players: a node that cannot
// reach the meta leader is about to close its sessions anyway, and a node that keeps stalling
// breaks its own links.
func (all Reports) score(set []uint32, shards [][]uint32) []int {
	return []int{
		count(shards, func(voters []uint32) bool { return all.canLead(set, voters) }),
		len(set),
		count(set, func(n uint32) bool { return all[n].Serving }),
		count(set, func(n uint32) bool { return all[n].LeadsMeta }),
		count(set, func(n uint32) bool { return !all[n].Stalling }),
	}
}

func (all Reports) canLead(set, voters []uint32) bool {
	return slices.ContainsFunc(voters,
		func(n uint32) bool { return slices.Contains(set, n) && all.HasQuorum(n, voters) })
}

func without(set []uint32, out ...uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(set),
		func(n uint32) bool { return slices.Contains(out, n) })
}

// Excludes reports whether a node must leave the players to the others. That is never asked of a
// majority: partial service on all nodes is better than sending most players away.
func (v *View) Excludes(node uint32) bool {
	if !v.Outside(node) {
		return false
	}
	outside := count(slices.Collect(maps.Keys(v.Reports)), v.Outside)
	return 2*outside <= len(v.Reports)
}

// Outside reports whether a node is not among those that were chosen to serve.
func (v *View) Outside(node uint32) bool {
	r := v.Reports[node]
	return r != nil && (r.ClockWrong || v.serving != nil && !slices.Contains(v.serving, node))
}

// The ranks of a possible leader, from the best.
const (
	healthy = iota
	slow
	excluded
	wrongClock
	unable
)

func (v *View) rank(node uint32, voters []uint32) int {
	switch r := v.Reports[node]; {
	case !v.HasQuorum(node, voters):
		return unable
	case r.ClockWrong:
		return wrongClock
	case v.Outside(node):
		return excluded
	case v.impairedAmong(node, voters):
		return slow
	}
	return healthy
}

// Unfit reports whether a node should get no leaderships.
func (v *View) Unfit(node uint32) bool {
	return v.Outside(node) || v.Reports[node] != nil && v.Reports[node].Impaired()
}

// Successors returns the voters to which a group's leader should hand over, or nil if no voter
// would be a better leader. If the leader reaches none of the best, a common neighbour passes the
// leadership on. There is one, because both reach a majority.
func (v *View) Successors(leader uint32, voters []uint32) (direct []uint32) {
	best := unable
	for _, n := range voters {
		best = min(best, v.rank(n, voters))
	}
	if v.rank(leader, voters) <= best {
		return nil
	}
	var between []uint32
	for _, n := range voters {
		leadsOn := func(to uint32) bool { return v.reaches(n, to) && v.rank(to, voters) == best }
		switch {
		case n == leader || !v.reaches(leader, n) || !v.HasQuorum(n, voters):
		case leadsOn(n):
			direct = append(direct, n)
		case slices.ContainsFunc(voters, leadsOn):
			between = append(between, n)
		}
	}
	if direct == nil {
		return between
	}
	return direct
}
