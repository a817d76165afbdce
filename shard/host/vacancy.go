package host

import "time"

// Vacancy describes how long a replica has been without a serving leader. If it has lasted for one
// lease on a majority of the voters at the same moment, no leader has served throughout that time.
type Vacancy struct {
	// Lasted is the time since this replica received a request from a leader that serves and holds
	// its lease, or was itself confirmed as one.
	Lasted     time.Duration
	Lease      time.Duration // an upper bound on the duration of a lease
	Voters     []uint32      // of the latest configuration
	Configured uint64        // log index of that configuration
}

// Vacancy returns the vacancy of a group, which is zero without a local replica.
func (h *Host) Vacancy(number int) Vacancy {
	g := h.Group(number)
	if g == nil {
		return Vacancy{}
	}
	last := g.lastServed.Load()
	if r := g.serving.Load(); r != nil { // may be long over, if Raft is waiting for the disk
		last = max(last, g.lease.proven(r.term))
	}
	last = max(last, g.lastLed.Load())
	return Vacancy{
		Lasted:     time.Duration(max(0, h.clock.Micros()-last)) * time.Microsecond,
		Lease:      h.options.HeartbeatTimeout,
		Voters:     g.voterNodes(),
		Configured: max(g.fsm.members.Load().index, g.configured.Load()),
	}
}

// LeaseSince returns the time (µs) since which this node has held a group's lease without a gap, or
// the current time if it holds none.
func (h *Host) LeaseSince(number int) int64 {
	g := h.Group(number)
	if g == nil || !h.Confirmed(number) {
		return h.clock.Micros()
	}
	return g.lease.since.Load()
}
