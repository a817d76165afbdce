package deploy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/grid/turn"
)

// Cluster is a node's view of cluster membership. It must be safe for concurrent use.
type Cluster interface {
	Self() uint32
	Live() []uint32 // the nodes known to be running or starting
	// AlwaysAlone reports whether the data is this node's own work: there are no other nodes, not
	// even stopped ones, and it was not restored.
	AlwaysAlone() bool
}

// Options configures New.
type Options struct {
	Dir        string // the node's module directory, or "" for none
	Entrypoint string // the JavaScript entry file, or "" to search for one
	Languages  script.Languages
	Past       *steplog.Past // may be nil
	Scripts    script.Options
	Indexes    *index.Indexes // the node's storage indexes
	Cluster    Cluster
	Settings   Settings
	Clock      clock.Clock
	// Builds returns the build of each live node, and the nodes that did not report theirs. It is
	// required if Scripts.Go is set.
	Builds func(context.Context) (_ map[uint32]Build, missing []uint32)
}

// Node runs the modules on one node. It is safe for concurrent use.
type Node struct {
	options  Options
	log      *slog.Logger
	engine   *script.Engine
	calls    *call.Client
	services script.Node
	modules  module.Client

	current  atomic.Pointer[version]        // nil if there are no modules
	tried    atomic.Pointer[version]        // the modules last loaded, or the load error
	starting atomic.Pointer[script.Runtime] // the runtime whose modules are now loading
	own      atomic.Pointer[directory]      // script_dir as it was last read
	wake     chan struct{}
	jobs     jobs
	held     held
	loader   loader
	reported []string // the last Report.InUse that the cluster has accepted
	planned  planned
	refused  int64 // when a failure to publish the modules was last logged

	readingMu sync.Mutex // held while the setting about script_dir is updated

	stop context.CancelFunc // nil unless started
	done sync.WaitGroup
}

var _ grid.Functions = (*Node)(nil)

// A version is one deployed set of modules, as loaded on this node.
type version struct {
	number   uint64 // 0 if this version is not stored in the cluster
	archive  []byte
	checksum string // of the archive
	names    []string
	warnings []string
	runtime  *script.Runtime
	hooks    call.Hooks
	indexes  []index.Definition
	err      error // the load error; if set, only the version number and time are valid
	at       int64 // when the load failed
}

// directory is the content of the node's script_dir.
type directory struct {
	archive []byte
	empty   bool     // it has no modules
	skipped []string // warnings about files that were not loaded
}

// New returns a Node without modules. Call Start before any other method.
func New(o Options) *Node {
	return &Node{options: o, log: o.Scripts.Log, engine: script.NewEngine(o.Scripts),
		wake:   make(chan struct{}, 1),
		jobs:   jobs{forTasks: pool{onlyTasks: true}, room: job.NewRoom()},
		held:   held{matches: map[*script.Runtime]int{}, released: map[string]int64{}},
		loader: loader{make(chan struct{}, 1), map[authoritative.Code]int64{}}}
}

// since returns the time that has passed since a reading of the node's clock.
func (n *Node) since(micros int64) time.Duration {
	return time.Duration(n.options.Clock.Micros()-micros) * time.Microsecond
}

// Call implements grid.Functions.
func (n *Node) Call(
	ctx context.Context, c *grid.Caller, name, payload, query string,
) (string, error) {
	v := n.current.Load()
	if v == nil {
		return "", function.ErrNone
	}
	return v.runtime.Call(ctx, c, name, payload, query)
}

// MatchRules returns the rules of a match handler in the current modules.
func (n *Node) MatchRules(module string) (_ authoritative.Rules, found bool) {
	if v := n.current.Load(); v != nil {
		return v.runtime.MatchRules(module)
	}
	return authoritative.Rules{}, false
}

// HasMatch reports whether OpenMatch may succeed. It does not block.
func (n *Node) HasMatch(module string) bool {
	v := n.current.Load()
	return n.starting.Load() != nil || v != nil && v.runtime.HasMatch(module)
}

// compile compiles the modules in script_dir, which must be set.
func (n *Node) compile() (*directory, error) {
	dir, err := source.Dir(n.options.Dir)
	if err != nil {
		return nil, fmt.Errorf("read the modules: %w", err)
	}
	modules, err := n.options.Languages.Read(
		script.Directory{FS: dir, Path: n.options.Dir, Entrypoint: n.options.Entrypoint})
	if err != nil {
		return nil, fmt.Errorf("read the modules in %s: %w", n.options.Dir, err)
	}
	own := &directory{modules.Archive(), len(modules.Names()) == 0, modules.Skipped()}
	if n.options.Scripts.Go != nil {
		own.skipped = slices.DeleteFunc(own.skipped, func(warning string) bool {
			return warning == script.NoModules || strings.HasSuffix(warning, source.GoNotRun)
		})
	}
	return own, nil
}

// read is like compile, but logs warnings about skipped files, and keeps them for the status. It
// returns nil if script_dir is not set.
func (n *Node) read() (*directory, error) {
	if n.options.Dir == "" {
		return nil, nil
	}
	own, err := n.compile()
	if err != nil {
		return nil, err
	}
	n.own.Store(own)
	script.LogWarnings(n.log, own.skipped)
	return own, nil
}

