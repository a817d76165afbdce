package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
)

// CheckDamage is the check that fails while a node has a damaged replica.
const CheckDamage = "damage"

const (
	// repairPause is the delay between attempts to repair a replica.
	repairPause = time.Second
	// A voter may lag by repairLagMax entries and still count as a complete copy.
	repairLagMax = 1024
)

// keepRepairing replaces each damaged replica with a new copy from its shard's leader.
func (n *Node) keepRepairing() {
	for {
		select {
		case <-n.host.DamageFound():
		case <-n.stop:
			return
		}
		for all := n.host.Damages(); len(all) > 0; all = n.host.Damages() {
			for _, d := range all {
				if err := n.repair(d); err != nil {
					n.log.Warn("failed to repair a replica", "shard", d.Group, "error", err)
				}
			}
			if !clock.Wait(n.clock, repairPause, n.stop) {
				return
			}
		}
	}
}

// repair takes the next step in replacing a replica, if that is safe now.
func (n *Node) repair(d host.Damage) error {
	s, err := n.QuickSurvey(context.Background())
	if err != nil {
		return nil // the topology is not known yet
	}
	leader, others := s.copiesOf(d.Group)
	if leader == s.Self {
		isHeir := func(c shardCopy) bool { return c.current && c.intact }
		if i := slices.IndexFunc(others, isHeir); i >= 0 {
			n.transfers.add(transfer{group: d.Group, to: others[i].node})
		}
		return nil
	}
	if leader == 0 || s.hasDamage(leader, d.Group) {
		return nil
	}
	// A replica that still works is kept while the majority needs it, so damaged ones take turns.
	mustWait := func(c shardCopy) bool { return !c.current || !c.intact && c.node < s.Self }
	if !d.Halted && slices.ContainsFunc(others, mustWait) {
		return nil
	}
	n.log.Warn("replacing a damaged replica with a copy from the leader", "shard", d.Group)
	defer n.kick()
	return n.host.Drop(d.Group)
}

// shardCopy is the state of one voter's replica.
type shardCopy struct {
	node    uint32
	current bool // it runs, and is not far behind the leader
	intact  bool // it has reported no damage
}

// copiesOf returns a shard's leader, or 0, and its voters apart from the surveying node.
func (s *Survey) copiesOf(group int) (leader uint32, others []shardCopy) {
	var leading *Replica
	for i := range s.Topology.Nodes {
		node := s.Topology.Nodes[i].Number
		r := s.replica(node, group)
		if r != nil && r.Leads && (leading == nil || r.Term > leading.Term) {
			leading = r
			leader = node
		}
	}
	if leading == nil {
		return 0, nil
	}
	for _, node := range sorted(leading.Voters) {
		if node == s.Self {
			continue
		}
		c := shardCopy{node: node}
		if r := s.replica(node, group); r != nil {
			c.current = r.Applied > 0 && r.Applied+repairLagMax >= leading.Applied
			c.intact = !s.hasDamage(node, group)
		}
		others = append(others, c)
	}
	return leader, others
}

func (s *Survey) replica(node uint32, group int) *Replica {
	status := s.Nodes[node]
	if status == nil {
		return nil
	}
	i := slices.IndexFunc(status.Replicas, func(r Replica) bool { return r.Group == group })
	if i < 0 {
		return nil
	}
	return &status.Replicas[i]
}

func (s *Survey) hasDamage(node uint32, group int) bool {
	return slices.ContainsFunc(s.Nodes[node].Problems, func(p Problem) bool {
		return p.Check == CheckDamage && strings.HasPrefix(p.Text, damageText(group))
	})
}

// damageText starts the text of a problem. Other nodes look for it, so it must not change.
func damageText(group int) string {
	return fmt.Sprintf("has a damaged replica of shard %d: ", group)
}

// damageProblems describes this node's damaged replicas.
func (n *Node) damageProblems() (all []Problem) {
	for _, d := range n.host.Damages() {
		text := damageText(d.Group) + d.Err.Error()
		remedy := "it is copied again once the shard's other replicas are up; if all are " +
			"damaged, copy the file from another node, and restart this one"
		if n.self.alone {
			remedy = "restore a backup, or a copy of the data directory"
		}
		all = append(all, degraded(CheckDamage, text, remedy))
	}
	return all
}
