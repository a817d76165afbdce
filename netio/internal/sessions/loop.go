package sessions

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Options configures New. Most fields are copied from netio.Options, which documents them in full.
type Options struct {
	Origin grid.Origin  // identifies this gateway
	Calls  *call.Client // executes operations for all client protocols
	Logger *slog.Logger

	ServerKey  string                 // authenticates backends; optional
	Tokens     *credential.Tokens     // binary-protocol tokens; optional
	Logins     *credential.Logins     // HTTP login tokens; optional
	BackendJWT *credential.BackendJWT // JWTs signed by the backend; optional
	Workers    int                    // goroutines that verify JWTs

	SingleSession  bool          // a login ends the player's other sessions
	Only           session.Only  // what a player may have only one of
	HelloTimeout   time.Duration // time limit for the handshake
	HookTimeout    time.Duration // time limit for a login with its hooks
	Grace          time.Duration // how long a session outlives its connection
	ReconnectAfter time.Duration // retry delay for temporary rejections

	// Exited lists the gateways that have exited and are not yet declared dead. It may be nil.
	Exited func() grid.Fences
	// Sockets is told of the players' sockets. It may be nil.
	Sockets func(c *grid.Caller, open bool)
	Tasks   grid.Tasks
	Gate    *maintenance.Gate // may be nil

	// The following fields are sent to clients in the handshake.
	PendingMax   int
	Agent        string
	RolledBackAt int64
}

// Server holds the session state shared by all loops.
type Server struct {
	options        Options
	conns          *conns.Server
	tokenWorkers   *conns.Workers // verify JWTs; separate so that logins do not wait for reads
	accounts       account.Client
	accountWorkers *conns.Workers // create accounts; separate because they block on shards

	serverKeys credential.Accepted
	moves      *moves // nil unless EnableMoves was called
	strayMoves atomic.Uint64
}

// New returns a Server for c's connections.
func New(c *conns.Server, o Options) *Server {
	addControl(o.Calls.Telemetry)
	s := &Server{options: o, conns: c, tokenWorkers: c.NewWorkers(o.Workers),
		accounts: account.Client{Calls: o.Calls}, accountWorkers: c.NewWorkers(accountsAtOnce)}
	s.SetServerKeys(o.ServerKey)
	return s
}

// Checking returns how many tokens wait to be verified.
func (s *Server) Checking() int { return s.tokenWorkers.Waiting() }

// Wait waits for the workers, which end with the event loops.
func (s *Server) Wait() {
	s.tokenWorkers.Wait()
	s.accountWorkers.Wait()
	if s.moves != nil {
		s.moves.wait()
	}
}

// Loop holds an event loop's session state. All fields except Loop.asked and the counters belong to
// the loop's goroutine.
type Loop struct {
	broadcast.Loop
	server *Server
	Shards grid.ShardClient
	Staged bool // requests are queued on Shards and need a Flush

	served  telemetry.Request   // the current request; a field to avoid allocation
	sender  grid.Caller         // the current request's caller
	scratch []byte              // buffer for the gateway's own commands
	answers []telemetry.Request // requests answered in this event

	window openWindow   // limits the sessions that are being opened
	queued []queuedOpen // connections that wait for room in the window, oldest first

	detaching    map[uint64]*detach // unacknowledged detach commands, by connection number
	toDetach     []uint64           // connections whose detach command is due now
	notDetached  []uint64           // connections whose detach is retried at the next tick
	detachesSent int                // detach commands in flight
	detachTicks  int                // ticks left for pending detaches during shutdown

	gate    gateSweep
	recheck recheck      // progress of the current Recheck
	asked   grid.SlotSet // slots requested by Recheck; guarded by the Inbox mutex

	exited      grid.Fences // gateways known to have exited, from Options.Exited
	exitNoticed int64       // when the list of exited gateways changed, in Unix µs
	releases    releaseScan

	players   map[*Client]*player // the clients in a match that can move
	moveSteps moveSteps

	sanctions map[*Client]sanction          // too rare for a Client field
	unfollows map[*Client][]int64           // the sorted times that endFollow has seen
	vars      map[*Client]map[string]string // the variables of the sessions that have any
	versions  map[*Client]string            // the game versions of the hellos that have one
	keys      map[*Client]string            // the server keys that backends have presented
	watched   map[*Client]*grid.Caller      // the clients that were passed to Options.Sockets
	// logins holds grid.Grant.Login for the binary protocol's connections. Other protocols can
	// neither get tokens nor link logins.
	logins map[*Client]grid.ID

	Recorder *telemetry.Recorder
	Hellos   atomic.Uint64 // successful handshakes
	Resumed  atomic.Uint64 // handshakes that resumed a session
}

// Handler is implemented by the layer above, which serves requests.
type Handler interface {
	conns.Handler
	broadcast.Handler
}

// Init initialises the loop and the layers below it.
func (l *Loop) Init(
	s *Server, f *broadcast.FanOut, shards grid.Shards, e gnet.EventLoop, h Handler,
) {
	l.server = s
	l.window = newOpenWindow()
	l.detaching = make(map[uint64]*detach)
	l.vars = make(map[*Client]map[string]string)
	l.versions = make(map[*Client]string)
	l.keys = make(map[*Client]string)
	l.logins = make(map[*Client]grid.ID)
	l.watched = make(map[*Client]*grid.Caller)
	l.sanctions = make(map[*Client]sanction)
	l.unfollows = make(map[*Client][]int64)
	l.players = make(map[*Client]*player)
	l.Recorder = s.options.Calls.Telemetry.NewRecorder()
	l.Shards = shards.Open(l.Deliver)
	l.Loop.Init(f, s.conns, e, h, h)
}

// MaintainSessions opens queued sessions, reports some closed connections to their users' slots,
// and verifies some sessions for Recheck. It returns true if more of this work remains.
func (l *Loop) MaintainSessions(ticked bool) (more bool) {
	l.takeRechecks()
	l.noticeExits()
	if ticked {
		l.retryDetaches()
		l.dropRemovedKeys()
		l.recheck.want(&l.recheck.failed)
	}
	l.maintainMoves(ticked)
	l.admitQueued(ticked)
	l.detachSome(detachesTurn)
	l.recheckSome(recheckTurn)
	l.releaseSome(releaseTurn)
	return l.followGate(ticked) || l.detachesDue() > 0 || l.recheck.busy() || l.releases.running
}

// Flush submits staged commands to the shards and records the latency of this event's replies.
func (l *Loop) Flush() {
	if l.Staged {
		l.Staged = false
		l.Shards.Flush()
	}
	l.noteAnswers()
}

// EndClient detaches the session of a closed connection, and unsubscribes the connection from all
// streams.
func (l *Loop) EndClient(k *Client) {
	if k.Is(bound) && !l.Abandons() {
		l.detach(k)
	}
	l.recheck.sessions.Remove(k.Row())
	l.End(&k.Member)
	l.forgetPlayer(k)
	l.sanction(k, sanction{})
	delete(l.vars, k)
	delete(l.versions, k)
	delete(l.keys, k)
	delete(l.logins, k)
	delete(l.unfollows, k)
	if c := l.watched[k]; c != nil {
		delete(l.watched, k)
		l.server.options.Sockets(c, false)
	}
	k.opening = nil
}

// Opens reports whether the client's session is still being opened.
func (k *Client) Opens() bool { return k.opening != nil }