// load compiles and starts the modules in an archive, without routing calls to them.
func (n *Node) load(number uint64, archive []byte) *version {
	v := &version{number: number, archive: archive, checksum: module.Checksum(archive)}
	modules, err := n.options.Languages.Unpack(archive)
	if err == nil {
		v.names, v.runtime = modules.Names(), n.engine.New(modules)
		v.runtime.SetVersion(number)
		v.runtime.Host.Checksum = v.checksum
		services := n.services
		services.Starting = func() { n.starting.Store(v.runtime) }
		err = v.runtime.Start(services)
		n.starting.Store(nil)
		v.warnings = modules.Warnings(v.runtime.HasMatch) // a Go module has registered by now
		script.LogWarnings(n.log, v.warnings)
	}
	if err == nil {
		v.hooks, err = v.runtime.Hooks()
	}
	if err == nil {
		v.indexes, err = v.runtime.Indexes()
	}
	if err == nil {
		err = v.runtime.Plan().Check()
	}
	if err != nil {
		v = &version{number: number, err: err, at: n.options.Clock.Micros()}
	}
	n.tried.Store(v)
	return v
}

// switchTo makes v the version of the modules that serves this node's RPCs, hooks and storage
// indexes.
func (n *Node) switchTo(v *version) error {
	if err := errors.Join(n.calls.SetHooks(v.hooks), n.options.Indexes.Set(v.indexes)); err != nil {
		return err
	}
	v.runtime.SetVersion(v.number)
	n.jobs.table.setPlan(v.runtime.Plan())
	n.current.Store(v)
	n.tried.Store(v)
	n.log.Info("modules loaded", "version", v.number, "modules", len(v.names))
	return nil
}

// Shutdown stops claiming jobs and calls the modules' shutdown function. Functions, hooks and
// running jobs continue until Close.
func (n *Node) Shutdown(ctx context.Context) {
	n.jobs.stopping.Store(true)
	if v := n.current.Load(); v != nil {
		await(ctx, func() { v.runtime.Shutdown(ctx) })
	}
}

// await runs f, and waits until it returns or ctx ends. Go code cannot be stopped, and must
// not keep the node from handing over its shards.
func await(ctx context.Context, f func()) {
	done := make(chan struct{})
	go func() { f(); close(done) }()
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// AwaitJobs waits until this node runs no job and no notification to everyone, or ctx ends.
func (n *Node) AwaitJobs(ctx context.Context) {
	for ctx.Err() == nil {
		if n.jobs.isIdle() && !n.engine.Sending() {
			return
		}
		_ = clock.Sleep(ctx, n.options.Clock, reloadPollEvery)
	}
}

// Close interrupts this node's running jobs, so that other nodes can resume them.
func (n *Node) Close() {
	if n == nil || n.stop == nil {
		return
	}
	n.stop()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if n.options.Scripts.Go != nil {
		defer n.options.Clock.AfterFunc(askMax, cancel).Stop()
	}
	await(ctx, n.done.Wait)
	n.stop = nil
}

// Metrics adds the metrics of the node's scripts and jobs to r.
func (n *Node) Metrics(r *metrics.Registry) {
	if n == nil {
		n = new(Node)
	}
	var runtime *script.Runtime
	var version uint64
	if v := n.current.Load(); v != nil {
		runtime, version = v.runtime, v.number
	}
	runtime.Metrics(r)
	r.Gauge("throng_lua_version", "Version of the running modules; 0 if none are deployed.",
		version)
	r.Counter("throng_lua_jobs_done_total", "Jobs completed on this node.", n.jobs.done.Load())
	r.Counter("throng_lua_jobs_failed_total",
		"Attempts at jobs that raised an error or exceeded a limit.", n.jobs.failed.Load())
}

// Matchmaker returns the matchmaker hooks of the current modules.
func (n *Node) Matchmaker() matchmaker.Hooks {
	if v := n.current.Load(); v != nil {
		return v.runtime.Matchmaker()
	}
	return matchmaker.Hooks{}
}

// PurchaseCallback returns the current modules' callback for a store's notifications, or nil.
func (n *Node) PurchaseCallback(store purchase.Store, subscription bool) purchase.Callback {
	if v := n.current.Load(); v != nil {
		return v.runtime.PurchaseCallback(store, subscription)
	}
	return nil
}

// PurchaseProviders returns the current modules' purchase providers.
func (n *Node) PurchaseProviders() purchase.Providers {
	if v := n.current.Load(); v != nil {
		return v.runtime.PurchaseProviders()
	}
	return nil
}

// MailCallback returns the current modules' function that sends e-mails, or nil.
func (n *Node) MailCallback() callback.MailFunc {
	if v := n.current.Load(); v != nil {
		return v.runtime.MailCallback()
	}
	return nil
}

// VerifyLogin implements signin.GameProviders.
func (n *Node) VerifyLogin(ctx context.Context, name, payload string) (signin.Player, error) {
	v := n.current.Load()
	if v == nil {
		return signin.Player{}, signin.ErrNoProvider(name)
	}
	return v.runtime.VerifyLogin(ctx, name, payload)
}

var _ turn.Rules = (*Node)(nil)

// Decide implements turn.Rules.
func (n *Node) Decide(ctx context.Context, m *turn.Match, e turn.Event) (turn.Outcome, error) {
	v := n.current.Load()
	if v == nil {
		return turn.Outcome{}, turn.ErrNoGame(m.Game)
	}
	return v.runtime.Decide(ctx, m, e)
}
