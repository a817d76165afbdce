package netio

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/deadline"
	"github.com/thronggrid/throng/netio/internal/requests"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/listen"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

const serverKeyBytes = 16 // minimum length of a server key

// Each event loop has its own Relays and Matches, to which it passes players' data.
type (
	Relays  = requests.Relays
	Matches = requests.Matches
)

// Cluster and Moves let players' sessions move to the nodes of their matches.
type (
	Cluster = sessions.Cluster
	Moves   = sessions.MoveOptions
)

// Options configures Start. Addr and Shards are required; other fields have defaults.
type Options struct {
	Addr    string         // host:port; port 0 picks a free port
	Loops   int            // event loops; default: one per core
	Shards  grid.Shards    // the shards that execute requests
	Matches func() Matches // receives authoritative match data; optional
	Relays  func() Relays  // forwards signals to other nodes; optional
	Ops     []grid.Op      // the requests that are served
	Calls   *call.Client   // shared with the HTTP APIs; created if nil
	Logger  *slog.Logger   // if nil, nothing is logged

	// ServerKey authenticates backends and has at least 16 bytes. If empty, no backend can connect.
	ServerKey string

	Tokens     *credential.Tokens     // issues and verifies binary-protocol tokens; optional
	Logins     *credential.Logins     // verifies HTTP login tokens; optional
	BackendJWT *credential.BackendJWT // verifies JWTs signed by the backend; optional

	// Moves, if set, offers clients to move to the nodes of their matches, and accepts them here.
	Moves *Moves

	// Exited lists the gateways that have exited and are not yet declared dead. It may be nil.
	Exited func() grid.Fences
	// Sockets, if set, is called when a player's socket has got its session, and again with the
	// same caller when the socket closes. It runs on an event loop, so it must not block.
	Sockets func(c *grid.Caller, open bool)
	// Tasks are told of each player whose socket has got its session.
	Tasks grid.Tasks
	// Gate, if set, refuses players during maintenance.
	Gate *maintenance.Gate

	// SingleSession makes each login end the player's earlier sessions.
	SingleSession bool
	// Only limits each player to one session, match or party.
	Only session.Only

	// Detect, if set, recognises WebSocket clients that use another protocol, such as Nakama's.
	Detect conns.Detect

	// Origins lists the allowed WebSocket origins, such as https://game.example. Empty allows all.
	Origins []string

	// Transport is nil except in benchmarks. Its connections need no file descriptors, so their
	// number is not limited.
	Transport Transport

	// TLS, if set, is required for all clients.
	TLS *tls.Config

	// GRPCAddr, if set, is a second host:port to listen on. It differs from Addr only for a TLS
	// client that offers both HTTP/1.1 and HTTP/2, which gets HTTP/2 there.
	GRPCAddr string

	// HTTP serves all HTTP requests except WebSocket handshakes, including gRPC calls. Health
	// checks and CORS preflights run on an event loop and must not block. Under the prefixes in
	// HTTPPaths, HTTP also gets invalid handshakes, and HelloTimeout ends with the request line.
	HTTP      http.Handler
	HTTPPaths []string
	// HTTPPriorities holds the priorities of requests by URL path. All others are ordinary.
	HTTPPriorities map[string]grid.Priority

	HTTPBodyBytesMax int           // size limit of a request body; default 1 MiB
	HTTPReadTimeout  time.Duration // time limit for receiving a request; default 30 s
	HTTPIdleTimeout  time.Duration // time limit between requests; default 2 min

	Limits *Limits // if nil, DefaultLimits is used

	// PendingMax limits a connection's unanswered requests. The default and maximum is
	// grid.RequestsMax. Two groups are counted separately, and each may reach the limit:
	//
	//   - writes with a request id
	//   - linearizable reads, worker jobs, relayed messages and writes without a request id
	PendingMax      int
	ConnectionsMax  int           // default: the open file limit minus listen.FilesReserve
	FrameBytesMax   int           // client frame size limit; default wire.FrameBytesMax
	MessageBytesMax int           // Nakama message size limit; default wire.MessageBytesMax
	OutBytesMax     int           // unsent bytes before a connection is closed; default 1 MiB
	ReadsPerTurn    int           // reads served per event loop iteration; default 512
	Workers         int           // goroutines that verify tokens; default: two per core
	HelloTimeout    time.Duration // time limit for the handshake; default 10 s
	ScriptTimeout   time.Duration // time limit of scripts, for which requests leave time
	PingAfter       time.Duration // idle time before a client is pinged; default 30 s
	Grace           time.Duration // how long a session outlives its connection; default 60 s
	ReconnectAfter  time.Duration // reconnect delay sent at shutdown; default 500 ms
	Agent           string        // server name sent to clients; default "throng"

	// DismissTime is the longest time over which Shutdown spreads its goodbyes, so that other nodes
	// can take the clients. If it is zero, all clients get theirs at once.
	DismissTime time.Duration

	// UnauthenticatedMax is the number of unauthenticated connections above which the oldest are
	// evicted. The default is 65536.
	UnauthenticatedMax int

	// RolledBackAt is when the state was last rolled back, for example by a restore from backup. It
	// is in Unix microseconds, or 0 for never. Clients receive it in the handshake.
	RolledBackAt int64
}

