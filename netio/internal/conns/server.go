package conns

import (
	"context"
	"crypto/tls"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/internal/proxy"
	"github.com/thronggrid/throng/netio/websocket"
)

// Options configures New. Only Detect, TLS, HTTP and the gRPC fields are optional.
type Options struct {
	Loops              int // maximum number of event loops
	ConnectionsMax     int
	UnauthenticatedMax int // unauthenticated connections before eviction starts
	FrameBytesMax      int // client frame size limit, including the header
	MessageBytesMax    int // message size limit for other protocols
	OutBytesMax        int // unsent bytes before a connection is closed
	ReadsPerTurn       int // reads served per loop iteration
	HelloTimeout       time.Duration
	PingAfter          time.Duration      // idle time before a client is pinged
	ReconnectAfter     time.Duration      // reconnect delay sent at shutdown
	DismissTime        time.Duration      // time over which a shutdown may spread its goodbyes
	WebSocket          *websocket.Policy  // allowed origins
	Detect             Detect             // recognises other WebSocket protocols
	TLS                *tls.Config        // if set, all clients must use TLS
	HTTP               *httpserver.Server // serves HTTP requests; if nil, they are rejected
	HTTPReadTimeout    time.Duration      // time limit for receiving a whole HTTP request
	HTTPIdleTimeout    time.Duration      // how long an HTTP connection stays open between requests
	KernelEndsUnread   bool               // the kernel ends connections whose clients do not read
	Now                func() int64       // nanoseconds since an arbitrary epoch; never 0
	Logger             *slog.Logger

	// GRPCTLS, if set, replaces TLS for the connections that were accepted on GRPCPort.
	GRPCTLS  *tls.Config
	GRPCPort int

	Refused func(setting, message string) // logs that a limit was exceeded; may be nil
}

// Limits holds the limits that can change at run time.
type Limits struct {
	PerNetwork int64          // connections per network; 0 for no limit
	Exempt     proxy.Networks // networks exempt from PerNetwork
	Proxies    proxy.Networks // proxies trusted to report client addresses
}

// Server holds the state shared by all event loops. It is safe for concurrent use.
type Server struct {
	options    Options
	limits     atomic.Pointer[Limits]
	running    context.Context // done once the event loops have stopped
	wakers     sync.WaitGroup  // the goroutines that wake each loop
	addresses  addresses
	handshakes quota // TLS handshakes in progress
	http       httpQuotas
	Counts     ServerCounts

	left       atomic.Bool // Leave has been called
	closesIdle atomic.Bool // CloseIdle has been called
	cut        atomic.Bool // the node is cut off from its cluster; see Isolate
	deflects   atomic.Bool
	working    atomic.Int64 // goroutines that are running jobs for any Workers

	mu struct {
		sync.Mutex
		loops  []*Loop
		closed bool // gnet is shutting down and accepts no more tasks
	}
}

// New returns a server that has no loops or limits yet. The context must end when the event loops
// have stopped.
func New(running context.Context, o Options) *Server {
	s := &Server{options: o, running: running, handshakes: quota{total: HandshakesMax, small: 1}}
	s.http.init()
	s.SetLimits(&Limits{})
	return s
}

// SetLimits replaces the limits for new connections.
func (s *Server) SetLimits(m *Limits) { s.limits.Store(m) }

// addLoop registers a loop and assigns its number.
func (s *Server) addLoop(l *Loop) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l.table.loop = uint64(len(s.mu.loops))
	l.Inbox.Closed = s.mu.closed
	s.mu.loops = append(s.mu.loops, l)
}

// notify applies the callback to each loop's Inbox and wakes the loop.
func (s *Server) notify(set func(*Inbox)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		l.Inbox.Lock()
		set(&l.Inbox)
		l.Inbox.Unlock()
		l.Post()
	}
}

// Isolate(true) closes all connections and rejects new ones until Isolate(false) is called.
func (s *Server) Isolate(isolated bool) {
	was := s.cut.Swap(isolated)
	if !was && isolated {
		s.notify(func(i *Inbox) { i.cut = true })
	}
}

// closing reports whether HTTP connections must close after their current response.
func (s *Server) closing() bool { return s.left.Load() || s.cut.Load() || s.deflects.Load() }

// Deflect sets whether each HTTP connection closes after its next response.
func (s *Server) Deflect(on bool) { s.deflects.Store(on) }

// Settle adds n, which may be negative, to the count of pending cleanups for closed connections.
func (s *Server) Settle(n int) { s.Counts.Unsettled.Add(int64(n)) }

// Close stops all loops from scheduling more work. Call it before gnet shuts down.
func (s *Server) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.closed = true
	for _, l := range s.mu.loops {
		l.Inbox.Lock()
		l.Inbox.Closed = true
		l.Inbox.Unlock()
	}
}

// Wait waits for the goroutines that wake the event loops. They exit when the context passed to New
// ends.
func (s *Server) Wait() { s.wakers.Wait() }
