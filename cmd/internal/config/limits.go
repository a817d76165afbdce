package config

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/nakama"
	"github.com/thronggrid/throng/netio/wire"
)

// Limits configures the limits on clients' connections, message sizes and request rates.
type Limits struct {
	FrameBytesMax      int
	MessageBytesMax    int
	RequestBytesMax    int
	ConnectionsMax     int // 0 derives it from the open file limit
	UnauthenticatedMax int
	HelloTimeout       time.Duration
	HTTPReadTimeout    time.Duration
	HTTPIdleTimeout    time.Duration
	OutgoingBytesMax   int
	PendingRequestsMax int

	ConnectionsPerIPMax    int      // 0 means no limit
	ConnectionsPerIPExempt []string // empty exempts only loopback
	TrustedProxies         []string
	SessionRequestsRate    int // per second; 0 means no limit
	SessionRequestsBurst   int
	UserRequestsRate       int // per second; 0 means no limit
	UserRequestsBurst      int
	PresenceSummaryAbove   int
}

// outgoingBytesMin is the lowest allowed size of a client's send buffer. It must leave room for
// pushes, which are dropped once the buffer is a quarter full.
const outgoingBytesMin = 512 << 10

func (l *Limits) keys() []Key {
	return append([]Key{{
		Name: "frame_bytes_max",
		Doc:  "maximum `size` of a client frame, including its header; your backend may send 4 MiB",
		value: size(&l.FrameBytesMax, wire.FrameBytesMax,
			wire.HelloBytesMax, wire.ReplyBytesMax, ""),
	}, {
		Name:  "realtime_message_bytes_max",
		Doc:   "maximum `size` of a client message on Nakama's realtime socket",
		value: size(&l.MessageBytesMax, wire.MessageBytesMax, 1<<10, wire.ReplyBytesMax, ""),
	}, {
		Name: "request_bytes_max",
		Doc: "maximum `size` of a REST request body or gRPC message, before and after " +
			"decompression",
		value: size(&l.RequestBytesMax, nakama.BodyBytesMax, 1<<10, 16<<20, ""),
	}, {
		Name: "connections_max",
		Doc: "maximum `number` of client connections; at the limit, idle HTTP connections are " +
			"closed to make room",
		value: whole(&l.ConnectionsMax, 0, 1, 1<<20,
			"as many as the open file limit allows"),
	}, {
		Name: "unauthenticated_max",
		Doc: "maximum `number` of connections that stay unauthenticated for more than a moment; " +
			"above it, the oldest are closed",
		value: whole(&l.UnauthenticatedMax, 65536, 16, 1<<20, ""),
	}, {
		Name: "hello_timeout",
		Doc: "`time` that a client has to authenticate after connecting, and that a slow reader " +
			"has to catch up",
		value: span(&l.HelloTimeout, 10*time.Second, time.Second, 5*time.Minute, ""),
	}, {
		Name:  "http_read_timeout",
		Doc:   "`time` that a client has to send a whole HTTP request or gRPC message",
		value: span(&l.HTTPReadTimeout, 30*time.Second, time.Second, time.Hour, ""),
	}, {
		Name:  "http_idle_timeout",
		Doc:   "`time` that a client's HTTP connection stays open between requests",
		value: span(&l.HTTPIdleTimeout, 2*time.Minute, time.Second, 7*24*time.Hour, ""),
	}, {
		Name: "outgoing_bytes_max",
		Doc: "maximum `size` of unsent data per client before the client is disconnected. " +
			"Once unsent data reaches a quarter of this size, pushes are dropped and reads wait. " +
			"Even at the lowest setting, the other three quarters can hold the largest history " +
			"or leaderboard page",
		value: size(&l.OutgoingBytesMax, 1<<20, outgoingBytesMin, 1<<30, ""),
	}, {
		Name: "pending_requests_max",
		Doc: "maximum `number` of in-flight writes per connection. Linearizable reads, history " +
			"reads and signals share a second limit of the same size. Clients receive this " +
			"number when they connect",
		value: whole(&l.PendingRequestsMax, grid.RequestsMax, 1, grid.RequestsMax, ""),
	}}, l.clientKeys()...)
}
