package admin

import (
	"strconv"

	"github.com/thronggrid/throng/grid/core/meter"
)

func shardTable(s *Sample) []Metric {
	perShard := perItem("shard", s.Shards, func(s *Shard) string { return strconv.Itoa(s.Number) })
	var durations, sizes meter.Reading
	for i := range s.Shards {
		durations.Add(&s.Shards[i].SnapshotMicros)
		sizes.Add(&s.Shards[i].SnapshotSizes)
	}
	return []Metric{
		counter("throng_elections_total",
			"Shard and meta group elections won by this node.", s.Raft.Elections),
		counter("throng_snapshots_installed_total",
			"Snapshots received from leaders that no longer had the required log entries.",
			s.Raft.Installed),
		gauge("throng_slots_longest_freeze_seconds",
			"Longest unavailability of slots migrating from this node since it started.",
			seconds(s.Raft.FreezeMicros)),
		gauge("throng_nodes_without_shard",
			"Live nodes that can lead no shard, because the cluster has too few shards.",
			s.Raft.SpareNodes),
		perShard("throng_shard_busy_seconds_total", Counter,
			"Time spent applying writes. The shard is saturated when the rate nears 1.",
			func(s *Shard) float64 { return seconds(s.BusyMicros) }),
		perShard("throng_shard_served", Gauge,
			"1 when the shard has a leader that serves, else 0.",
			func(s *Shard) float64 { return number(s.Served) }),
		perShard("throng_shard_queue_commands", Gauge, "Commands that wait to be proposed.",
			func(s *Shard) float64 { return float64(s.QueueCommands) }),
		perShard("throng_shard_queue_bytes", Gauge, "Size of the queued commands.",
			func(s *Shard) float64 { return float64(s.QueueBytes) }),
		perShard("throng_shard_queue_age_seconds", Gauge,
			"How long the oldest command has waited to be proposed.",
			func(s *Shard) float64 { return seconds(s.QueueMicros) }),
		perShard("throng_shard_entries_waiting", Gauge, "Entries proposed and not applied yet.",
			func(s *Shard) float64 { return float64(s.Entries) }),
		perShard("throng_shard_lag_entries", Gauge, "Entries committed and not applied yet.",
			func(s *Shard) float64 { return float64(s.Lag) }),
		perShard("throng_shard_state_bytes", Gauge,
			"Size of the state in the last snapshot, before compression.",
			func(s *Shard) float64 { return float64(s.StateBytes) }),
		perShard("throng_shard_log_bytes", Gauge, "Bytes of the entries that the log keeps.",
			func(s *Shard) float64 { return float64(s.LogBytes) }),
		perShard("throng_shard_since_snapshot_bytes", Gauge,
			"Bytes of log applied since the last snapshot began.",
			func(s *Shard) float64 { return float64(s.SinceSnapshot) }),
		perShard("throng_snapshots_total", Counter, "Snapshots finished.",
			func(s *Shard) float64 { return float64(s.SnapshotsTaken) }),
		perShard("throng_snapshots_failed_total", Counter, "Snapshots that failed.",
			func(s *Shard) float64 { return float64(s.SnapshotsFailed) }),
		perShard("throng_snapshots_running", Gauge, "Snapshots that are being written.",
			func(s *Shard) float64 { return float64(s.SnapshotsRunning) }),
		histogram("throng_snapshot_seconds", "How long a snapshot took until it was durable.",
			Buckets{From: 10, To: 30, Scale: 1e-6}, &durations),
		histogram("throng_snapshot_size_bytes", "Size of snapshot files.",
			Buckets{From: 10, To: 34, Scale: 1}, &sizes),
	}
}

func number(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

func seconds(micros uint64) float64 { return float64(micros) / 1e6 }
