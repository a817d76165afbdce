package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/meta"
)

// storedLeadMax is how far stored time may be ahead of the clock before the status reports it.
const storedLeadMax = time.Minute

// now returns the time for tokens and scripts. In a cluster, it ignores an unconfirmed jump.
func (n *Node) now() time.Time {
	if n.clustered {
		return time.UnixMicro(n.clock.Micros())
	}
	return time.Now()
}

// logClockJump logs a forward jump of the clock. It must not block. Logging is safe here because
// log output is queued.
func (n *Node) logClockJump(by time.Duration) {
	n.log.Warn("the node's time jumped forward with the system clock: "+
		"leaderboards may have reset and sessions may have expired; unless the machine was "+
		"suspended, check its time synchronization", "by", by.Round(time.Millisecond))
}

// storedLead returns how far the local replicas' newest timestamp is ahead of the clock.
func (n *Node) storedLead() time.Duration {
	stamp, now := n.clock.Micros(), clock.System(n.clock)
	if n.clustered { // package cluster reports a system clock that is behind
		now = max(now, stamp)
	}
	for number := range n.core.Topology.Topology().Shards {
		if m := n.core.Shards.Machine(number); m != nil {
			stamp = max(stamp, m.Stamp())
		}
	}
	return time.Duration(stamp-now) * time.Microsecond
}

// repairTime sets the stored time back to the clock, or only reports what that would change.
func (n *Node) repairTime(ctx context.Context, dryRun bool) (r admin.TimeRepair, err error) {
	restartsPending, err := n.mayRepairTime(ctx)
	if err != nil {
		return r, err
	}
	now := n.clock.Micros() // a lead that is being slewed needs no repair
	if clock.SetBack(n.clock) {
		now = clock.System(n.clock)
	}
	found, err := slot.FindAhead(ctx, n.calls, now)
	r = admin.TimeRepair{Ahead: float64(max(0, found.Stamp-now)) / 1e6,
		Boards:      append([]string{}, found.Boards...),
		Tournaments: append([]string{}, found.Tournaments...)}
	switch {
	case err != nil || dryRun:
	case restartsPending: // a node whose time is still ahead would undo the repair
		r.Restarting = true
	case clock.SetBack(n.clock):
		n.core.Cluster.FollowSetBack()
		r.Restarting = true
	case found.Stamp != 0:
		n.log.Warn("setting the stored time back", "from", utc(found.Stamp),
			"boards", r.Boards, "tournaments", r.Tournaments)
		// Half a repair would leave the slots with different times.
		err = slot.Rewind(context.WithoutCancel(ctx), n.calls)
	}
	return r, err
}

// mayRepairTime returns an error if the time cannot be repaired now. It also reports whether nodes
// of a cluster have yet to restart with the corrected clock, which they do by themselves.
func (n *Node) mayRepairTime(ctx context.Context) (restartsPending bool, err error) {
	if !n.ready.Load() || n.stopping.Load() {
		return false, fault.New(fault.Unavailable, "the node is starting or stopping; retry later")
	}
	s, err := n.core.Cluster.QuickSurvey(ctx)
	if err != nil {
		return false, err
	}
	members := 0
	ahead := clock.SetBack(n.clock)
	for _, node := range s.Topology.Nodes {
		if node.State != meta.Dead {
			members++
		}
		for _, p := range s.Nodes[node.Number].Problems {
			if p.Check == cluster.CheckClock {
				return false, fault.New(fault.FailedPrecondition, "node %d %s: %s",
					node.Number, p.Text, p.Remedy)
			}
			ahead = ahead || p.Check == cluster.CheckTimeAhead && !p.Warning
		}
	}
	return ahead && members > 1, nil
}
