package host

import (
	"time"

	"github.com/thronggrid/throng/durable/wal"
)

// Outpaced reports whether a majority of the voters, without this node, syncs much faster than in
// the given time. It must be safe for concurrent use, and must not block.
type Outpaced func(voters []uint32, sync time.Duration) bool

// UseOutpaced sets the comparison with other nodes' disks. Without it, they count as fast. Call it
// before starting any group.
func (h *Host) UseOutpaced(f Outpaced) { h.outpaced = f }

// diskStalled reports whether the group is better off without this node, because of an unfinished
// write. If the other disks are slow too, an election would only interrupt the reads.
func (g *Group) diskStalled() bool {
	stall := g.host.db.Stalled()
	if stall <= diskStallMax {
		return false
	}
	now := g.host.clock.Micros()
	if g.host.outpaced == nil || g.host.outpaced(g.voterNodes(), stall) {
		g.outpacedAt.Store(now)
	}
	// The result stands until the write ends. Resuming heartbeats would disturb the election.
	return g.outpacedAt.Load() > now-stall.Microseconds()
}

// voterNodes returns the numbers of the voters in the latest configuration.
func (g *Group) voterNodes() (nodes []uint32) {
	for _, id := range g.voters() {
		nodes = append(nodes, nodeOf(id))
	}
	return nodes
}

// SyncTimes returns the durations of the log's recent syncs. If the disk is stalled, even the
// shortest is the stall.
func (h *Host) SyncTimes() wal.SyncTimes {
	s := h.db.SyncTimes()
	if s.Running > diskStallMax {
		s.Shortest = s.Running
	}
	return s
}

// ProbeDisk measures one sync, without delaying any write. Calls must not overlap.
func (h *Host) ProbeDisk() (time.Duration, error) { return h.db.Probe() }
