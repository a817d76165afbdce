package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/peer"
)

// Problem is a fault that a node has found in itself.
//
//codec:generate append=appendProblem decode=decodeProblem
type Problem struct {
	Check  string // stable name of the check
	Text   string // continues "node 2 …"
	Remedy string
	// Warning is set if it is still safe to stop a node.
	Warning bool
}

// The checks of this package.
const (
	CheckLinks     = "links"
	CheckClock     = "clock"
	CheckTimeAhead = "time_ahead"
	CheckSlowDisk  = "slow_disk"
	CheckCutOff    = "cut_off"
	CheckSpace     = "replica_space"
)

func degraded(check, text, remedy string) Problem {
	return Problem{Check: check, Text: text, Remedy: remedy}
}

// linkProblems describes this node's broken links, and those that a handshake keeps refusing.
func (n *Node) linkProblems(all fitness.Reports, self uint32) (problems []Problem) {
	broken := all.Broken(self)
	for _, node := range all[self].Missing {
		isBroken := slices.Contains(broken, node)
		text := fmt.Sprintf("has no working link to node %d", node)
		r := n.refusal(node)
		isProblem := isBroken || isLasting(r)
		switch {
		case isProblem && r != nil:
			reason, remedy, _ := strings.Cut(r.Text, ": ")
			problems = append(problems, degraded(CheckLinks, text+": "+reason,
				cmp.Or(remedy, "see the logs of both nodes")))
		case isBroken:
			problems = append(problems, degraded(CheckLinks, text,
				"fix the network or firewall between their peer ports, in both directions"))
		}
	}
	return problems
}

// isLasting reports whether a refusal, which may be nil, needs an operator to end it.
func isLasting(r *peer.Refusal) bool {
	if r == nil {
		return false
	}
	return r.Final() || r.Reason == peer.BadClock
}

func (n *Node) refusal(node uint32) *peer.Refusal {
	if peers, is := n.peers.(peer.Refusals); is {
		return peers.Refusal(node)
	}
	return nil
}

// Problems returns this node's current faults, including Options.Problems.
func (n *Node) Problems() (all []Problem) {
	if v := n.judge.verdict.Load(); v != nil {
		all = slices.Concat(v.problems, n.unjudgedJump(v.clock))
	}
	if n.liveness.cut.Load() {
		all = append(all, degraded(CheckCutOff, "is cut off, and takes no players",
			"ask another node for the full status; it rejoins by itself once the cause is fixed"))
	}
	all = append(all, n.damageProblems()...)
	all = append(all, n.snapshotProblems()...)
	all = append(all, n.spaceProblems()...)
	if n.options.Problems != nil {
		all = append(all, n.options.Problems()...)
	}
	return all
}

// spaceProblems describes the first replica whose copy does not fit on this node's disk.
func (n *Node) spaceProblems() []Problem {
	all := n.host.Shortages()
	if len(all) == 0 {
		return nil
	}
	what := fmt.Sprint("shard ", all[0].Shard)
	if len(all) > 1 {
		what += fmt.Sprintf(" and %d more", len(all)-1)
	}
	return []Problem{degraded(CheckSpace,
		fmt.Sprintf("cannot receive its copy of %s: %v", what, all[0].Err),
		"free space on the disk of its data directory, or enlarge it; the copy then continues")}
}

// checkFit returns an error if this node should not begin to serve.
func (n *Node) checkFit() error {
	v := n.judge.verdict.Load()
	switch {
	case v.Excludes(n.host.Origin().Node()) && len(v.problems) > 0:
		return fmt.Errorf("this node %s: %s", v.problems[0].Text, v.problems[0].Remedy)
	case !n.self.alone && clock.SetBack(n.clock):
		return errors.New("the system clock was set back, and other nodes have yet to confirm it")
	}
	return nil
}
