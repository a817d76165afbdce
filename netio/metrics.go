package netio

import (
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Metrics adds the metrics of the server's connections, requests and pushes to r.
func (s *Server) Metrics(r *metrics.Registry) {
	var t Stats
	new(conns.LoopCounts).Metrics(r) // declares them even if no loop is running
	if s == nil {
		new(conns.ServerCounts).Metrics(r)
	} else {
		t = s.Stats()
		s.conns.Counts.Metrics(r)
		s.mu.Lock()
		for _, l := range s.mu.loops {
			l.Counts.Metrics(r)
		}
		s.mu.Unlock()
	}
	t.Totals.Metrics(r)
	t.Follows.Metrics(r)
	for reason, n := range map[string]uint64{
		"bad_frame": t.BadFrames, "slow_reader": t.SlowReaders, "hello_late": t.HelloLate,
		"displaced": t.Displaced, "flooding": t.Floods, "silent": t.Silent,
	} {
		r.With("reason", reason).Counter("throng_connections_closed_total",
			"Connections closed by the node, by reason: bad_frame, slow_reader, hello_late, "+
				"flooding, silent (ping timeout) or displaced (evicted before authenticating).", n)
	}
	r.Gauge("throng_connections_limit", "Connections that may be open at once.", t.Limit)
	r.Gauge("throng_http_requests_in_flight", "HTTP requests being handled, out of at most 8,192. "+
		"A request counts once more for every 32 KiB of its size.", t.HTTPRequests)
	r.Gauge("throng_http_buffered_bytes",
		"Memory used by incomplete HTTP requests and unsent responses.", t.HTTPBytes)
	r.Counter("throng_hellos_total", "Successful handshakes.", t.Hellos)
	r.Counter("throng_hellos_resumed_total", "Handshakes that resumed a session.", t.Resumed)
	r.Counter("throng_session_move_offers_total",
		"Offers to clients to move to the node of their match.", t.Moves.Offered)
	r.Counter("throng_session_moves_refused_total", "Moves that were not offered, because the "+
		"match is too large, or its node is busy or has no public_url.", t.Moves.Refused)
	r.Counter("throng_session_moves_total", "Sessions that have moved to this node. Far fewer "+
		"than the cluster's offers mean that clients cannot reach a public_url.", t.Moves.Arrived)
	r.Gauge("throng_errands_waiting", "Slow reads and token checks waiting for a worker.", t.Jobs)
	r.Gauge("throng_loops_stuck", "Event loops that have been unresponsive for seconds.",
		t.LoopsStuck)
	r.Counter("throng_panics_total", "Recovered panics, each of which closed one connection.",
		t.Panics)
	r.Histogram("throng_round_seconds",
		"Time to write each batch of pushes to all its connections.", metrics.Times, t.Broadcasts)
	r.Counter("throng_pushes_lost_total",
		"Pushes dropped because a client does not keep up, or a stream has too many.", t.PushesLost)
	r.Gauge("throng_nakama_room_presences", "Visible members of the largest room with a realtime "+
		"socket on this node; 0 below 100.", t.Crowd)
	r.Counter("throng_outcomes_dropped_total", "Replies and pushes for closed connections.",
		t.Dropped)
}
