package admin

import "github.com/thronggrid/throng/grid/core/meter"

// Matches holds metrics for the node's authoritative matches.
type Matches struct {
	Running              int
	Ticks, Slow, Dropped uint64
	Resumed, Failed      uint64
	Lateness             meter.Reading // how late each tick started, in µs
}

func matchesTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_matches_running", "Authoritative matches that the node runs.",
			s.Matches.Running),
		counter("throng_match_ticks_total", "Ticks of authoritative matches.", s.Matches.Ticks),
		counter("throng_match_ticks_slow_total",
			"Ticks that took longer than the tick interval; the log names the module.",
			s.Matches.Slow),
		histogram("throng_match_tick_lateness_seconds", "How late each tick started.",
			times, &s.Matches.Lateness),
		counter("throng_match_inputs_dropped_total",
			"Player messages dropped because the input queue was full or the match was gone.",
			s.Matches.Dropped),
		counter("throng_matches_resumed_total",
			"Matches resumed from another node or from a checkpoint.", s.Matches.Resumed),
		counter("throng_matches_failed_total",
			"Matches that ended with an error or were lost with their node.", s.Matches.Failed),
	}
}

// Matchmaker holds matchmaking metrics. A node collects them only while it is the leader for the
// pool of matchmaker tickets.
type Matchmaker struct {
	Searches, CutOff, Groups uint64
	Backlog                  int
	BusyMicros               uint64
}

func matchmakerTable(s *Sample) []Metric {
	return []Metric{
		counter("throng_matchmaker_searches_total", "Searches for compatible tickets.",
			s.Matchmaker.Searches),
		counter("throng_matchmaker_searches_cut_total",
			"Searches paused for a second because their queries were too expensive.",
			s.Matchmaker.CutOff),
		counter("throng_matchmaker_groups_total",
			"Groups that were found: each becomes a match, unless one of its tickets has ended.",
			s.Matchmaker.Groups),
		counter("throng_matchmaker_busy_seconds_total",
			"Time spent matching tickets. The matchmaker is saturated when the rate nears 1.",
			seconds(s.Matchmaker.BusyMicros)),
		gauge("throng_matchmaker_backlog",
			"Tickets that have waited for over a second for their first search on this node.",
			s.Matchmaker.Backlog),
	}
}
