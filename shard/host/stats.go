package host

import (
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/slot"
)

// Stats holds a host's gauges and counters. Times are in microseconds. Commands, including internal
// ones, are counted on the node that proposed them, not on followers or during replay.
type Stats struct {
	// Write latency by stage, per command. All commands in a log entry get the timing of the first
	// command, so that the clock is not read for each one.
	Queue  meter.Reading // from ShardClient.Flush until the entry is proposed
	Commit meter.Reading // from the proposal until applying starts
	Apply  meter.Reading // time to execute the entry
	Total  meter.Reading // from ShardClient.Flush until the result is delivered

	EntryCommands meter.Reading // commands per proposed entry
	EntryBytes    meter.Reading // bytes per proposed entry

	Done       uint64 // successful commands, including duplicates
	Errors     uint64 // commands that a slot has answered with an error
	Redirected uint64 // commands that a slot has redirected to another one
	Unknown    uint64 // commands with an unknown outcome, after lost leadership or shutdown
	Refused    uint64 // commands rejected because this node did not lead the shard
	Full       uint64 // commands rejected because the queue exceeded QueueBytesMax

	Elections uint64 // elections won, over all groups
	Installed uint64 // snapshots received from leaders

	Outbox   OutboxStats
	Archive  ArchiveStats
	Eviction EvictionStats

	Shards []ShardStats // sorted by shard number
	Log    wal.Stats    // shared by all shards; fsync time is included in Commit
}

// OutboxStats describes message delivery between slots. Sizes reports the outbox backlog.
type OutboxStats struct {
	Deliveries int    // deliveries in flight or in backoff
	Bytes      int64  // bytes in flight
	Resting    int    // deliveries in backoff
	Failed     uint64 // deliveries that failed, and are tried again
}

// ArchiveStats describes the archiver's work. Sizes reports its backlog.
type ArchiveStats struct {
	Stores  meter.Reading // duration of each archive write, in µs
	Rows    uint64        // number of messages and message changes archived
	Failed  uint64        // number of failed archive writes
	Failing bool          // the last attempt failed, so unarchived messages accumulate
}

// ShardStats holds the statistics of one shard.
type ShardStats struct {
	Shard         int
	QueueCommands int    // commands waiting to be proposed
	QueueBytes    int64  // size of the waiting commands
	QueueMicros   uint64 // age of the oldest waiting command
	Entries       int    // log entries proposed but not yet applied here
	SinceSnapshot int64  // bytes of entries applied since the last snapshot began
	StateBytes    int64  // uncompressed size of the last snapshot
	BusyMicros    uint64 // total time spent applying entries
	Snapshots     snapshot.Stats
}

// Stats returns the current statistics. It is safe for concurrent use, takes about 100 µs and holds
// locks for only a few µs.
func (h *Host) Stats() Stats {
	c := &h.count
	s := Stats{
		Queue: c.queued.Read(), Commit: c.committed.Read(), Apply: c.applying.Read(),
		Total: c.total.Read(), EntryCommands: c.entryCommands.Read(),
		EntryBytes: c.entryBytes.Read(), Done: c.done.Load(), Errors: c.errors.Load(),
		Redirected: c.redirected.Load(), Unknown: c.unknown.Load(), Refused: c.refused.Load(),
		Full: c.full.Load(), Elections: c.elections.Load(), Installed: c.installed.Load(),
		Log: h.db.Stats(),
		Outbox: OutboxStats{Deliveries: int(c.deliveries.Load()), Bytes: c.deliveryBytes.Load(),
			Resting: int(c.backingOff.Load()), Failed: c.failedDeliveries.Load()},
		Eviction: h.evictor.stats(),
		Archive: ArchiveStats{Stores: c.stores.Read(), Rows: c.rows.Load(),
			Failed: c.storesFailed.Load(), Failing: c.archiveFails.Load()},
	}
	now := h.clock.Micros()
	for _, g := range h.Groups() {
		s.Shards = append(s.Shards, g.stats(now))
	}
	return s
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

func (g *Group) stats(now int64) ShardStats {
	commands, bytes, since := g.queue.waiting()
	s := ShardStats{Shard: g.number, QueueCommands: commands, QueueBytes: bytes,
		Entries: int(g.inFlight.Load()), SinceSnapshot: g.fsm.sinceSnapshot.Load(),
		StateBytes: g.fsm.stateBytes.Load(), Snapshots: g.snapshots.Stats(),
		BusyMicros: g.fsm.busy.Load()}
	if commands > 0 {
		s.QueueMicros = micros(since, now)
	}
	return s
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
