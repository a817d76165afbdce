package lua

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/cache"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/grid/script/web"
	"github.com/thronggrid/throng/lua/sandbox"
)

// The default time, instruction and memory limits of a Lua call.
const (
	DefaultTime    = 5 * time.Second
	DefaultSteps   = 50_000_000
	DefaultBytes   = 32 << 20
	DefaultJobTime = 5 * time.Minute
)

// Options configures NewEngine.
type Options struct {
	Limits  sandbox.Limits // limits for each call; zero fields use the defaults
	JobTime time.Duration  // a job's time limit; 0 means DefaultJobTime
	Log     *slog.Logger
	Series  *series.Set      // receives the scripts' custom metrics; optional
	Web     web.Options      // the hosts that http_request may reach
	Now     func() time.Time // the time that scripts see; defaults to time.Now
	Budgets *budget.Set      // receives the budgets of functions and hosts; optional
	Cores   int              // the node's CPU cores, which limit bcrypt hashes; optional
	Site    Site
	// Level returns the cluster's active feature level. If it is nil, all features are active.
	Level func() uint64
	// Failed, if set, receives the details of each error that a client gets from a script.
	Failed func(*Failure)
}

// Engine holds the node's script resources that survive a reload of the modules, such as the local
// cache and the counters. It is safe for concurrent use.
type Engine struct {
	options Options
	host    *sandbox.Host
	shared  nk.Host
	counts  *counts
}

// NewEngine returns an Engine, using defaults for unset options.
func NewEngine(o Options) *Engine {
	l := &o.Limits
	l.Time, l.Steps = cmp.Or(l.Time, DefaultTime), cmp.Or(l.Steps, DefaultSteps)
	l.Bytes, o.JobTime = cmp.Or(l.Bytes, DefaultBytes), cmp.Or(o.JobTime, DefaultJobTime)
	if o.Series == nil {
		o.Series = series.New()
	}
	if o.Budgets == nil {
		o.Budgets = budget.NewSet(clock.Real())
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Level == nil {
		o.Level = func() uint64 { return math.MaxUint64 }
	}
	return &Engine{options: o, host: sandbox.NewHost(o.Now), counts: new(counts), shared: nk.Host{
		Now: o.Now, Log: o.Log, Cache: cache.New(o.Now), Series: o.Series,
		Web: web.New(o.Web, o.Budgets), Bcrypt: o.Budgets.Get(bcryptBudget(o.Cores)),
		Senders: make(chan struct{}, nk.SendersMax), Clock: clock.Real(), Level: o.Level}}
}

// Runtime calls the functions of one version of the modules. It is safe for concurrent use.
type Runtime struct {
	*Engine
	callback.Set
	modules    *Modules
	services   nk.Host
	instance   atomic.Pointer[instance]
	restarting sync.Mutex          // held while the modules are reloaded to free memory
	handlers   map[nk.Key]*handler // the functions registered during the first load
}

var _ grid.Functions = (*Runtime)(nil)

// New returns a Runtime for the modules. Call Start before any other method.
func (e *Engine) New(m *Modules) *Runtime {
	r := &Runtime{Engine: e, modules: m, services: e.shared}
	r.services.Files = m.files
	return r
}

// Node holds the node's services that modules use.
type Node struct {
	Calls    grid.Calls
	Logins   nk.Logins
	Gateways grid.Gateways
	// Starting is an optional callback that runs just before the modules' top-level code. From then
	// on, Runtime.OpenMatch may be called.
	Starting func()
}

// Start runs the modules' top-level code. That code can already call the server's operations, such
// as storage writes.
func (r *Runtime) Start(n Node) error {
	r.services.Calls = job.WithHistory(n.Calls)
	r.services.Logins, r.services.Gateways = n.Logins, n.Gateways
	if n.Starting != nil {
		n.Starting()
	}
	in, err := r.load()
	if err != nil {
		return err
	}
	r.handlers = make(map[nk.Key]*handler)
	r.Set = callback.Set{Runtime: r, Host: &r.services, Registered: make(map[nk.Key]bool),
		Schedules: in.schedules, Definitions: in.indexes, JobTime: r.options.JobTime}
	for k, f := range in.functions {
		r.handlers[k] = &handler{key: k, members: r.modules.members(f),
			profile: in.shared.ProfileOf(f), budget: r.options.Budgets.Get(functionBudget(k))}
		r.Registered[k] = true
	}
	r.instance.Store(in)
	return nil
}

// Call implements grid.Functions.
func (r *Runtime) Call(
	ctx context.Context, by *grid.Caller, name, payload, query string,
) (reply string, err error) {
	k := nk.Key{Mode: nk.RPC, Name: strings.ToLower(name)}
	if r.handlers[k] == nil {
		return "", function.ErrNone
	}
	ctx = onBehalfOf(ctx, by)
	err = r.call(ctx, k, func(c *invocation) error {
		all, err := c.run(ctx, 1, c.contextOf(by, nk.RPC, query), glua.LString(payload))
		if err != nil {
			return r.Fail(name, err)
		}
		switch v := all[0].(type) {
		case *glua.LNilType:
		case glua.LString:
			reply = string(v)
		default:
			return r.Fail(name, newScriptError(
				fmt.Errorf("the function returned a %s instead of a string", v.Type()), by))
		}
		return nil
	})
	return reply, err
}
