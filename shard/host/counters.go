package host

import (
	"errors"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// counters backs Metrics and is safe for concurrent use. Most counters are updated once per log
// entry, while rejections are counted as they occur. Updates happen before clients receive their
// results.
type counters struct {
	queued, committed, applying, total meter.Histogram // latency per command, in µs
	entryCommands, entryBytes          meter.Histogram

	done, redirected, errors, unknown atomic.Uint64
	refused, full                     atomic.Uint64
	elections, installed              atomic.Uint64

	failedDeliveries atomic.Uint64

	stores             meter.Histogram // duration of archive writes, in µs
	rows, storesFailed atomic.Uint64
}

// metrics adds the counters to r. Commands, including internal ones, are counted on the node that
// proposed them, not on followers or during replay.
func (c *counters) metrics(r *metrics.Registry) {
	for step, h := range map[string]*meter.Histogram{
		"queue": &c.queued, "commit": &c.committed, "apply": &c.applying, "total": &c.total,
	} {
		r.With("step", step).Histogram("throng_command_seconds",
			"How long commands took in each step: queue (until proposed), commit (until "+
				"replicated and synced), apply (until executed), and total. All commands of an "+
				"entry count as its first.", metrics.Times, h.Read())
	}
	for outcome, n := range map[string]*atomic.Uint64{
		"done": &c.done, "error": &c.errors, "elsewhere": &c.redirected,
		"unknown": &c.unknown, "refused": &c.refused, "full": &c.full,
	} {
		r.With("outcome", outcome).Counter("throng_commands_total",
			"Commands by outcome: done, error (returned by a slot), elsewhere (redirected to "+
				"another slot), unknown, refused (no leader) or full (queue full).", n.Load())
	}
	r.Histogram("throng_entry_commands", "Commands in each entry that was proposed.",
		metrics.Counts, c.entryCommands.Read())
	r.Histogram("throng_entry_size_bytes", "Bytes of each entry that was proposed.",
		metrics.Bytes, c.entryBytes.Read())
	r.Counter("throng_elections_total", "Shard and meta group elections won by this node.",
		c.elections.Load())
	r.Counter("throng_snapshots_installed_total", "Snapshots received from leaders that no longer "+
		"had the required log entries.", c.installed.Load())

	r.Counter("throng_deliveries_failed_total", "Deliveries that failed and are tried again.",
		c.failedDeliveries.Load())

	r.Histogram("throng_archive_seconds", "How long each batch of the archiver took to store.",
		metrics.Times, c.stores.Read())
	r.Counter("throng_archive_stored_total", "Chat messages and edits archived.", c.rows.Load())
	r.Counter("throng_archive_failed_total", "Archive batches that failed and will be retried.",
		c.storesFailed.Load())
}

// stored records the duration and result of an archive write. The start and end times are in µs.
func (c *counters) stored(rows int, from, to int64, err error) {
	c.stores.Record(micros(from, to))
	if err != nil {
		c.storesFailed.Add(1)
		return
	}
	c.rows.Add(uint64(rows))
}

// left records that a batch was proposed as an entry of the given size.
func (c *counters) left(b *batch, bytes int) {
	c.queued.RecordMany(micros(b.staged, b.proposed), uint64(b.count))
	c.entryCommands.Record(uint64(b.count))
	c.entryBytes.Record(uint64(bytes))
}

// applied records the latencies and results of a batch of commands. Applying the batch started at
// took and finished at now, both in µs.
func (c *counters) applied(b *batch, t *tally, took, now int64) {
	n := uint64(b.count)
	c.committed.RecordMany(micros(b.proposed, took), n)
	c.applying.RecordMany(micros(took, now), n)
	c.total.RecordMany(micros(b.staged, now), n)
	c.done.Add(n - t.redirected - t.errors)
	if t.redirected > 0 {
		c.redirected.Add(t.redirected)
	}
	if t.errors > 0 {
		c.errors.Add(t.errors)
	}
}

// failed records that all commands of a batch are answered with one error.
func (c *counters) failed(b *batch, err error) {
	if e, ok := errors.AsType[*fault.Error](err); ok && e.Unknown {
		c.unknown.Add(uint64(b.count))
		return
	}
	c.refused.Add(uint64(b.count))
}

// micros returns the time between two timestamps, or 0 if they are out of order.
func micros(from, to int64) uint64 { return uint64(max(0, to-from)) }

// tally counts the redirected and failed commands of one log entry. Only the goroutine that applies
// entries uses it.
type tally struct{ redirected, errors uint64 }

func (t *tally) note(status byte) {
	switch fault.Code(status) {
	case fault.OK:
	case grid.StatusRedirect:
		t.redirected++
	default:
		t.errors++
	}
}
