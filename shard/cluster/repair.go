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
	if d.Halted {
		if err := n.host.Stop(d.Group); err != nil {
			return err
		}
	}
	s, err := n.QuickSurvey(context.Background())
	if err != nil {
		return nil // the topology is not known yet
	}
	others, leader := s.completeCopies(d.Group)
	isWhole := func(node uint32) bool { return !s.hasDamage(node, d.Group) }
	if leader == s.Self {
		if i := slices.IndexFunc(others, isWhole); i >= 0 {
			n.transfers.add(transfer{group: d.Group, to: others[i]})
		}
		return nil
	}
	if len(others) == 0 || !isWhole(leader) {
		return nil
	}
	// Damaged followers take turns, so that the shard keeps its majority.
	goesFirst := func(node uint32) bool { return node < s.Self && !isWhole(node) }
	if !d.Halted && slices.ContainsFunc(others, goesFirst) {
		return nil
	}
	n.log.Warn("replacing a damaged replica with a copy from the leader", "shard", d.Group)
	defer n.kick()
	return n.host.Drop(d.Group)
}

// completeCopies returns a shard's leader, and its voters apart from the surveying node. It returns
// no voters unless all of them are up to date.
func (s *Survey) completeCopies(group int) (others []uint32, leader uint32) {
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
		return nil, 0
	}
	for _, node := range sorted(leading.Voters) {
		if node == s.Self {
			continue
		}
		r := s.replica(node, group)
		if r == nil || r.Applied == 0 || r.Applied+repairLagMax < leading.Applied {
			return nil, 0
		}
		others = append(others, node)
	}
	return others, leader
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

func damageText(group int) string {
	return fmt.Sprintf("has a damaged replica of shard %d: ", group)
}

// damageProblems describes this node's damaged replicas.
func (n *Node) damageProblems() (all []Problem) {
	for _, d := range n.host.Damages() {
		text := damageText(d.Group) + d.Err.Error()
		remedy := "it is copied again once the shard's other replicas are up and whole"
		if n.self.alone {
			remedy = "put back a copy of that file and restart, or restore a backup"
		}
		all = append(all, degraded(CheckDamage, text, remedy))
	}
	return all
}
