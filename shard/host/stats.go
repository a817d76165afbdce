package host

import (
	"strconv"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
)

// Metrics adds the metrics of the host, its log and its shards to r. It holds locks for only a few
// µs.
func (h *Host) Metrics(r *metrics.Registry) {
	var groups []*Group
	if h == nil {
		h = new(Host)
	} else {
		groups = h.Groups()
	}
	r.Gauge("throng_incarnation", "How often the node was started on this data directory, this "+
		"start included.", h.incarnation)
	h.count.metrics(r)
	h.dispatchers.metrics(r)
	h.evictor.metrics(r)
	h.files.Metrics(r)
	h.db.Metrics(r)
	for shard, g := range metrics.Each(r, groups) {
		g.metrics(r, shard)
	}
}

// Sizes returns the state sizes of each shard, in shard order. It is safe for concurrent use, takes
// about 0.3 ms for all slots and blocks an applier for a few µs at a time.
func (h *Host) Sizes() []slot.Sizes {
	var all []slot.Sizes
	for _, g := range h.Groups() {
		all = append(all, g.machine.Sizes())
	}
	return all
}

// Bytes returns the approximate memory use of a shard's local replica, or 0 if there is none. It is
// as expensive as Sizes.
func (h *Host) Bytes(number int) uint64 {
	g := h.Group(number)
	if g == nil || g.machine == nil {
		return 0
	}
	z := g.machine.Sizes()
	return uint64(z.Bytes())
}

// metrics adds the metrics of one shard to r, and its share of the sums over all shards to all.
func (g *Group) metrics(all, r *metrics.Registry) {
	var health ShardHealth
	var logBytes int64
	if g == nil {
		g = &Group{fsm: new(fsm)}
	} else {
		health, logBytes = g.health(), g.log.Bytes()
	}
	var age uint64
	commands, bytes, since := g.queue.waiting()
	if commands > 0 {
		age = micros(since, g.host.clock.Micros())
	}
	r = r.With("shard", strconv.Itoa(g.number))
	r.Counter("throng_shard_busy_seconds_total", "Time spent applying writes. The shard is "+
		"saturated when the rate nears 1.", metrics.Seconds(g.fsm.busy.Load()))
	r.Gauge("throng_shard_served", "1 when the shard has a leader that serves, else 0.", health.Led)
	r.Gauge("throng_shard_queue_commands", "Commands that wait to be proposed.", commands)
	r.Gauge("throng_shard_queue_bytes", "Size of the queued commands.", bytes)
	r.Gauge("throng_shard_queue_age_seconds",
		"How long the oldest command has waited to be proposed.", metrics.Seconds(age))
	r.Gauge("throng_shard_entries_waiting", "Entries proposed and not applied yet.",
		int(g.inFlight.Load()))
	r.Gauge("throng_shard_lag_entries", "Entries committed and not applied yet.", health.Lag)
	r.Gauge("throng_shard_state_bytes",
		"Size of the state in the last snapshot, before compression.", g.fsm.stateBytes.Load())
	r.Gauge("throng_shard_log_bytes", "Bytes of the entries that the log keeps.", logBytes)
	r.Gauge("throng_shard_since_snapshot_bytes",
		"Bytes of log applied since the last snapshot began.", g.fsm.sinceSnapshot.Load())
	g.snapshots.Metrics(all, r)
}

// waiting returns the number and size of the queued commands, and when the oldest arrived (µs). It
// visits at most about QueueBytesMax/EntryBytesMax batches.
func (q *queue) waiting() (commands int, bytes, since int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, b := range q.batches {
		commands += b.count
		bytes += int64(len(b.commands))
	}
	if len(q.batches) > 0 {
		since = q.batches[0].staged
	}
	return commands, bytes, since
}
