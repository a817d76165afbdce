package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/logging"
	"github.com/thronggrid/throng/cmd/internal/network"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/renames"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/leaderboard/renamer"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/admin/develop"
	"github.com/thronggrid/throng/netio/nakama"
	"github.com/thronggrid/throng/shard"
)

// Options configures Start.
type Options struct {
	// Config is required, and must not be modified afterwards.
	Config *config.Config
	// Logs receives the node's log messages. If it is nil, they are discarded.
	Logs *Logs
	// Version is reported to clients, other nodes and operators.
	Version string
	// Cores sets the number of event loops and the default number of shards. Zero means GOMAXPROCS.
	Cores int
	// Fatal is called when the disk fails or the log is corrupt. It must not return, because the
	// node must not acknowledge anything more. If it is nil, the node panics.
	Fatal func(error)
	// Go is the game's Go module, or nil. The caller closes it after its last node has stopped.
	Go *golang.Module
	// Addrs, where set, replaces the configured addresses.
	Addrs Addrs
	// CheckConfig, if set, reports whether the configuration would still be valid at a new start.
	CheckConfig func() error
	// RestoreNodes, if more than 1, is the number of nodes that share the loading of the backup in
	// the data directory. It needs a database and a bootstrapping node.
	RestoreNodes int
	// Closed closes the game on all nodes, before this node runs modules or serves players.
	Closed bool
	// Faults is nil except in tests and benchmarks.
	Faults *Faults
	// Transport lets a benchmark replace client sockets with in-memory connections. It is normally
	// nil.
	Transport netio.Transport
}

// Addrs holds the addresses of a node's client, gRPC and admin ports.
type Addrs struct{ Client, GRPC, HTTP string }

// ModulesError is the cause of a failed Start if the script modules could not be built or loaded.
type ModulesError struct{ error }

func (e ModulesError) Unwrap() error { return e.error }

// Start starts a node and returns once it is serving clients. Cancelling ctx aborts the start with
// ctx.Err(), and has no effect afterwards. A failed Start releases everything that it opened.
func Start(ctx context.Context, o Options) (*Node, error) {
	if o.Logs == nil {
		o.Logs = NewLogs(logging.NewQueue(io.Discard), &o.Config.Logs)
	}
	if o.Fatal == nil {
		o.Fatal = func(err error) { panic(err) }
	}
	n := &Node{
		config: o.Config, version: o.Version, cores: cmp.Or(o.Cores, runtime.GOMAXPROCS(0)),
		onFatal: o.Fatal, addrs: o.Addrs, checkConfig: o.CheckConfig,
		transport: o.Transport, files: disk.Owned(vfs.Default, o.Config.Node.DataDir),
		logs: o.Logs, log: o.Logs.Logger, series: series.New(), started: time.Now(),
		scriptLog: develop.NewLogBuffer(), restoreNodes: o.RestoreNodes, startClosed: o.Closed,
		stopBackground: func() {}, done: make(chan struct{}),
	}
	if n.goModule = o.Go; o.Go != nil {
		n.programID = programID()
	}
	if n.clock = clock.Watched(n.logClockJump); o.Faults != nil {
		o.Faults.inject(n)
	}
	n.checks.wake = make(chan struct{}, 1)
	n.maintenance.Clock = n.clock
	n.history = dbhistory.New(n.clock, n.log)
	n.budgets = budget.NewSet(n.clock, n.cores)
	if err := n.prepare(); err != nil {
		return nil, withAdvice(err)
	}
	if err := n.start(ctx); err != nil {
		err = errors.Join(err, n.Stop(ctx))
		if ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, disk.ErrGivenUp)) {
			return nil, ctx.Err()
		}
		return nil, withAdvice(fmt.Errorf("start the node: %w", err))
	}
	if n.level() < shard.Level() {
		n.log.Info("the upgrade is not finalised: run 'throng admin finalise' once you no longer " +
			"need to roll back")
	}
	return n, nil
}

