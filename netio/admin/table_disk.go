package admin

func logTable(s *Sample) []Metric {
	return []Metric{
		histogram("throng_log_sync_seconds",
			"How long each commit of the log took, fsync included.", times, &s.Log.Sync),
		histogram("throng_log_commit_groups",
			"Number of shards with entries in each log commit.", counts, &s.Log.Groups),
		histogram("throng_log_commit_size_bytes", "Size of each log commit.", bytes,
			&s.Log.CommitBytes),
		counter("throng_log_entries_total", "Entries stored.", s.Log.Entries),
		counter("throng_log_commits_total", "Log commits, each with one fsync.", s.Log.Commits),
		counter("throng_log_written_bytes_total", "Bytes committed to the log.", s.Log.Bytes),
	}
}

func recordTable(s *Sample) []Metric {
	return []Metric{
		{
			Name: "throng_records_seconds", Type: Histogram,
			Labels: []string{"call"}, Buckets: times,
			Help: "How long calls to the record tables took: view, or update (until on disk, or " +
				"stored in the database).",
			emit: func(e *emitter) {
				e.histogram(&s.Records.Views, []string{"view"})
				e.histogram(&s.Records.Updates, []string{"update"})
			},
		},
		counter("throng_records_failed_total", "Record table calls that returned any error.",
			s.Records.Failed),
		counter("throng_records_written_total",
			"Record transactions that wrote to the data directory.", s.Records.Writes),
		counter("throng_records_syncs_total", "Fsyncs of the record tables.", s.Records.Syncs),
	}
}

func diskTable(s *Sample) []Metric {
	perEngine := perItem("engine", s.Engines, func(e *Engine) string { return e.Name })
	return []Metric{
		perEngine("throng_engine_disk_bytes", Gauge,
			"Bytes of all files of a Pebble instance: log or records.",
			func(e *Engine) float64 { return float64(e.DiskBytes) }),
		perEngine("throng_engine_memtable_bytes", Gauge, "Size of Pebble's memtables.",
			func(e *Engine) float64 { return float64(e.MemTableBytes) }),
		perEngine("throng_engine_debt_bytes", Gauge, "Estimated compaction backlog.",
			func(e *Engine) float64 { return float64(e.DebtBytes) }),
		perEngine("throng_engine_compactions_total", Counter, "Compactions.",
			func(e *Engine) float64 { return float64(e.Compactions) }),
		perEngine("throng_engine_stalls_total", Counter,
			"How often writes had to wait for a flush or a compaction.",
			func(e *Engine) float64 { return float64(e.Stalls) }),
		perEngine("throng_engine_stall_seconds_total", Counter, "Time spent in write stalls.",
			func(e *Engine) float64 { return seconds(e.Micros) }),
		gauge("throng_disk_free_bytes", "Free space on the data directory's disk.",
			s.Space.FreeBytes),
		gauge("throng_disk_size_bytes", "Size of the data disk.", s.Space.TotalBytes),
		gauge("throng_disk_low", "1 while writes that add data are rejected, else 0.",
			number(s.Space.Low)),
		gauge("throng_disk_full", "1 while every write is refused, else 0.", number(s.Space.Full)),
		gauge("throng_disk_ballast",
			"1 while the ballast file exists, else 0. It is deleted when the disk fills up.",
			number(s.Space.Ballast)),
		counter("throng_commands_short_total", "Commands refused for lack of disk or memory.",
			s.Space.Refused),
	}
}
