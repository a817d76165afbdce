package meta

import (
	"cmp"
	"slices"
)

// Transfer is a planned change of a shard's leader.
type Transfer struct {
	Shard    int
	From, To uint32
}

// Leaders returns the transfers that balance shard leadership, so that the live nodes' counts
// differ by at most one where replica placement allows. It skips shards whose replicas are moving
// or whose leader is unknown.
func Leaders(t *Topology, w World) []Transfer {
	fit := func(n *Node) bool { return w.lives(n) && (w.Unfit == nil || !w.Unfit(n.Number)) }
	l := &leaders{candidates: newCandidates(t, fit),
		by: map[uint32][]int{}, load: map[uint32]int{}}
	for i := range t.Shards {
		n := w.Leaders[i]
		if !l.lives(n) {
			continue
		}
		l.load[n]++
		if s := &t.Shards[i]; s.Settled() && slices.Contains(s.Voters, n) {
			l.by[n] = append(l.by[n], i)
		}
	}
	for l.rebalance() {
	}
	var out []Transfer
	for n, shards := range l.by {
		for _, i := range shards {
			if w.Leaders[i] != n {
				out = append(out, Transfer{Shard: i, From: w.Leaders[i], To: n})
			}
		}
	}
	slices.SortFunc(out, func(a, b Transfer) int { return cmp.Compare(a.Shard, b.Shard) })
	return out
}

// leaders tracks which node leads which shards while transfers are planned.
type leaders struct {
	*candidates
	by   map[uint32][]int // transferable shards, by leader
	load map[uint32]int   // number of shards led, by node
}

// rebalance moves one shard leadership from a busy node to a node that leads at least two shards
// fewer. That may take a chain of transfers through other nodes. It reports whether it found such a
// move.
func (l *leaders) rebalance() bool {
	heavy := slices.Clone(l.live)
	slices.SortFunc(heavy, func(a, b uint32) int {
		return cmp.Or(cmp.Compare(l.load[b], l.load[a]), cmp.Compare(a, b))
	})
	return slices.ContainsFunc(heavy, l.rebalanceOne)
}

// step is one leadership transfer in a chain. It names a shard and the node that gives it up.
type step struct {
	from  uint32
	shard int
}

// rebalanceOne moves one leadership away from the given node, through a chain of transfers if
// necessary. It searches breadth first, so that as few shards as possible change leaders.
func (l *leaders) rebalanceOne(start uint32) bool {
	came := map[uint32]step{start: {}}
	for queue := []uint32{start}; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		if l.load[start]-l.load[from] >= 2 {
			l.transfer(came, start, from)
			return true
		}
		for _, i := range slices.Backward(l.by[from]) { // prefer newer shards, which have less data
			for _, to := range l.t.Shards[i].Voters {
				if _, known := came[to]; !known && l.lives(to) {
					came[to] = step{from, i}
					queue = append(queue, to)
				}
			}
		}
	}
	return false
}

// transfer applies the chain of leadership transfers that the search found between two nodes.
func (l *leaders) transfer(came map[uint32]step, start, end uint32) {
	l.load[start]--
	l.load[end]++
	for to := end; to != start; to = came[to].from {
		s := came[to]
		at := slices.Index(l.by[s.from], s.shard)
		l.by[s.from] = slices.Delete(l.by[s.from], at, at+1)
		l.by[to] = append(l.by[to], s.shard)
	}
}
