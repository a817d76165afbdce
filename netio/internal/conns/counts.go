package conns

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/metrics"
)

// LoopCounts holds one loop's statistics. Any goroutine may read them.
type LoopCounts struct {
	Refused     atomic.Uint64 // rejected handshakes and unsupported protocols
	HelloLate   atomic.Uint64 // connections closed by the handshake timeout
	Displaced   atomic.Uint64 // connections evicted before authenticating
	BadFrames   atomic.Uint64 // connections closed for malformed input
	SlowReaders atomic.Uint64 // connections closed for not reading
	Silent      atomic.Uint64 // connections closed after a ping timeout
	Upgraded    atomic.Uint64 // connections upgraded to WebSocket
	WebSockets  atomic.Int64  // open WebSocket connections
	Unread      atomic.Int64  // open connections with a large output backlog
	Flushes     atomic.Uint64 // writes to sockets
	Pushes      atomic.Uint64 // pushes written
	PushesLost  atomic.Uint64 // pushes dropped because the client was not reading
	Panics      atomic.Uint64 // recovered panics
	Overloaded  atomic.Uint64 // requests refused for lack of CPU time
	Saturated   atomic.Uint64 // ticks in which joins were limited for lack of CPU time

	HTTPIdle    atomic.Int64  // HTTP connections between requests
	HTTPEvicted atomic.Uint64 // HTTP connections closed to make room for new connections
	HTTPShed    atomic.Uint64 // HTTP requests refused for lack of quota or CPU time

	FramesIn, BytesIn, FramesOut, BytesOut atomic.Uint64
}

// Metrics adds the loop's counters to r. Package netio declares the metrics that also include
// counters of other packages.
func (c *LoopCounts) Metrics(r *metrics.Registry) {
	r.Gauge("throng_connections_websocket", "Open WebSocket connections.", c.WebSockets.Load())
	r.Gauge("throng_connections_http_idle", "HTTP connections that are between requests.",
		c.HTTPIdle.Load())
	r.Gauge("throng_connections_unread", "Connections whose client reads too slowly, so its "+
		"pushes are dropped and its requests are paused.", c.Unread.Load())
	r.Counter("throng_connections_upgraded_total", "Connections upgraded to WebSocket.",
		c.Upgraded.Load())
	r.Counter("throng_connections_http_evicted_total",
		"HTTP connections closed to make room at connections_max.", c.HTTPEvicted.Load())
	r.Counter("throng_http_requests_shed_total", "HTTP requests refused because of a limit on "+
		"requests in flight or on buffered bytes, or for lack of CPU time.", c.HTTPShed.Load())
	r.Counter("throng_saturated_ticks_total", "Ticks in which an event loop limited joins for "+
		"lack of CPU time. Each loop has 100 ticks per hello_timeout.", c.Saturated.Load())
	r.Counter("throng_overload_refused_total", "Requests on any protocol that were refused before "+
		"they started, because the CPU was overloaded.", c.Overloaded.Load())
	r.Counter("throng_hellos_refused_total", "Rejected handshakes and HTTP requests.",
		c.Refused.Load())
	r.Counter("throng_frames_received_total", "Frames received and processed.", c.FramesIn.Load())
	r.Counter("throng_received_bytes_total",
		"Bytes received and processed, including WebSocket framing.", c.BytesIn.Load())
	r.Counter("throng_frames_sent_total", "Frames written: replies, pushes, goodbyes.",
		c.FramesOut.Load())
	r.Counter("throng_sent_bytes_total", "Bytes sent, including WebSocket framing.",
		c.BytesOut.Load())
	r.Counter("throng_socket_writes_total", "Socket writes; one may carry many frames.",
		c.Flushes.Load())
	r.Counter("throng_pushes_total",
		"Pushes written, counted once per stream, batch and connection.", c.Pushes.Load())
}

// ServerCounts holds connection statistics across all loops.
type ServerCounts struct {
	Open        atomic.Int64
	Unsettled   atomic.Int64 // closed connections awaiting cleanup; see Server.Settle
	Accepted    atomic.Uint64
	Rejected    atomic.Uint64 // connections rejected for any reason
	OverIPLimit atomic.Uint64 // connections rejected by the per-network limit
	OverLimit   atomic.Uint64 // connections rejected by ConnectionsMax
	Panics      atomic.Uint64 // panics recovered in workers
	crowd       atomic.Uint64 // the last network to exceed its limit
}

// Metrics adds the counters to r.
func (c *ServerCounts) Metrics(r *metrics.Registry) {
	r.Gauge("throng_connections", "Connections that are open.", c.Open.Load())
	r.Counter("throng_connections_accepted_total", "Connections accepted.", c.Accepted.Load())
	r.Counter("throng_connections_refused_total",
		"Connections rejected by a limit or while the node is cut off.", c.Rejected.Load())
	r.Counter("throng_connections_crowded_total",
		"Connections rejected because of connections_per_ip_max.", c.OverIPLimit.Load())
	r.Counter("throng_connections_full_total", "Connections rejected because of connections_max.",
		c.OverLimit.Load())
	r.Gauge("throng_detaches_waiting", "Disconnects that the user's slot has not acknowledged yet.",
		c.Unsettled.Load())
}

// LastLimitedIP returns the last network to exceed its connection limit, or "".
func (c *ServerCounts) LastLimitedIP() string {
	if c.OverIPLimit.Load() == 0 {
		return ""
	}
	return network(c.crowd.Load()).String()
}

// traffic counts the frames and bytes of one loop event, to avoid an atomic operation per frame.
type traffic struct{ framesIn, bytesIn, framesOut, bytesOut uint64 }

// addTraffic adds one event's traffic to the totals and resets t.
func (c *LoopCounts) addTraffic(t *traffic) {
	if t.bytesIn > 0 {
		c.FramesIn.Add(t.framesIn)
		c.BytesIn.Add(t.bytesIn)
	}
	if t.framesOut > 0 || t.bytesOut > 0 {
		c.FramesOut.Add(t.framesOut)
		c.BytesOut.Add(t.bytesOut)
	}
	*t = traffic{}
}
