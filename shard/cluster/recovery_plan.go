package cluster

import (
	"cmp"
	"context"
	"hash/fnv"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// Loss describes the nodes and groups that a cluster has lost, as seen from one node, and what a
// forced recovery would keep.
type Loss struct {
	// Plan is a hash of the recovery plan. Recover fails if the plan has changed since.
	Plan uint64
	// Recoveries counts earlier recoveries. Pending is true if the latest is still waiting for
	// survivors.
	Recoveries int
	Pending    bool
	Asked      uint32 // the node that produced this report
	Survivors  []uint32
	Lost       []LostNode
	// Unsure is true if the queried node has no topology yet. The node then knows only the shards
	// that some survivor has a replica of, so Groups may be incomplete.
	Unsure bool
	// Groups lists the Raft groups that no longer have a majority of their voters.
	Groups []LostGroup
	// Refusal explains why the cluster cannot, or must not, be recovered by force; nil if it can.
	Refusal error

	recovery recovery
}

// LostNode is a node that does not answer.
type LostNode struct {
	peer.Node
	Silent time.Duration // time since the last connection, or since this node started
}

// LostGroup is a Raft group that has lost its quorum of voters.
type LostGroup struct {
	// Tail describes where the log of the most up-to-date surviving replica ends. Its Index is 0 if
	// no replica survives.
	host.Tail
	From uint32 // the surviving node whose replica the group is rebuilt from
}

// Loss asks all nodes which replicas and connections they have, and plans a forced recovery from
// the replies.
func (n *Node) Loss(ctx context.Context) (*Loss, error) {
	own, err := n.inventory(n.self.number)
	if err != nil {
		return nil, err
	}
	others := *n.others.Load()
	all, errs := n.askInventories(ctx, others)
	all = slices.DeleteFunc(all, func(r inventory) bool {
		return r.generation < n.generation && !n.awaits(r.node.Number)
	})
	all = append(all, *own)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	t := n.meta.Topology()
	l := &Loss{Asked: n.self.number, Recoveries: int(n.generation >> randomBits),
		Pending: n.recovering.Load(), Unsure: t.Version == 0,
		recovery: recovery{generation: (n.generation>>randomBits + 1) << randomBits}}
	for i, p := range others {
		// Skip nodes that were already declared dead or whose address was reused.
		if errs[i] != nil && p.Address != "" && !t.Is(p.Number, meta.Dead) {
			l.Lost = append(l.Lost, LostNode{p,
				n.connections.silent(p.Number, n.clock.Micros(), n.began)})
		}
	}
	slices.SortFunc(all,
		func(a, b inventory) int { return cmp.Compare(a.node.Number, b.node.Number) })
	l.findLostGroups(all, t)
	l.Refusal = l.refuse(all, n.options.DeadAfter, n.generation)
	hash := fnv.New64a()
	hash.Write(l.recovery.append(nil))
	l.Plan = hash.Sum64()
	return l, nil
}

// findLostGroups finds the groups without a majority, and the best replica of each.
func (l *Loss) findLostGroups(all []inventory, t *meta.Topology) {
	best, current := map[int]*LostGroup{}, map[int]uint64{}
	mayVote := map[uint32]bool{}
	for _, r := range all {
		mayVote[r.node.Number] = !r.isBehind
		l.Survivors = append(l.Survivors, r.node.Number)
		l.recovery.survivors = append(l.recovery.survivors, r.node)
		for _, tail := range r.tails {
			current[tail.Group] = max(current[tail.Group], tail.Current, tail.Term)
			b := best[tail.Group]
			if b == nil || tail.Term > b.Term || tail.Term == b.Term && tail.Index > b.Index {
				best[tail.Group] = &LostGroup{tail, r.node.Number}
			}
		}
	}
	for i := range t.Shards { // shards without any replica restart empty, spread over the survivors
		if best[i] == nil && !t.Shards[i].Retired() {
			at := &t.Shards[i]
			best[i] = &LostGroup{host.Tail{Group: i, Voters: at.Voters},
				l.Survivors[i%len(l.Survivors)]}
			current[i] = at.Term
		}
	}
	for _, b := range best {
		left := 0
		for _, v := range b.Voters {
			if mayVote[v] {
				left++
			}
		}
		if 2*left <= len(b.Voters) {
			l.Groups = append(l.Groups, *b)
		}
	}
	slices.SortFunc(l.Groups, func(a, b LostGroup) int { return cmp.Compare(a.Group, b.Group) })
	var tails []host.Tail
	for _, g := range l.Groups {
		tails = append(tails, g.Tail)
		l.recovery.groups = append(l.recovery.groups,
			recoveredGroup{g.From, g.Group, g.Term, g.Index, current[g.Group] + 1})
	}
	l.recovery.keptUntil = oldestCommand(tails)
}

// refuse returns the reason why a forced recovery is not allowed, or nil.
func (l *Loss) refuse(all []inventory, deadAfter time.Duration, generation uint32) error {
	for _, r := range all {
		if r.generation > generation {
			return fault.New(fault.FailedPrecondition, "node %d took part in a newer recovery "+
				"than this node: run the command on node %d", r.node.Number, r.node.Number)
		}
	}
	if len(l.Groups) == 0 && !l.Pending {
		return fault.New(fault.FailedPrecondition, "all shards have a majority of their replicas")
	}
	if l.Recoveries == recoveriesMax {
		return fault.New(fault.ResourceExhausted, "the cluster has reached the limit of %d "+
			"forced recoveries: restore a backup into a new cluster", recoveriesMax)
	}
	for _, lost := range l.Lost {
		if wait := deadAfter - lost.Silent; wait > 0 {
			return fault.New(fault.FailedPrecondition, "node %d was last seen %v ago and may "+
				"come back by itself: retry in %v", lost.Number, lost.Silent.Round(time.Second),
				wait.Round(time.Second)+time.Second)
		}
	}
	for _, r := range all {
		for _, other := range r.reaches {
			if !slices.Contains(l.Survivors, other) {
				return fault.New(fault.FailedPrecondition, "node %d is connected to node %d but "+
					"unreachable from here: make sure that all running nodes can reach each other",
					other, r.node.Number)
			}
		}
	}
	return nil
}
