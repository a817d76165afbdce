package script

import "github.com/thronggrid/throng/grid/core/metrics"

// Metrics adds the metrics of script calls to r.
func (rt *Runtime) Metrics(r *metrics.Registry) {
	var s Stats
	if rt != nil {
		s = rt.Stats()
	}
	r.Counter("throng_lua_calls_total", "Calls of functions, hooks and jobs.", s.Calls)
	r.Counter("throng_lua_failed_total", "Script calls that raised an error or were stopped.",
		s.Failed)
	r.Counter("throng_lua_stopped_total",
		"Script calls stopped by a time, instruction or memory limit; see the log.", s.Stopped)
	r.Counter("throng_lua_seconds_total", "Total duration of script calls, including waiting.",
		metrics.Seconds(s.Micros))
	r.Gauge("throng_lua_states_busy", "Script calls in progress; each function may have 1,024.",
		s.Busy)
	r.Gauge("throng_lua_states_idle", "Lua stacks and JavaScript VMs kept for later calls.", s.Idle)
}
