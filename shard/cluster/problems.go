package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/fitness"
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
	CheckLinks    = "links"
	CheckClock    = "clock"
	CheckSlowDisk = "slow_disk"
	CheckCutOff   = "cut_off"
)

func degraded(check, text, remedy string) Problem { return Problem{check, text, remedy, false} }

func problemsOf(own *fitness.Report, broken []uint32, off time.Duration) (all []Problem) {
	if own.ClockWrong {
		how := "ahead"
		if off < 0 {
			how = "behind"
		}
		all = append(all, degraded(CheckClock,
			fmt.Sprintf("has a clock that is %v %s", off.Abs().Round(100*time.Millisecond), how),
			"correct its system clock; the node then rejoins by itself"))
	}
	for _, node := range broken {
		all = append(all, degraded(CheckLinks, fmt.Sprintf("has no working link to node %d", node),
			"fix the network or firewall between their peer ports, in both directions"))
	}
	return all
}

// Problems returns this node's current faults, including Options.Problems.
func (n *Node) Problems() (all []Problem) {
	if v := n.judge.verdict.Load(); v != nil {
		all = slices.Clone(v.problems)
	}
	if n.liveness.cut.Load() {
		all = append(all, degraded(CheckCutOff, "is cut off, and takes no players",
			"ask another node for the full status; it rejoins by itself once the cause is fixed"))
	}
	if n.options.Problems != nil {
		all = append(all, n.options.Problems()...)
	}
	return all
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
