package cluster

import (
	"slices"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
)

// restartInTurn ends this node if its time is too far ahead of the corrected clocks to be slewed.
//
// All nodes usually find that at once, so they take turns. A node first claims the restart in its
// report. It goes ahead when polls that it sent after that show no other claim. Of two nodes that
// claim together, at least one therefore sees the other, and the higher number withdraws.
func (n *Node) restartInTurn(t *meta.Topology, others map[uint32]observed, own *fitness.Report) {
	j := &n.judge.clock
	needed := own.ClockShared && clock.SetBack(n.clock)
	switch {
	case needed && !n.ready.reached.Load(): // it has no players yet, and the others wait for it
		n.end(ErrSetBack)
	case !needed || !j.mayClaim(t, others, own.Node):
		j.claimed = 0
	case j.claimed == 0:
		j.claimed = n.clock.Micros()
	case unopposed(others, j.claimed):
		n.end(ErrSetBack)
	}
	own.Restarting = j.claimed != 0 || n.startsOrStops()
}

func (n *Node) startsOrStops() bool {
	if chans.Closed(n.ended.done) {
		return true
	}
	return n.options.Running != nil && !n.options.Running()
}

// mayClaim reports whether the cluster can spare this node, and would let it connect again.
func (j *clockJudge) mayClaim(t *meta.Topology, others map[uint32]observed, self uint32) bool {
	var serving []uint32
	for node, o := range others {
		switch {
		case t.Is(node, meta.Dead):
		case !o.measured || o.report == nil || !o.report.Serving || j.apart[node]:
			return false
		case o.report.Restarting && node < self:
			return false
		default:
			serving = append(serving, node)
		}
	}
	for i := range t.Shards {
		if !canSpare(t.Shards[i].Voters, serving, self) {
			return false
		}
	}
	return len(serving) > 0 && canSpare(t.Meta.Voters, serving, self)
}

// canSpare reports whether a group keeps its majority without this node. A complete group of one or
// two voters counts too, because no better moment will come.
func canSpare(voters, serving []uint32, self uint32) bool {
	left := 0
	for _, node := range voters {
		if slices.Contains(serving, node) {
			left++
		}
	}
	return !slices.Contains(voters, self) || 2*left > len(voters) || left == len(voters)-1
}

// unopposed reports whether all connected nodes have said since a time that they keep running.
func unopposed(others map[uint32]observed, since int64) bool {
	for _, o := range others {
		if o.measured && (o.report == nil || o.at < since || o.report.Restarting) {
			return false
		}
	}
	return true
}
