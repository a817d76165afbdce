package netio

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"sync"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/internal/requests"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/listen"
	"github.com/thronggrid/throng/netio/websocket"
)

// Server serves clients until Shutdown. Its methods may be called from any
// goroutine.
type Server struct {
	options     Options
	connections int            // the connection limit
	ports       []*listen.Port // for Options.Addr, and then for Options.GRPCAddr if it is set
	accepting   accepting
	engine      *gnet.Client
	running     context.Context    // done once the event loops have stopped
	stopped     context.CancelFunc // cancels the running context
	end         sync.Once

	conns    *conns.Server
	fan      *broadcast.FanOut
	calls    *call.Client // executes operations for all client protocols
	sessions *sessions.Server
	requests *requests.Server
	http     *httpserver.Server // nil if HTTP is not served

	mu struct {
		sync.Mutex
		loops map[gnet.EventLoop]*requests.Loop
	}
}

// Start starts a server and returns once it accepts connections.
func Start(o Options) (*Server, error) {
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("invalid listener options: %w", err)
	}
	o.defaults()
	policy, err := websocket.NewPolicy(o.Origins)
	if err != nil {
		return nil, fmt.Errorf("invalid listener options: %w", err)
	}
	most, err := listen.ConnectionsMax(o.ConnectionsMax, o.Logger)
	if err != nil {
		return nil, fmt.Errorf("check the connection limit: %w", err)
	}
	if o.Transport != nil {
		most = math.MaxInt32
	}
	s := &Server{options: o, connections: most, calls: o.Calls}
	if err := s.openPorts(); err != nil {
		return nil, err
	}
	s.running, s.stopped = context.WithCancel(context.Background())
	s.mu.loops = make(map[gnet.EventLoop]*requests.Loop)
	if err := s.startLoops(); err != nil {
		s.closePorts()
		return nil, fmt.Errorf("start the event loops: %w", err)
	}
	if o.HTTP != nil {
		s.http = httpserver.New(httpserver.Options{Handler: o.HTTP, Paths: o.HTTPPaths,
			Priorities: o.HTTPPriorities, BodyBytesMax: o.HTTPBodyBytesMax, Logger: o.Logger})
	}
	s.conns = conns.New(s.running, s.connOptions(policy))
	s.sessions = sessions.New(s.conns, s.sessionOptions())
	s.fan = broadcast.NewFanOut(s.conns, o.Shards.Origin(), o.Loops,
		broadcast.History(s.running, o.Calls), o.Logger)
	s.fan.TrackFollows(s.running, o.Shards, o.Loops)
	if o.Moves != nil {
		s.enableMoves(*o.Moves)
	}
	s.requests = requests.New(s.conns, s.requestOptions())
	s.storeLimits(o.Limits)
	s.options.Shards.Listen(s.fan.HandlePushes) // subscribe before any client can connect
	for _, port := range s.ports {
		if err := port.Serve(s.engine); err != nil {
			s.stop()
			return nil, fmt.Errorf("listen on %s: %w", port.Addr(), err)
		}
	}
	return s, nil
}

// enableMoves keeps the last tenth of the connections for players who have no other node.
func (s *Server) enableMoves(o Moves) {
	isFit := o.Accepts
	o.Accepts = func() bool {
		return isFit() && s.conns.Counts.Open.Load() < int64(s.connections-s.connections/10)
	}
	s.sessions.EnableMoves(s.running, s.fan, o)
}

func (s *Server) openPorts() error {
	o := &s.options
	for _, addr := range []string{o.Addr, o.GRPCAddr} {
		if addr == "" {
			continue
		}
		port, err := listen.Open(addr, o.PingAfter, o.Logger)
		if err != nil {
			s.closePorts()
			return fmt.Errorf("listen on %s: %w", addr, err)
		}
		s.ports = append(s.ports, port)
	}
	return nil
}

// Addr returns the address that the server is listening on.
func (s *Server) Addr() net.Addr { return s.ports[0].Addr() }

// GRPCAddr returns the address of the gRPC port, or nil if Options.GRPCAddr is empty.
func (s *Server) GRPCAddr() net.Addr {
	if len(s.ports) < 2 {
		return nil
	}
	return s.ports[1].Addr()
}

// loopOf returns the state for a gnet event loop, creating it on first use.
func (s *Server) loopOf(e gnet.EventLoop) *requests.Loop {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.mu.loops[e]
	if l == nil {
		l = new(requests.Loop)
		l.Init(s.requests, s.sessions, s.options.Shards, e)
		s.mu.loops[e] = l
	}
	return l
}

// events implements gnet's callbacks.
type events struct {
	gnet.BuiltinEventEngine
	*Server
}

func (s *events) OnOpen(c gnet.Conn) (out []byte, action gnet.Action) {
	l := s.loopOf(c.EventLoop())
	k := new(requests.Conn)
	l.Open(c, &k.Conn, k)
	return nil, gnet.None
}

func (s *events) OnTraffic(c gnet.Conn) gnet.Action {
	k, ok := c.Context().(*requests.Conn)
	if !ok {
		return gnet.Close
	}
	k.Receive()
	return gnet.None
}

func (s *events) OnClose(c gnet.Conn, err error) gnet.Action {
	if k, ok := c.Context().(*requests.Conn); ok {
		if errors.Is(err, io.EOF) && k.KeepForResponses() {
			return gnet.None
		}
		k.Closed()
	}
	s.conns.Ended()
	return gnet.None
}

// OnShutdown is called before the loops end.
func (s *events) OnShutdown(gnet.Engine) {
	s.conns.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		l.ReleaseOutcomes()
	}
}

// stop stops every component. It is idempotent.
func (s *Server) stop() {
	s.end.Do(func() {
		s.closePorts() // first, because closing a port needs running event loops
		if s.engine == nil {
			(&events{Server: s}).OnShutdown(gnet.Engine{})
		} else if err := s.engine.Stop(); err != nil {
			s.options.Logger.Warn("the event loops have ended with an error", "error", err)
		}
		s.fan.Close()
		s.stopped()
		s.conns.Wait()
		s.fan.Wait()
		s.requests.Wait()
		s.sessions.Wait()
		s.calls.Telemetry.Wait()
	})
}

// SetServerKeys replaces Options.ServerKey with keys, one per line. Backends that have connected
// with another key are disconnected at the next tick.
func (s *Server) SetServerKeys(keys string) { s.sessions.SetServerKeys(keys) }

// Recheck recovers from lost pushes. It compares this node's view of each session with the state in
// the user's slot, for the given slots. If a session has ended or moved,
// Recheck closes its connection. Otherwise it corrects the connection's subscriptions. Recheck
// returns immediately, and the checks run a few sessions at a time. The statuses of followed users
// are read again too.
func (s *Server) Recheck(slots *grid.SlotSet) {
	s.fan.Follows.Recheck(slots)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		l.Recheck(slots)
	}
}

// MirrorStatuses makes a node of a cluster copy the other nodes' statuses, so that a follow needs
// no message. From now on, the caller must report all lost pushes to Recheck.
func (s *Server) MirrorStatuses(bytesMax int64) *follow.Tracker {
	s.fan.Follows.Mirror(bytesMax)
	return s.fan.Follows
}
