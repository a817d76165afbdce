package golang

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru"
	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
)

// InitModule is the type of a game's entry point.
type InitModule = func(
	context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.Initializer) error

// Node holds what a Module needs from the node, besides a script.Environment.
type Node struct {
	Dir string // script_dir

	// Invoke calls a registered function through the runtime that is active.
	Invoke func(ctx context.Context, k nk.Key, by *grid.Caller, arg any) error
	// Connect opens a connection to the game's database, of which there may be Connections.
	Connect     func(context.Context) (driver.Conn, error)
	Connections int
	// Broadcast calls Module.Receive on every live node, and returns the nodes that it did not
	// reach.
	Broadcast func(ctx context.Context, message []byte) (missing []uint32)
}

// Module is a game's Go module. It serves one node at a time.
type Module struct {
	init InitModule
	nk   *gonk.Module
	db   *sql.DB

	node atomic.Pointer[Node]
	env  atomic.Pointer[environment]
	ctx  context.Context // the context of InitModule, which Close cancels
	stop context.CancelFunc

	once    sync.Once
	initErr error
	loaded  atomic.Bool

	mu         sync.RWMutex // guards registered until loaded is set; then it does not change
	registered registered
	matchRules sync.Map // handler name → authoritative.Rules

	events    events
	callbacks *lru.Cache   // the fleet manager's callbacks by ID
	running   atomic.Int64 // calls in progress
	nextDump  atomic.Int64 // when the stacks of overdue calls may be logged again, in Unix seconds
}

// environment is a script.Environment with the values that Go functions receive.
type environment struct {
	*script.Environment
	node      string // starts with "nakama", which some fleet managers require
	variables map[string]string
	log       *logger
}

// New returns the Module for a game's InitModule function.
func New(init InitModule) *Module {
	registerParamTypes()
	m := &Module{init: init, registered: newRegistered()}
	m.nk, m.db = gonk.New(game{m}), sql.OpenDB(connector{m})
	// to notice a changed URL, changed privileges and failovers
	m.db.SetConnMaxLifetime(time.Minute)
	m.ctx, m.stop = context.WithCancel(context.Background())
	m.callbacks, _ = lru.New(fleetCallbacksMax) // only a size below 1 is an error
	return m
}

// Attach connects the module to a node that is starting, and returns the module's program.
func (m *Module) Attach(n Node) *script.Program {
	m.node.Store(&n)
	m.db.SetMaxOpenConns(n.Connections)
	m.db.SetMaxIdleConns(n.Connections)
	return &script.Program{Language: "Go",
		New: func(e *script.Environment) script.Interpreter { return interpreter{m, e} }}
}

// Close cancels the context of InitModule, and stops the module's workers. Call it once the last
// node has stopped.
func (m *Module) Close() {
	m.stop()
	_ = m.db.Close() // there is nobody to tell
}

// Loaded reports whether InitModule has returned.
func (m *Module) Loaded() bool { return m.loaded.Load() }

// Names returns what the module has registered, such as "rpc buy", in sorted order, and its jobs.
// Both are empty until InitModule has returned.
func (m *Module) Names() (names []string, jobs *job.Plan) {
	set := callback.Set{Registered: make(map[nk.Key]bool)}
	if m.loaded.Load() {
		set.Schedules = m.registered.schedules
		for k := range m.registered.functions {
			set.Registered[k], names = true, append(names, strings.TrimSpace(k.Mode+" "+k.Name))
		}
		for name := range m.registered.matches {
			names = append(names, "match "+name)
		}
	}
	slices.Sort(names)
	return names, set.Plan()
}

// interpreter implements script.Interpreter for one version of the scripts.
type interpreter struct {
	*Module
	environment *script.Environment
}

func (i interpreter) Load() (script.Registered, error) {
	e, m := i.environment, i.Module
	m.env.Store(&environment{e, "nakama-" + e.Site.Node, maps.Collect(e.Site.Variables),
		newLogger(e.Host.Log)})
	m.nk.Attach(gonk.Node{Host: e.Host, Dir: m.node.Load().Dir})
	m.once.Do(func() {
		origin := script.Origin{Caller: &grid.Caller{Server: true}, Mode: "run_once"}
		err := guard(func() error {
			return m.init(m.newContext(m.ctx, origin), m.env.Load().log, m.db, m.nk,
				&initializer{m})
		})
		if e, is := err.(*script.Error); is && e.Message == errPanic { // no client sees this error
			e.Message, e.Trace = e.Trace[0], e.Trace[1:]
		}
		if err != nil {
			m.initErr = fmt.Errorf("the Go module's InitModule failed: %w", script.Explain(err))
		}
		m.mu.Lock()
		m.loaded.Store(true)
		m.mu.Unlock()
		if names, _ := m.Names(); err == nil {
			e.Host.Log.Info("Go module loaded", "registered", strings.Join(names, ", "))
		}
	})
	r := &m.registered
	return script.Registered{Functions: slices.SortedFunc(maps.Keys(r.functions), nk.Key.Compare),
		Matches: slices.Sorted(maps.Keys(r.matches)), Schedules: r.schedules,
		Indexes: r.indexes, PurchaseProviders: r.purchaseProviders}, m.initErr
}

func (i interpreter) Count() (idle, busy int) { return 0, int(i.running.Load()) }

// game implements gonk.Game.
type game struct{ *Module }

func (g game) FleetManager(name string) runtime.FleetManager {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.registered.fleets[name]
}

// connector implements driver.Connector for whichever node the module serves.
type connector struct{ module *Module }

func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	return c.module.node.Load().Connect(ctx)
}

func (c connector) Driver() driver.Driver { return c }

func (c connector) Open(string) (driver.Conn, error) { return c.Connect(context.Background()) }
