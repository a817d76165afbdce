package cluster

import "github.com/thronggrid/throng/shard/internal/fitness"

// CheckStalling is the check for a process that keeps stalling.
const CheckStalling = "stalling"

// judgeStalls fills in the Stalling field of this node's report, and returns its problem, if any.
func (n *Node) judgeStalls(own *fitness.Report) []Problem {
	if !n.judge.stalls.Stalling() {
		return nil
	}
	own.Stalling = true
	return []Problem{degraded(CheckStalling, "keeps stalling: its process does not run on time",
		"check its machine for swapping, a CPU limit and other busy processes")}
}

// unfit reports whether a node should get no leaderships. That includes a node whose report has
// expired, as it does during a long stall.
func (n *Node) unfit(node uint32) bool {
	v := n.judge.verdict.Load()
	return v.Unfit(node) || v.Reports[node] == nil
}
