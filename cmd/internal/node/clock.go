package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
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
	if n.clustered { // the check "clock" reports a system clock that is behind
		now = clock.Latest(n.clock)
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
	if err := n.mayRepairTime(ctx, dryRun); err != nil {
		return r, err
	}
	now := clock.System(n.clock)
	found, err := slot.FindAhead(ctx, n.calls, now)
	r = admin.TimeRepair{Ahead: float64(max(0, found.Stamp-now)) / 1e6,
		Boards:      append([]string{}, found.Boards...),
		Tournaments: append([]string{}, found.Tournaments...)}
	switch {
	case err != nil || dryRun:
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

func (n *Node) mayRepairTime(ctx context.Context, dryRun bool) error {
	if !n.ready.Load() || n.stopping.Load() {
		return fault.New(fault.Unavailable, "the node is starting or stopping; retry later")
	}
	if n.level() < slot.RewindLevel && !dryRun {
		return fault.New(fault.FailedPrecondition,
			"the upgrade is not finalised: run 'throng admin finalise' first")
	}
	s, err := n.core.Cluster.QuickSurvey(ctx)
	if err != nil {
		return err
	}
	for number, node := range s.Nodes {
		for _, p := range node.Problems {
			if p.Check == cluster.CheckClock {
				return fault.New(fault.FailedPrecondition, "node %d %s: correct it first",
					number, p.Text)
			}
		}
	}
	return nil
}
