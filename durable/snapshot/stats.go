package snapshot

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// Stats holds a Store's gauges and counters.
type Stats struct {
	Index uint64 // log index that the newest snapshot covers; 0 if there is none
	Bytes int64  // size of the newest snapshot; 0 if none was written since Open
	At    int64  // when the newest snapshot was completed, in Unix µs, or 0

	Taken   uint64        // snapshots finished, or received from another node
	Failed  uint64        // snapshots that failed or were cancelled
	Running int           // snapshots in progress
	Micros  meter.Reading // time to write each snapshot, in µs
	Sizes   meter.Reading // file size of each snapshot
}

// counters holds the running totals that Store.Stats reports. It is safe for concurrent use.
type counters struct {
	taken, failed atomic.Uint64
	under         atomic.Int64
	bytes, at     atomic.Int64
	micros, sizes meter.Histogram
}

// Stats returns the current statistics. It is cheap and safe for concurrent use.
func (s *Store) Stats() Stats {
	c := &s.count
	newest, _ := s.state()
	return Stats{Index: newest.index, Bytes: c.bytes.Load(), At: c.at.Load(),
		Taken: c.taken.Load(), Failed: c.failed.Load(), Running: int(c.under.Load()),
		Micros: c.micros.Read(), Sizes: c.sizes.Read()}
}

// Metrics adds the store's counters to shard, and its histograms to r, which all shards share.
func (s *Store) Metrics(r, shard *metrics.Registry) {
	c := new(counters)
	if s != nil {
		c = &s.count
	}
	shard.Counter("throng_snapshots_total", "Snapshots finished.", c.taken.Load())
	shard.Counter("throng_snapshots_failed_total", "Snapshots that failed.", c.failed.Load())
	shard.Gauge("throng_snapshots_running", "Snapshots that are being written.", c.under.Load())
	r.Histogram("throng_snapshot_seconds", "How long a snapshot took until it was durable.",
		metrics.Buckets{From: 10, To: 30, Scale: 1e-6}, c.micros.Read())
	r.Histogram("throng_snapshot_size_bytes", "Size of snapshot files.",
		metrics.Buckets{From: 10, To: 34, Scale: 1}, c.sizes.Read())
}

// begun updates the statistics when a snapshot starts.
func (k *Sink) begun() {
	k.begin = k.store.options.Clock.Micros()
	k.store.count.under.Add(1)
}

// finished updates the statistics when a snapshot has become durable.
func (k *Sink) finished() {
	c, now := &k.store.count, k.store.options.Clock.Micros()
	c.under.Add(-1)
	c.taken.Add(1)
	c.micros.Record(uint64(max(0, now-k.begin)))
	c.sizes.Record(uint64(k.size))
	if newest, _ := k.store.state(); newest == (id{k.meta.Term, k.meta.Index}) {
		c.bytes.Store(k.size)
		c.at.Store(now)
	}
}

// failed updates the statistics when a snapshot fails or is cancelled.
func (k *Sink) failed() {
	k.store.count.under.Add(-1)
	k.store.count.failed.Add(1)
}