// prepare checks the ports, creates the data directory and reads the secrets. It leaves nothing
// open.
func (n *Node) prepare() error {
	c := n.config
	if err := checkFree("serve clients", "client_addr", c.Clients.Addr); err != nil {
		return err
	}
	if err := checkFree("serve gRPC", "grpc_addr", c.Clients.GRPCAddr); err != nil {
		return err
	}
	if err := checkFree("serve HTTP", "http_addr", c.HTTP.Addr); err != nil {
		return err
	}
	if err := disk.MakeDir(n.files, c.Node.DataDir); err != nil {
		return fmt.Errorf("create the data directory: %w", err)
	}
	if err := backup.CheckFinished(n.files, c.Node.DataDir); err != nil {
		return err
	}
	if err := n.openStores(); err != nil {
		return err
	}
	if err := n.openMailer(); err != nil {
		return err
	}
	return n.readSecrets()
}

// start starts the components in dependency order. After an error the caller must call Stop.
func (n *Node) start(ctx context.Context) error {
	if err := n.startAdmin(); err != nil { // first, so health checks can explain a slow start
		return err
	}
	if err := n.watchSpace(); err != nil {
		return err
	}
	// A cancelled start must not keep waiting for disk space.
	defer context.AfterFunc(ctx, n.space.GiveUp)()
	if err := n.checkRecords(ctx); err != nil {
		return err
	}
	if err := n.openShards(ctx); err != nil {
		return err
	}
	services, err := n.openRecords(ctx)
	if err != nil {
		return err
	}
	if err := n.join(ctx); err != nil {
		return err
	}
	if err := n.checkGoModule(ctx); err != nil {
		return err
	}
	if err := n.openBackups(ctx); err != nil {
		return err
	}
	if err := n.serveClients(ctx, &services); err != nil {
		return fmt.Errorf("serve clients: %w", err)
	}
	if err := n.noteGoModule(); err != nil {
		return err
	}
	n.services = services
	n.startBackground(services)
	n.publishSecrets(n.config)
	if n.ready.Store(true); n.clustered {
		n.api.UseStatuses(n.edge.MirrorStatuses(n.cacheSizes().statuses))
	}
	n.recheckHealth()
	return nil
}

// serveClients adds the services that s does not have yet, such as storage indexes. It then loads
// the Lua modules and opens the client port.
func (n *Node) serveClients(ctx context.Context, s *grid.Services) (err error) {
	if err := n.openPast(); err != nil {
		return err
	}
	n.indexes = index.New(index.Options{Records: s.Records, Clock: n.clock, Log: n.log})
	n.gameDatabase = n.newGameDatabase()
	if err := n.configureScripts(n.config); err != nil {
		return err
	}
	n.scripts = n.newScripts()
	n.matches = n.core.HostMatches(
		authoritative.Options{Open: n.scripts.OpenMatch, Has: n.scripts.HasMatch, Clock: n.clock,
			EmptyTime: n.config.Scripts.MatchEmptyTimeout, Log: n.scriptLog.Tee(n.log),
			InputsMax: n.config.Scripts.MatchInputsMax, Grace: n.config.Node.MatchGrace(),
			Closure: n.maintenance.MatchesEnd, Rules: n.scripts.MatchRules,
			SessionGrace: n.config.Clients.SessionGrace, Past: n.past})
	s.FeatureLevel, s.Indexes, s.Gateways = n.level, n.indexes.Serve, n.core.Forwarder
	s.Functions, s.Matches = n.scripts, n.matches
	if n.goModule != nil {
		s.Published = n.goModule.Published
	}
	s.Leads = n.core.LeadsSlot
	s.Audit = func(action, details string) { n.guard.RecordSystem(action, "", details) }
	n.tasks = slot.Tasks(s, n.log)
	s.Mailer, s.Tasks = n.mailer, n.tasks
	edge := n.edgeOptions(s)
	n.calls, s.Calls = edge.Calls, edge.Calls
	if err := n.awaitReconciled(ctx, s); err != nil {
		return err
	}
	n.matches.Connect(n.calls)
	n.stores.Connect(&purchase.Backlog{Services: s}, n.scripts.PurchaseCallback)
	n.stores.SetProviders(n.scripts.PurchaseProviders)
	if n.api, err = n.openAPI(ctx, n.calls, s.Gateways); err != nil {
		return err
	}
	edge.HTTP, edge.Detect, edge.Logins = n.api, n.api.Detect, n.api.Logins()
	if edge.RolledBackAt, err = n.core.Shards.RolledBackAt(); err != nil {
		return err
	}
	n.openRetention(s, edge.RolledBackAt)
	if n.startClosed {
		if err := n.closeGame(ctx); err != nil {
			return err
		}
	}
	if s.Records != nil {
		n.touches = touch.NewRecorder(s, n.core.Router.Origin())
		n.touches.Begin(ctx)
	}
	err = n.scripts.Start(ctx, n.calls, script.Node{Touches: n.touches,
		Calls: n.calls, Logins: n.api, Gateways: n.core.Forwarder, Stores: n.stores})
	if err != nil {
		return ModulesError{err}
	}
	if n.matches.Follow(); n.goModule != nil {
		edge.Sockets = n.goModule.Sockets()
	}
	n.tasks.Load(ctx)
	if err := n.loadGate(ctx); err != nil {
		return err
	}
	n.logAdmission(edge.RolledBackAt)
	n.edge, err = netio.Start(edge)
	return err
}

