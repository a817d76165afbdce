package admin

func nodeTable(s *Sample) []Metric {
	return []Metric{
		{
			Name: "throng_build_info", Type: Gauge, Labels: []string{"version", "go"},
			Help: "Always 1; the labels give the running version.",
			emit: func(e *emitter) { e.value(1, []string{s.Version, s.Go}) },
		},
		gauge("throng_incarnation",
			"How often the node was started on this data directory, this start included.",
			s.Incarnation),
		gauge("throng_start_time_seconds",
			"When the process began to serve, in seconds since 1970.",
			float64(s.Started.UnixMilli())/1000),
		counter("throng_logging_lines_lost_total",
			"Log lines dropped because the output was blocked or the disk was full.", s.LinesLost),
	}
}

// Memory describes the process's memory use.
type Memory struct {
	UsedBytes, LimitBytes int64
	High                  bool // memory is nearly full, so new data and sessions are refused
}

func memoryTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_memory_used_bytes",
			"Memory in use, excluding garbage. This is compared with memory_limit.",
			s.Memory.UsedBytes),
		gauge("throng_memory_limit_bytes", "The value of memory_limit.", s.Memory.LimitBytes),
		gauge("throng_memory_high",
			"1 while new data and sessions are rejected because memory is low, else 0.",
			number(s.Memory.High)),
	}
}
