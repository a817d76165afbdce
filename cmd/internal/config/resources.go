package config

import "time"

// Resources configures the disk and memory limits. Zero selects a default that depends on the
// machine.
type Resources struct {
	DiskFreeMin  int64
	BallastBytes int64
	MemoryLimit  int64

	ChatEvictAfter time.Duration // 0 disables eviction
}

func (r *Resources) keys() []Key {
	return []Key{{
		Name: "disk_free_min",
		Doc: "minimum `size` of free disk space for the data directory; below it, new data is " +
			"rejected until 1.2 times as much is free",
		value: size(&r.DiskFreeMin, 0, 1<<20, 1<<50,
			"1/20 of the disk (at least 64MiB and at most 1GiB, but never over 1/4 of the disk)"),
	}, {
		Name: "ballast_bytes",
		Doc: "`size` of a reserve file in the data directory, which is released when the disk " +
			"fills up",
		value: size(&r.BallastBytes, 0, 1<<20, 1<<40,
			"a sixteenth of the disk, at most 128MiB"),
	}, {
		Name: "memory_limit",
		Doc: "memory `size` above which new data and sessions are rejected, until usage is a " +
			"tenth below it. It sizes a cluster node's caches of statuses and accounts; " +
			"under 512MiB, the storage caches shrink in proportion",
		value: size(&r.MemoryLimit, 0, 32<<20, 1<<50,
			"four fifths of the machine's or cgroup's memory"),
	}, {
		Name: "chat_evict_after",
		Doc: "`time` without a message after which an archived chat leaves memory, or shrinks " +
			"if it has members; at most 1s while over 70% of memory_limit is in use",
		value: span(&r.ChatEvictAfter, time.Minute, 100*time.Millisecond, 24*time.Hour, "never"),
	}}
}
