package authoritative

import "github.com/thronggrid/throng/grid/core/metrics"

// Metrics adds the host's metrics to r.
func (h *Host) Metrics(r *metrics.Registry) {
	if h == nil {
		h = new(Host)
	}
	r.Gauge("throng_matches_running", "Authoritative matches that the node runs.",
		h.Stats().Running)
	r.Counter("throng_match_ticks_total", "Ticks of authoritative matches.", h.ticks.Load())
	r.Counter("throng_match_ticks_slow_total",
		"Ticks that took longer than the tick interval; the log names the module.", h.slow.Load())
	r.Histogram("throng_match_tick_lateness_seconds", "How late each tick started.",
		metrics.Times, h.lateness.Read())
	r.Counter("throng_match_inputs_dropped_total", "Player messages dropped because the input "+
		"queue was full or the match was gone.", h.dropped.Load())
	r.Counter("throng_matches_resumed_total",
		"Matches resumed from another node or from a checkpoint.", h.resumed.Load())
	r.Counter("throng_matches_failed_total",
		"Matches that ended with an error or were lost with their node.", h.failed.Load())
	r.Counter("throng_match_ended_failures_total",
		"Attempts at a match's ended callback that failed.", h.endedFailures.Load())
	r.Gauge("throng_matches_unsettled",
		"Matches whose ended callback keeps failing, and which wait for an operator.",
		int(h.unsettled.Load()))
}