// startBackground starts the periodic tasks, which run until Stop.
func (n *Node) startBackground(s grid.Services) {
	ctx, cancel := context.WithCancel(context.Background())
	n.stopBackground = cancel
	if s.Records != nil {
		n.outbox = outbox.Start(s, n.log)
		n.background.Go(func() { n.indexSenders(ctx, s.Archive) })
		n.background.Go(func() { n.stores.Run(ctx) })
		n.background.Go(func() { n.mailer.Run(ctx) })
		n.background.Go(func() { n.expireRows(ctx, s.Records) })
		n.background.Go(func() { n.touches.Run(ctx, n.log) })
	}
	n.startRelays(ctx, s.Records)
	for _, t := range n.tasks {
		if t.Run != nil {
			n.background.Go(func() { t.Run(ctx, n.core.Router.Origin()) })
		}
	}
	n.background.Go(func() {
		renamer.Run(ctx, &s, func() bool { return n.core.LeadsSlot(renames.Home()) }, n.log)
	})
	n.matcher = matchmaker.Start(matchmaker.Options{Calls: n.calls, Clock: n.clock, Log: n.log,
		Records: s.Records, Hooks: n.scripts.Matchmaker, OneSided: n.config.Game.OneSidedMatching,
		Leads: func() bool { return n.core.LeadsSlot(matchmaker.Home()) }})
	if n.database != nil {
		checkpoints, level := n.newCheckpoints(), n.level()
		n.checkpoints.Store(checkpoints)
		n.background.Go(func() { checkpoints.Run(ctx) })
		n.background.Go(func() { n.core.Cluster.KeepRecorded(ctx, n.database) })
		n.background.Go(func() { n.recorder.Run(ctx, n.calls, n.database) })
		if n.past.At != 0 {
			n.background.Go(func() { n.watchLost(ctx) })
		}
		n.background.Go(func() { n.maintainDatabase(ctx, level) })
	}
	if n.backups != nil {
		n.background.Go(func() { n.backups.Run(ctx) })
	}
	n.stateLimits = startStateLimits(grid.Limits(n.config.State),
		n.core.Shards.Sizes, n.calls.SetStateLimits)
	n.background.Go(func() { n.maintenance.Run(ctx, n.calls) })
	n.background.Go(func() { n.remover.Run(ctx) })
	n.background.Go(func() { n.guard.Run(ctx) })
	n.background.Go(func() { n.auditNodeFailures(ctx) })
	n.background.Go(func() { n.watchOverload(ctx) })
	n.background.Go(func() { n.recordTraffic(ctx) })
	if n.clustered {
		n.background.Go(func() { n.watchStanding(ctx) })
		n.background.Go(func() { n.storeEncrypted(ctx) })
	}
	n.background.Go(func() { n.watchHealth(ctx) })
	n.background.Go(func() { n.logProblems(ctx) })
	n.background.Go(func() { n.watchMembership(ctx) })
}

