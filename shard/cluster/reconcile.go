package cluster

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// reconciler holds the meta leader's state between calls to Node.reconcile, which proposes topology
// changes and balances shard leaders.
type reconciler struct {
	inFlight atomic.Int32 // number of proposed commands that await a result
	next     int64        // earliest time for the next leader balancing, in µs
}

// balancePause is the delay between rounds of leader balancing. It gives heartbeats time to report
// the results of the previous round.
const balancePause = 2 * time.Second

// reconcile proposes the needed topology changes and balances leaders. It may be interrupted at any
// point, because the next round plans from scratch.
func (n *Node) reconcile() {
	s, _ := n.host.Status(host.MetaGroup)
	now := n.clock.Micros()
	if !n.heartbeats.leads(s.Serves, s.Term, now) {
		return
	}
	if n.rec.inFlight.Load() > 0 {
		return
	}
	t := n.meta.Topology()
	w := n.world(t, now)
	commands := append(w.reports, meta.Plan(t, w.World)...)
	if c := n.updateKeys(t); c != nil {
		commands = append(commands, c)
	}
	for _, c := range commands {
		n.rec.inFlight.Add(1)
		n.host.Propose(c.Kind(), c.Append(nil), func(_ []byte, err error) {
			n.rec.inFlight.Add(-1)
			if err != nil {
				n.log.Debug("a topology change was rejected", "kind", c.Kind(), "error", err)
			}
		})
	}
	if len(commands) == 0 && now >= n.rec.next {
		n.balance(t, &w, now)
	}
}

// balance requests leadership transfers if leaders are unevenly distributed.
func (n *Node) balance(t *meta.Topology, w *world, now int64) {
	for _, m := range meta.Leaders(t, w.World) {
		if !n.judge.verdict.Load().ElectsQuickly(m.To, t.Shards[m.Shard].Voters) {
			continue // balance is not worth seconds without a leader
		}
		n.rec.next = now + balancePause.Microseconds()
		order := transfer{group: m.Shard, term: w.terms[m.Shard], to: m.To}
		if from := w.World.Leaders[m.Shard]; from == n.self.number {
			n.transfers.add(order)
		} else {
			n.peers.Call(from, peer.Members, encode(&order), func([]byte, error) {})
		}
	}
}

// world is the meta leader's view of which nodes are alive and which node leads each shard. It is
// derived from heartbeats.
type world struct {
	meta.World
	terms   map[int]uint64 // the leader's term, by shard
	reports []meta.Command // Raft membership changes to record in the topology
}

// world builds the cluster's current state from the latest heartbeats.
func (n *Node) world(t *meta.Topology, now int64) world {
	by, from := n.heartbeats.all()
	from = max(from, n.host.LeaseSince(host.MetaGroup)) // see vacancy.go
	w := world{terms: make(map[int]uint64),
		Now: now, Began: from, Unfit: n.unfit,
		Seen: make(map[uint32]int64), Leaders: make(map[int]uint32)}
	for node, s := range by {
		w.Seen[node] = s.at
		if s.heartbeat.crowded {
			w.Crowded = append(w.Crowded, node)
		}
		for i := range s.heartbeat.replicas {
			if r := &s.heartbeat.replicas[i]; r.Leads {
				w.noteLeader(t, node, r)
			}
		}
	}
	return w
}

// noteLeader records the term and Raft configuration from a group leader's heartbeat.
func (w *world) noteLeader(t *meta.Topology, node uint32, r *Replica) {
	c := meta.Configuration{Term: r.Term, Index: r.Index,
		Voters: sorted(r.Voters), Learners: sorted(r.Learners)}
	var was *meta.Configuration
	switch {
	case r.Group == host.MetaGroup:
		was = &t.Meta
	case r.Group < len(t.Shards):
		was = &t.Shards[r.Group].Configuration
	default:
		return
	}
	if r.Group != host.MetaGroup && r.Term >= w.terms[r.Group] {
		w.terms[r.Group] = r.Term
		w.Leaders[r.Group] = node
	}
	// Record a new Raft term even if the members are unchanged. A node drops a removed replica only
	// after the topology has caught up with that replica's term.
	changedInTerm := c.Term == was.Term && !same(&c, was)
	if c.Term > was.Term || changedInTerm {
		w.reports = append(w.reports, &meta.Report{Shard: r.Group, Configuration: c})
	}
}

// same reports whether two configurations are equal, ignoring the term.
func same(a, b *meta.Configuration) bool {
	return a.Index == b.Index && slices.Equal(a.Voters, b.Voters) &&
		slices.Equal(a.Learners, b.Learners)
}

func sorted(numbers []uint32) []uint32 { return slices.Sorted(slices.Values(numbers)) }
