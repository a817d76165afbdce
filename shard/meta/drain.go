package meta

import (
	"slices"

	"github.com/thronggrid/throng/grid/fault"
)

func (c *Drain) apply(t *Topology, _ int64) (uint32, bool, error) {
	n := t.Node(c.Number)
	switch {
	case n == nil:
		return 0, false, fault.New(fault.NotFound, "the cluster knows no node %d", c.Number)
	case n.Drains == !c.Undo:
		return n.Number, false, nil
	case c.Undo:
		n.Drains = false
		return n.Number, true, nil
	case t.Level < levelMigrations:
		return n.Number, false, refused("no node is drained before the upgrade of the cluster is " +
			"ended: run 'throng admin finalise'")
	}
	open := 0
	for i := range t.Nodes {
		if o := &t.Nodes[i]; o.Number != n.Number && o.open() {
			open++
		}
	}
	for i := range t.Shards {
		if s := &t.Shards[i]; s.counts(n.Number) && len(s.Replicas) > open {
			return n.Number, false, refused("shard %d has %d replicas, and without node %d there "+
				"are %d nodes for them: start another node first", i, len(s.Replicas), n.Number,
				open)
		}
	}
	n.Drains = true
	return n.Number, true, nil
}

// ReplicaMove names the node that receives a shard's replica.
type ReplicaMove struct {
	Shard int
	To    uint32
}

// PlanDrain predicts where a drain would move a node's replicas, or returns the reason why the
// drain would be refused. The actual targets can differ if the cluster changes during the drain.
func (t *Topology) PlanDrain(node uint32) (moves []ReplicaMove, err error) {
	t = t.copied()
	if _, _, err := (&Drain{Number: node}).apply(t, 0); err != nil {
		return nil, err
	}
	p := newPlacement(t, &World{}) // at time zero, no live node counts as silent
	for shard, replicas := range p.replicas {
		if to := p.best(replicas); to != 0 && slices.Contains(replicas, node) {
			p.put(shard, swapped(replicas, node, to))
			moves = append(moves, ReplicaMove{shard, to})
		}
	}
	return moves, nil
}

// open reports whether a node may get replicas.
func (n *Node) open() bool { return n.State == Live && !n.Drains }
