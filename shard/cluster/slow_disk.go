package cluster

import (
	"sync/atomic"

	"github.com/thronggrid/throng/shard/internal/fitness"
)

// A slow disk must be normal for recoverRounds before the node leads again.
const recoverRounds = 20

// diskJudge is the state of judgeDisk.
type diskJudge struct {
	probing atomic.Bool
	slow    finding
}

// judgeDisk fills in the disk fields of this node's report, and returns the disk's problems.
func (n *Node) judgeDisk(own *fitness.Report, all fitness.Reports, mixed bool) []Problem {
	j := &n.judge.disk
	shortest, longest := n.host.SyncTimes()
	own.SyncMin = shortest.Microseconds()
	own.SyncMax = longest.Microseconds()
	// An older release would keep balancing leaders back onto a slow disk.
	own.DiskSlow = j.slow.update(all.SlowDisk(own.Node) && !mixed, recoverRounds)
	if all.NeedsSyncs() && j.probing.CompareAndSwap(false, true) {
		n.running.Go(func() {
			defer j.probing.Store(false)
			_ = n.host.ProbeDisk() // the next real write reports a failure
		})
	}
	if !own.DiskSlow {
		return nil
	}
	return []Problem{degraded(CheckSlowDisk,
		"has a much slower disk than the other nodes, and hands over its leaderships",
		"check the disk of its data directory, and what else uses that disk")}
}