// Validate returns an error if the options are invalid.
func (o *Options) Validate() error {
	_, port, err := net.SplitHostPort(o.Addr)
	if err != nil && (o.Addr != "" || o.Transport == nil) {
		return fmt.Errorf("invalid address %q: want host:port: %w", o.Addr, err)
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return fmt.Errorf("invalid address %q: want a port of 0 to 65535: %w", o.Addr, err)
	}
	if o.Shards == nil {
		return fmt.Errorf("no shards to serve")
	}
	if n := len(o.ServerKey); n > 0 && n < serverKeyBytes || n > wire.ServerKeyBytesMax {
		return fmt.Errorf("the server key has %d bytes: want %d to %d random ones",
			n, serverKeyBytes, wire.ServerKeyBytesMax)
	}
	if n := o.FrameBytesMax; n != 0 && (n < wire.HelloBytesMax || n > wire.ReplyBytesMax) {
		return fmt.Errorf("frames of at most %d bytes: want %d to %d",
			n, wire.HelloBytesMax, wire.ReplyBytesMax)
	}
	if n := o.PendingMax; n > grid.RequestsMax {
		return fmt.Errorf("%d unanswered requests of a connection: want 1 to %d",
			n, grid.RequestsMax)
	}
	if least := conns.HelloTimeoutMin; o.HelloTimeout != 0 && o.HelloTimeout < least {
		return fmt.Errorf("a hello timeout of %v: want at least %v", o.HelloTimeout, least)
	}
	if len(o.Agent) > wire.AgentBytesMax {
		return fmt.Errorf("an agent of %d bytes: want at most %d", len(o.Agent), wire.AgentBytesMax)
	}
	for _, n := range []int{
		o.Loops, o.ConnectionsMax, o.FrameBytesMax, o.MessageBytesMax, o.OutBytesMax,
		o.ReadsPerTurn, o.UnauthenticatedMax, o.Workers, o.PendingMax,
		int(o.PingAfter), int(o.Grace), o.HTTPBodyBytesMax, int(o.HTTPIdleTimeout),
		int(o.HTTPReadTimeout),
	} {
		if n < 0 {
			return fmt.Errorf("a limit of %d: leave it 0 for the default", n)
		}
	}
	if o.Limits != nil {
		if err := o.Limits.Validate(); err != nil {
			return err
		}
	}
	if o.Loops > conns.LoopsMax {
		return fmt.Errorf("%d event loops: use at most %d", o.Loops, conns.LoopsMax)
	}
	for i := range o.Ops {
		op := &o.Ops[i]
		if op.Kind < wire.KindFeatures || op.Prepare == nil && op.Serve == nil {
			return fmt.Errorf("the request %q has kind %#x or no Prepare: kinds begin at %#x",
				op.Name, op.Kind, wire.KindFeatures)
		}
		if op.Serve != nil && op.Write {
			return fmt.Errorf("the request %q is a write, and has a Serve: slots serve writes",
				op.Name)
		}
	}
	return nil
}

