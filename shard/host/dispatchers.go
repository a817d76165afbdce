package host

import "github.com/thronggrid/throng/grid/core/metrics"

// dispatcherCores is how many cores share a dispatcher. One for each shard would send smaller
// batches, and more messages between nodes.
const dispatcherCores = 8

// dispatchers divides a node's shards among several dispatchers and their archivers.
type dispatchers []*dispatcher

func newDispatchers(h *Host) dispatchers {
	all := make(dispatchers, (h.options.Cores+dispatcherCores-1)/dispatcherCores)
	for i := range all {
		all[i] = newDispatcher(h)
	}
	return all
}

// of returns a group's dispatcher. The numbers of the shards that a node leads often have a common
// stride, which Fibonacci hashing spreads out.
func (all dispatchers) of(g *Group) *dispatcher {
	const goldenRatio = 0x9e3779b9
	hash := uint32(g.number) * goldenRatio
	return all[uint64(hash)*uint64(len(all))>>32]
}

func (all dispatchers) kick() {
	for _, d := range all {
		d.in.kick()
	}
}

// leads reports a change of leadership to all dispatchers, because any of them may have messages
// that wait for the group.
func (all dispatchers) leads(g *Group, leads bool) {
	for _, d := range all {
		d.in.leads(g, leads)
	}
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
