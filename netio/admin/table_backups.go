package admin

import "math"

// Backups holds metrics for scheduled backups. It is zero if they are disabled.
type Backups struct {
	Missing        bool // no verified backup is known, so the age is infinite
	AgeMicros      uint64
	IntervalMicros uint64
	Failures       uint64
}

func backupsTable(s *Sample) []Metric {
	age := seconds(s.Backups.AgeMicros)
	if s.Backups.Missing {
		age = math.Inf(1)
	}
	return []Metric{
		gauge("throng_backup_age_seconds", "Age of the cluster's latest verified scheduled "+
			"backup; +Inf if this node knows of none, 0 without backup_url.", age),
		gauge("throng_backup_interval_seconds", "Time between scheduled backups "+
			"(backup_interval); 0 without backup_url.", seconds(s.Backups.IntervalMicros)),
		counter("throng_backup_failures_total",
			"Failed attempts to take, list or prune scheduled backups.", s.Backups.Failures),
	}
}
