package admin

// Scripts holds metrics for the node's script runtime.
type Scripts struct {
	Version                uint64
	Calls, Failed, Stopped uint64
	Micros                 uint64 // total duration of all script calls
	Idle, Busy             int    // numbers of idle and busy script VMs
	JobsDone, JobsFailed   uint64
	JobsDropped            uint64
}

func scriptsTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_lua_version",
			"Version of the running modules; 0 if none are deployed.", s.Scripts.Version),
		counter("throng_lua_calls_total", "Calls of functions, hooks and jobs.", s.Scripts.Calls),
		counter("throng_lua_failed_total", "Script calls that raised an error or were stopped.",
			s.Scripts.Failed),
		counter("throng_lua_stopped_total",
			"Script calls stopped by a time, instruction or memory limit; see the log.",
			s.Scripts.Stopped),
		counter("throng_lua_seconds_total",
			"Total duration of script calls, including waiting.", seconds(s.Scripts.Micros)),
		gauge("throng_lua_states_busy",
			"Script calls in progress; each function may have 1,024.", s.Scripts.Busy),
		gauge("throng_lua_states_idle", "Lua stacks and JavaScript VMs kept for later calls.",
			s.Scripts.Idle),
		counter("throng_lua_jobs_done_total", "Jobs completed on this node.", s.Scripts.JobsDone),
		counter("throng_lua_jobs_failed_total",
			"Jobs that raised an error or exceeded a limit. They are not retried.",
			s.Scripts.JobsFailed),
		counter("throng_lua_jobs_dropped_total",
			"Board reset jobs dropped because the queue was full. They are counted by the node "+
				"that finishes the next job.", s.Scripts.JobsDropped),
	}
}
