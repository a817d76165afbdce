package netio

import (
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/internal/sessions"
)

// Stats holds the server's statistics. The uint64 fields are counters; int and int64 fields are
// gauges.
type Stats struct {
	telemetry.Totals // request and reply counts for all protocols

	Connections   int64
	Limit         int    // the connection limit
	Accepted      uint64 // connections accepted
	Rejected      uint64 // connections rejected by a limit or while the node is isolated
	OverIPLimit   uint64 // connections rejected by the per-address limit
	LastLimitedIP string // the last address to hit the per-address limit, if any
	OverLimit     uint64 // connections rejected by Options.ConnectionsMax
	Hellos        uint64 // successful handshakes
	Resumed       uint64 // handshakes that resumed a session
	Refused       uint64 // rejected handshakes and HTTP requests
	Displaced     uint64 // unauthenticated connections evicted to make room for others
	HelloLate     uint64 // connections closed because the handshake timed out
	Pushes        uint64 // pushes written, once per stream, batch and connection
	PushesLost    uint64 // pushes dropped for a connection or a whole stream
	Floods        uint64 // connections closed for far too many requests
	Dropped       uint64 // replies and pushes dropped because the connection had closed
	BadFrames     uint64 // connections closed for malformed input
	SlowReaders   uint64 // connections closed for not reading
	Silent        uint64 // connections closed after a ping timeout
	Panics        uint64 // recovered panics

	HTTPIdle     int64 // HTTP connections between requests
	HTTPRequests int   // HTTP requests in flight; a large request counts as several
	HTTPBytes    int   // memory used by incomplete HTTP requests and unsent responses

	LoopsStuck int           // unresponsive event loops
	Jobs       int           // jobs waiting for a worker
	Broadcasts meter.Reading // duration of each broadcast in µs

	Moves   sessions.MoveStats
	Follows follow.Stats
	Crowd   int // presences in the largest room with a Nakama client; 0 below 100
}

// Full reports whether the connection limit has been reached. Idle HTTP connections do not count,
// because they are closed to make room.
func (t *Stats) Full() bool { return t.Connections-t.HTTPIdle >= int64(t.Limit) }

// Stats returns the server's current connection, request and push statistics.
func (s *Server) Stats() Stats {
	all := &s.conns.Counts
	t := Stats{
		Connections: all.Open.Load(), Limit: s.connections, Accepted: all.Accepted.Load(),
		Rejected: all.Rejected.Load(), OverIPLimit: all.OverIPLimit.Load(),
		LastLimitedIP: all.LastLimitedIP(),
		OverLimit:     all.OverLimit.Load(),
		Panics:        all.Panics.Load(),

		Totals: s.calls.Telemetry.Totals()}
	t.HTTPRequests, t.HTTPBytes = s.conns.HTTPUsage()
	t.Moves = s.sessions.MoveStats()
	fan := s.fan.Stats()
	t.Follows, t.Crowd = s.fan.Follows.Stats(), fan.Crowd
	t.Broadcasts, t.PushesLost = fan.Took, fan.Lost
	t.Jobs = s.requests.Waiting() + s.sessions.Checking()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		if l.Stuck() {
			t.LoopsStuck++
		}
		conns := &l.Counts
		t.Hellos += l.Hellos.Load()
		t.Refused += conns.Refused.Load()
		t.HelloLate += conns.HelloLate.Load()
		t.Floods += l.Floods.Load()
		t.Dropped += l.Dropped.Load() + l.Late.Load()
		t.BadFrames += conns.BadFrames.Load()
		t.SlowReaders += conns.SlowReaders.Load()
		t.Silent += conns.Silent.Load()
		t.Panics += conns.Panics.Load()
		t.Resumed += l.Resumed.Load()
		t.Displaced += conns.Displaced.Load()
		t.Pushes += conns.Pushes.Load()
		t.PushesLost += conns.PushesLost.Load()
		t.HTTPIdle += conns.HTTPIdle.Load()
	}
	return t
}
