package host

import (
	"slices"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/striped"
)

// dispatchers divides a node's shards among several dispatchers and their archivers. One for each
// shard would send smaller batches, and more messages between nodes.
type dispatchers []*dispatcher

func newDispatchers(h *Host) dispatchers {
	all := make(dispatchers, striped.Count(h.options.Cores))
	for i := range all {
		all[i] = newDispatcher(h)
	}
	return all
}

func (all dispatchers) kick() {
	for _, d := range all {
		d.in.kick()
	}
}

// assignDispatcher gives a group a dispatcher for its term as leader, or takes it away. All
// dispatchers are notified, because any of them may have messages that wait for the group.
func (h *Host) assignDispatcher(g *Group, leads bool) {
	h.assigning.Lock()
	defer h.assigning.Unlock()
	var owner *dispatcher
	if leads {
		owner = h.dispatchers.leastBusy(h.Groups())
	}
	g.dispatcher.Store(owner)
	for _, d := range h.dispatchers {
		d.in.leads(leaderChange{g, owner})
	}
}

// leastBusy returns the dispatcher that has the fewest of the groups.
func (all dispatchers) leastBusy(groups []*Group) *dispatcher {
	counts := make(map[*dispatcher]int)
	for _, g := range groups {
		counts[g.dispatcher.Load()]++
	}
	return slices.MinFunc(all, func(a, b *dispatcher) int { return counts[a] - counts[b] })
}

func (all dispatchers) metrics(r *metrics.Registry) {
	var active, resting, bytes int64
	archiveFails := false
	for _, d := range all {
		active += d.gauges.active.Load()
		resting += d.gauges.backingOff.Load()
		bytes += d.gauges.bytes.Load()
		if d.archiver != nil && d.archiver.fails.Load() {
			archiveFails = true
		}
	}
	underWay := max(0, active-resting)
	for state, n := range map[string]int64{"under_way": underWay, "resting": resting} {
		r.With("state", state).Gauge("throng_deliveries",
			"Outbox deliveries by state: under_way, or resting (waiting to retry).", n)
	}
	r.Gauge("throng_deliveries_size_bytes", "Bytes of the deliveries under way.", bytes)
	r.Gauge("throng_archive_failing", "1 while the archiver's last batch has failed, and messages "+
		"wait on the disk, else 0.", archiveFails)
}