// edgeOptions returns the options for the server on the client port. It gives s.Records the write
// queue.
func (n *Node) edgeOptions(s *grid.Services) netio.Options {
	c := n.config
	limits := c.Edge()
	var accounts account.Client
	var calls *call.Client
	s.Limits = func() *grid.Limits { return calls.StateLimits() }
	queue := commit.Options{Ops: slot.Ops(new(*s)), Records: s.Records, Clock: n.clock,
		Gate: &n.gate, Logger: n.log, FindAccount: accounts.Check, Budgets: n.budgets,
		Linger:    commit.DefaultLinger,
		Queues:    striped.Count(n.cores),
		GroupsMax: func() int { return n.cores },
		Failed:    func(err error) { _ = calls.NoteError(err) }}
	if n.database != nil {
		queue.Queues = n.database.Queues()
		queue.Groups = n.database.WriteBatches
		queue.GroupsMax = n.database.WriteBatchesMax
	}
	shards := commit.Over(routedShards{n.core.Router, n.core.Forwarder}, queue)
	if s.Records != nil {
		s.Records = shards.Records()
	}
	calls = call.New(call.Options{Shards: shards, Ops: slot.Ops, Services: *s,
		Random: func(b []byte) { rand.Read(b) }, Now: clock.Nanos(), Accounts: n.core.Accounts(),
		Logger: n.log, ShardOf: n.core.Shards.ShardOf, Budgets: n.budgets, Cores: n.cores})
	accounts.Calls = calls
	return netio.Options{
		Calls: calls, Tasks: n.tasks, Gate: &n.maintenance,
		Limits: &limits, Transport: n.transport,
		Addr:     cmp.Or(n.addrs.Client, c.Clients.Addr),
		GRPCAddr: cmp.Or(n.addrs.GRPC, c.Clients.GRPCAddr), Loops: n.cores, Ops: calls.Ops(),
		Relays:  func() netio.Relays { return n.core.Forwarder.NewRelayer() },
		Matches: func() netio.Matches { return n.matches.NewSender() },
		Shards:  shards, Exited: n.core.Cluster.Exited, Moves: n.moves(),
		Logger: n.log, Agent: "throng/" + n.version,
		ServerKey: n.secrets.serverKeys, Tokens: n.tokens, BackendJWT: n.secrets.studio,
		TLS:       n.clientTLS.config(),
		HTTPPaths: nakama.Prefixes(), HTTPPriorities: nakama.Priorities(),
		Origins: c.Clients.WebsocketOrigins, Grace: c.Clients.SessionGrace,
		SingleSession:      c.Clients.SingleSession,
		Only:               c.Clients.Only(),
		PingAfter:          c.Clients.PingAfter,
		FrameBytesMax:      c.Limits.FrameBytesMax,
		MessageBytesMax:    c.Limits.MessageBytesMax,
		ConnectionsMax:     c.Limits.ConnectionsMax,
		UnauthenticatedMax: c.Limits.UnauthenticatedMax,
		HelloTimeout:       c.Limits.HelloTimeout,
		ScriptTimeout:      c.Scripts.Timeout,
		HTTPReadTimeout:    c.Limits.HTTPReadTimeout,
		HTTPIdleTimeout:    c.Limits.HTTPIdleTimeout,
		HTTPBodyBytesMax:   c.Limits.RequestBytesMax,
		OutBytesMax:        c.Limits.OutgoingBytesMax,
		PendingMax:         c.Limits.PendingRequestsMax,
		DismissTime:        n.stopPlan().dismiss,
	}
}

// checkFree returns an error if addr cannot be listened on. The check runs before any data is
// opened, and gives a clearer message than the network library gnet would.
func checkFree(what, key, addr string) error {
	if err := network.TryListen(addr); err != nil {
		return cannotListen(what, key, err)
	}
	return nil
}

// cannotListen adds a remedy to a listen error. It also names the environment variable, for users
// who start the node through a wrapper such as "make run".
func cannotListen(what, key string, err error) error {
	k := config.Key{Name: key}
	return fmt.Errorf("%s: %w; choose another --%s (%s), or stop the process that uses it",
		what, err, k.Flag(), k.Variable())
}
