package cluster

import (
	"cmp"
	"context"
	"hash/fnv"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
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

// inventory lists a surviving node's replicas and connections.
//
//codec:generate append=.append decode=.decode
type inventory struct {
	node       peer.Node `codec:"-"`
	generation uint32
	reaches    []uint32    `codec:"numbers"` // the peers that the node is connected to
	tails      []host.Tail `codec:"tail"`
}

// sentTail is a host.Tail with its wire format.
//
//codec:generate append=.append decode=.decode order=Group,Current
type sentTail struct {
	Group                int `codec:"size"`
	Term, Index, Current uint64
	At                   int64
	Voters               []uint32 `codec:"numbers"`
}

func appendTail(b []byte, t host.Tail) []byte { return (*sentTail)(&t).append(b) }

func readTail(in *pack.Cursor) (t host.Tail, err error) {
	err = (*sentTail)(&t).decode(in)
	t.Group = min(t.Group, host.MetaGroup+1)
	return t, err
}

func (n *Node) inventory() (*inventory, error) {
	tails, err := n.host.Tails()
	return &inventory{node: peer.Node{Number: n.self.number, Address: n.options.Addresses.Peer},
		generation: n.generation, reaches: n.connections.connected(), tails: tails}, err
}

// takeInventory replies to a node that is planning a forced recovery. The reply holds the number of
// this node's latest recovery, the peers that it is connected to, and where the log of each local
// replica ends (host.Tail).
func (n *Node) takeInventory(answer func([]byte)) {
	r, err := n.inventory()
	if err != nil {
		answer(refused(err))
		return
	}
	answer(done(r.append(nil)))
}

// lossTimeout is how long to wait for a node to list its replicas and connections.
const lossTimeout = 3 * time.Second

// Loss asks all nodes which replicas and connections they have, and plans a forced recovery from
// the replies.
func (n *Node) Loss(ctx context.Context) (*Loss, error) {
	own, err := n.inventory()
	if err != nil {
		return nil, err
	}
	all := []inventory{*own}
	others := *n.others.Load()
	errs := n.askEach(ctx, others, appendSubject(nil, aboutInventory, 0), lossTimeout,
		func(p peer.Node, body []byte) error {
			var r inventory
			err := parse("a node's replica inventory", body, r.decode)
			if err == nil && (r.generation >= n.generation || n.awaits(p.Number)) {
				r.node = p
				all = append(all, r)
			}
			return err
		})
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
	for _, r := range all {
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
			if slices.Contains(l.Survivors, v) {
				left++
			}
		}
		if 2*left <= len(b.Voters) {
			l.Groups = append(l.Groups, *b)
		}
	}
	slices.SortFunc(l.Groups, func(a, b LostGroup) int { return cmp.Compare(a.Group, b.Group) })
	for _, g := range l.Groups {
		l.recovery.groups = append(l.recovery.groups,
			recoveredGroup{g.From, g.Group, g.Term, g.Index, current[g.Group] + 1})
	}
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
