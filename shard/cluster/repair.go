package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard/files"
)

// CheckDamage is the check that fails while a node has a damaged replica.
const CheckDamage = "damage"

const (
	// A failed repair is tried again after a pause that doubles between these bounds, because each
	// attempt reads the damaged files.
	repairPauseMin = time.Second
	repairPauseMax = 20 * time.Second
	// repairRest follows every attempt, so that damage which keeps returning cannot occupy a core.
	repairRest = 100 * time.Millisecond
	// restartPause is the least time between two restarts of replicas, in case the disk keeps
	// damaging what they write.
	restartPause = time.Minute
	// A voter may lag by repairLagMax entries and still count as a complete copy. The nodes answer
	// a survey at different times, so even a healthy voter may seem to lag.
	repairLagMax = 1024
)

// keepRepairing repairs this node's damaged replicas.
func (n *Node) keepRepairing() {
	r := repairer{Node: n}
	var retry deadline // it never expires while nothing has failed
	pause := repairPauseMin
	for {
		select {
		case <-n.host.Files().DamageFound():
			pause = repairPauseMin
		case <-retry.c:
			pause = min(2*pause, repairPauseMax)
		case <-n.stop:
			retry.stop()
			return
		}
		retry.stop()
		retry = deadline{}
		if len(n.host.Files().Incomplete()) == 0 {
			continue
		}
		if !r.repairAll() {
			retry = n.after(pause)
		}
		clock.Wait(n.clock, repairRest, n.stop)
	}
}

// repairer is the state of Node.keepRepairing.
type repairer struct {
	*Node
	restarted int64  // when it last restarted a replica, in µs
	logged    string // the last failure that it logged
}

// repairAll reports whether every repair has succeeded.
func (r *repairer) repairAll() (succeeded bool) {
	var failures []error
	for _, group := range r.host.Files().Incomplete() {
		if err := r.repair(group); err != nil {
			failures = append(failures, fmt.Errorf("shard %d: %w", group, err))
		}
	}
	err := errors.Join(failures...)
	if err == nil {
		r.logged = ""
		return true
	}
	if err.Error() != r.logged {
		r.logged = err.Error()
		r.log.Warn("failed to repair a replica; will retry", "error", err)
	}
	return false
}

func (r *repairer) repair(group int) error {
	var nodes []uint32
	for _, other := range *r.others.Load() {
		nodes = append(nodes, other.Number)
	}
	failure := r.host.Files().Repair(group, nodes)
	if failure == nil {
		return nil
	}
	s, err := r.QuickSurvey(r.untilStop())
	if err != nil {
		return failure
	}
	leader, others := s.copiesOf(group)
	// An intact leader can answer reads of the period meanwhile.
	heir := slices.IndexFunc(others, func(c shardCopy) bool { return c.current && c.intact })
	if leader == s.Self && heir >= 0 {
		r.transfers.add(transfer{group: group, to: others[heir].node})
		return failure
	}
	if !errors.Is(failure, files.ErrNeedsRestart) || !r.mayRestart(leader, others) {
		return failure
	}
	r.log.Warn("restarting a damaged replica", "shard", group)
	r.restarted = r.clock.Micros()
	defer r.kick()
	return r.host.Restart(group)
}

// mayRestart reports whether this node's replica may stop for as long as it takes to load. It is
// kept while a shard that works needs it for its majority, so damaged replicas take turns.
func (r *repairer) mayRestart(leader uint32, others []shardCopy) bool {
	since := r.clock.Micros() - r.restarted
	if since >= 0 && since < restartPause.Microseconds() {
		return false
	}
	if leader == 0 || len(others) == 0 {
		return true
	}
	staying := 0
	for _, c := range others {
		if c.awaitsRestart && c.node < r.self.number {
			return false
		}
		if c.hasLog {
			staying++
		}
	}
	voters := len(others) + 1
	return staying > voters/2
}

// shardCopy is the state of one voter's replica.
type shardCopy struct {
	node          uint32
	hasLog        bool // it runs, and its log is not far behind the leader's
	current       bool // the same holds for its state
	intact        bool // it has reported no damage
	awaitsRestart bool
}

// copiesOf returns a shard's leader, or 0, and its voters apart from the surveying node.
func (s *Survey) copiesOf(group int) (leader uint32, others []shardCopy) {
	var leading *Replica
	for i := range s.Topology.Nodes {
		node := s.Topology.Nodes[i].Number
		r := s.replica(node, group)
		if r == nil || !r.Leads {
			continue
		}
		if leading == nil || r.Term > leading.Term { // a deposed leader may not know it yet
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
			c.hasLog = r.Last > 0 && r.Last+repairLagMax >= leading.Last
			damage, isDamaged := s.damage(node, group)
			c.intact = !isDamaged
			c.awaitsRestart = damage.Remedy == remedyRestart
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

func (s *Survey) damage(node uint32, group int) (Problem, bool) {
	for _, p := range s.Nodes[node].Problems {
		if p.Check == CheckDamage && strings.HasPrefix(p.Text, damageText(group)) {
			return p, true
		}
	}
	return Problem{}, false
}

// remedyRestart is the remedy of a replica that is ready to restart. Other nodes look for it.
const remedyRestart = "wait: the replica restarts once the shard has a majority without it"

// damageText starts the text of a problem. Other nodes look for it, so it must not change.
func damageText(group int) string {
	return fmt.Sprintf("has a damaged replica of shard %d: ", group)
}

// damageProblems describes this node's damaged replicas.
func (n *Node) damageProblems() (all []Problem) {
	for _, d := range n.host.Files().Damages() {
		all = append(all, degraded(CheckDamage, damageText(d.Group)+describe(d), n.remedy(d)))
	}
	return all
}

// gapsNamedMax is how many of a replica's gaps its problem names.
const gapsNamedMax = 3

func describe(d files.Damage) string {
	if len(d.Gaps) == 0 {
		return d.Err.Error()
	}
	var names []string
	for _, gap := range d.Gaps[:min(len(d.Gaps), gapsNamedMax)] {
		names = append(names, fmt.Sprintf("%v (file %v.seg)", slot.Describe(gap.ID), gap.File.Name))
	}
	if more := len(d.Gaps) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return "it cannot read " + strings.Join(names, " and ")
}

func (n *Node) remedy(d files.Damage) string {
	byHand := "put it back from a backup, or abandon it: see 'throng admin period'"
	switch {
	case d.RepairErr == nil:
		return "wait: it is being repaired"
	case errors.Is(d.RepairErr, files.ErrNeedsRestart):
		return remedyRestart
	case n.self.alone:
		return byHand
	}
	return fmt.Sprintf("the repair is retried, but has failed (%v); if no node has a copy, %s",
		d.RepairErr, byHand)
}
