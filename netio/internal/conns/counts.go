package conns

import "sync/atomic"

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
	Saturated   atomic.Uint64 // ticks in which joins were limited for lack of CPU time

	HTTPIdle    atomic.Int64  // HTTP connections between requests
	HTTPEvicted atomic.Uint64 // HTTP connections closed to make room for new connections
	HTTPShed    atomic.Uint64 // HTTP requests refused for lack of quota or CPU time

	FramesIn, BytesIn, FramesOut, BytesOut atomic.Uint64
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
