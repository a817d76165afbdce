package record

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// counters holds a Store's running totals. It is safe for concurrent use.
type counters struct {
	views, updates         meter.Histogram // latencies in µs
	failed, written, syncs atomic.Uint64
}

// Metrics adds the store's metrics to r. It blocks no transaction.
func (s *Store) Metrics(r *metrics.Registry) {
	c := new(counters)
	if s != nil {
		c = &s.count
		if s.enter() == nil {
			s.stalls.Read(s.pebble).Metrics(r, "records")
			s.leave()
		}
	}
	CallMetrics(r, &c.views, &c.updates, c.failed.Load())
	r.Counter("throng_records_written_total",
		"Record transactions that wrote to the data directory.", c.written.Load())
	r.Counter("throng_records_syncs_total", "Fsyncs of the record tables.", c.syncs.Load())
}

// CallMetrics adds the metrics that a Store shares with record tables in a database to r.
func CallMetrics(r *metrics.Registry, views, updates *meter.Histogram, failed uint64) {
	for call, h := range map[string]*meter.Histogram{"view": views, "update": updates} {
		r.With("call", call).Histogram("throng_records_seconds",
			"How long calls to the record tables took: view, or update (until on disk, or stored "+
				"in the database).", metrics.Times, h.Read())
	}
	r.Counter("throng_records_failed_total", "Record table calls that returned any error.", failed)
}

// end records a call's latency, given its start time in µs, and returns err.
func (s *Store) end(h *meter.Histogram, began int64, err error) error {
	h.Record(uint64(max(0, s.clock.Micros()-began)))
	if err != nil {
		s.count.failed.Add(1)
	}
	return err
}