func (o *Options) defaults() {
	o.Loops = cmp.Or(o.Loops, min(runtime.NumCPU(), conns.LoopsMax))
	o.FrameBytesMax = cmp.Or(o.FrameBytesMax, wire.FrameBytesMax)
	o.MessageBytesMax = cmp.Or(o.MessageBytesMax, wire.MessageBytesMax)
	o.PendingMax = cmp.Or(o.PendingMax, grid.RequestsMax)
	o.OutBytesMax = cmp.Or(o.OutBytesMax, 1<<20)
	o.ReadsPerTurn = cmp.Or(o.ReadsPerTurn, 512)
	o.UnauthenticatedMax = cmp.Or(o.UnauthenticatedMax, 65536)
	o.Workers = cmp.Or(o.Workers, 2*runtime.NumCPU())
	o.HelloTimeout = cmp.Or(o.HelloTimeout, 10*time.Second)
	o.PingAfter = cmp.Or(o.PingAfter, 30*time.Second)
	o.HTTPBodyBytesMax = cmp.Or(o.HTTPBodyBytesMax, 1<<20)
	o.HTTPReadTimeout = cmp.Or(o.HTTPReadTimeout, 30*time.Second)
	o.HTTPIdleTimeout = cmp.Or(o.HTTPIdleTimeout, 2*time.Minute)
	o.Grace = cmp.Or(o.Grace, time.Minute)
	o.ReconnectAfter = cmp.Or(o.ReconnectAfter, 500*time.Millisecond)
	o.Agent = cmp.Or(o.Agent, "throng")
	if o.Limits == nil {
		o.Limits = new(DefaultLimits())
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Calls == nil {
		o.Calls = call.New(call.Options{Shards: o.Shards, Logger: o.Logger,
			Ops:    func(*grid.Services) []grid.Op { return o.Ops },
			Random: func(b []byte) { rand.Read(b) }, Now: clock.Nanos()})
	}
}

func (s *Server) connOptions(p *websocket.Policy) conns.Options {
	o := &s.options
	c := conns.Options{
		Loops: o.Loops, ConnectionsMax: s.connections, UnauthenticatedMax: o.UnauthenticatedMax,
		FrameBytesMax: o.FrameBytesMax, MessageBytesMax: o.MessageBytesMax,
		OutBytesMax: o.OutBytesMax, ReadsPerTurn: o.ReadsPerTurn,
		HelloTimeout: o.HelloTimeout, PingAfter: o.PingAfter, ReconnectAfter: o.ReconnectAfter,
		DismissTime: o.DismissTime, WebSocket: p, Detect: o.Detect, HTTP: s.http,
		// gRPC clients offer only h2. Browsers offer both, and need HTTP/1.1 for WebSockets.
		TLS:             withProtocols(o.TLS, "http/1.1", "h2"),
		HTTPIdleTimeout: o.HTTPIdleTimeout, HTTPReadTimeout: o.HTTPReadTimeout,
		Now: s.calls.Now, Logger: o.Logger, KernelEndsUnread: listen.KernelEndsUnread,
		Refused: s.calls.LogRefusal,
	}
	if a, is := s.GRPCAddr().(*net.TCPAddr); is {
		c.GRPCTLS, c.GRPCPort = withProtocols(o.TLS, "h2", "http/1.1"), a.Port
	}
	return c
}

// withProtocols returns a copy of c that negotiates the first of the given application protocols
// (ALPN) that a client offers. It returns nil if c is nil.
func withProtocols(c *tls.Config, protocols ...string) *tls.Config {
	if c = c.Clone(); c != nil {
		c.NextProtos = protocols
	}
	return c
}

func (s *Server) sessionOptions() sessions.Options {
	o := &s.options
	return sessions.Options{
		Origin: o.Shards.Origin(), Calls: s.calls, Logger: o.Logger,
		ServerKey: o.ServerKey, Tokens: o.Tokens, Logins: o.Logins, BackendJWT: o.BackendJWT,
		Workers: o.Workers, Grace: o.Grace, ReconnectAfter: o.ReconnectAfter,
		SingleSession: o.SingleSession, PendingMax: o.PendingMax, HelloTimeout: o.HelloTimeout,
		Agent: o.Agent, RolledBackAt: o.RolledBackAt, Exited: o.Exited, Only: o.Only,
		Sockets: o.Sockets, Tasks: o.Tasks, Gate: o.Gate,
		HookTimeout: deadline.ForRequests(o.ScriptTimeout),
	}
}

func (s *Server) requestOptions() requests.Options {
	o := &s.options
	return requests.Options{
		Running: s.running, Ops: o.Ops, Calls: s.calls, FanOut: s.fan, Relays: o.Relays,
		Matches: o.Matches, PendingMax: o.PendingMax, Logger: o.Logger,
		ReconnectAfter: o.ReconnectAfter, Timeout: deadline.ForRequests(o.ScriptTimeout),
	}
}
