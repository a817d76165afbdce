package script

import (
	"cmp"
	"log/slog"
	"reflect"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/cache"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/grid/script/web"
)

// The default time, instruction and memory limits of a script call.
const (
	DefaultTime    = 5 * time.Second
	DefaultSteps   = 50_000_000
	DefaultBytes   = 32 << 20
	DefaultJobTime = 5 * time.Minute
)

// Options configures NewEngine.
type Options struct {
	Limits  limit.Limits  // limits for each call; zero fields use the defaults
	JobTime time.Duration // a job's time limit; 0 means DefaultJobTime
	Log     *slog.Logger
	Series  *series.Set      // receives the scripts' custom metrics; optional
	Web     web.Options      // the hosts that http_request may reach
	SQL     gamesql.Database // the game's own database; optional
	Config  func() nk.Config // returns the settings for get_config; optional
	Now     func() time.Time // the time that scripts see; defaults to the real time
	Budgets *budget.Set      // concurrency limits of functions and HTTP hosts; optional
	Cores   int              // the node's CPU cores; optional
	Social  signin.Providers // verifies social logins; optional
	Site    Site
	// Unranked lists boards whose ranks modules do not see.
	Unranked nakama.Unranked
	// WholeObjects makes storage indexes return whole objects, even if registered as index-only.
	WholeObjects bool
	// ErrorTraces adds a failed script's stack trace to the error that its client gets.
	ErrorTraces bool
	// CheckEnvelope validates the JSON that stream_send_raw sends. It is optional.
	CheckEnvelope func(string) error
	// Go is the module that is compiled into the server, or nil. It takes precedence over scripts.
	Go *Program

	// Failed, if set, receives the details of each error that a client gets from a script.
	Failed func(*Failure)
}

// Engine holds the node's script resources that survive a reload of the modules, such as the local
// cache and the counters. It is safe for concurrent use.
type Engine struct {
	options Options
	shared  nk.Host
	counts  counts
	traces  traces
	nanos   func() int64 // a monotonic clock
	values  sync.Map     // the node-wide values created by the Shared function, keyed by type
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
		o.Budgets = budget.NewSet(clock.Real(), o.Cores)
	}
	if o.Now == nil {
		c := clock.Real()
		o.Now = func() time.Time { return time.UnixMicro(c.Micros()) }
	}
	return &Engine{options: o, nanos: clock.Nanos(), shared: nk.Host{
		Node: backend.Node{Now: o.Now, Log: o.Log, Clock: clock.Real(),
			Social: o.Social, Unranked: o.Unranked, CheckEnvelope: o.CheckEnvelope,
			Senders: make(chan struct{}, backend.SendersMax)},
		Cache: cache.New(o.Now, o.Cores), Series: o.Series, SQL: o.SQL, Config: o.Config,
		Web: web.New(o.Web, o.Budgets), Bcrypt: o.Budgets.Get(bcryptBudget(o.Cores))}}
}

// Sending reports whether a notification to everyone is still being sent in the background.
func (e *Engine) Sending() bool { return len(e.shared.Senders) > 0 }

// Environment is what an Interpreter needs from the node.
type Environment struct {
	Host   *nk.Host     // its Calls, Logins and Gateways are set before Interpreter.Load
	Limits limit.Limits // the limits of a normal call
	Site   Site

	engine *Engine
}

// Cores returns the number of the node's CPU cores, or 0 if it is unknown.
func (e *Environment) Cores() int { return e.engine.options.Cores }

// LoadLimits returns the limits of a module's initialization code.
func (e *Environment) LoadLimits() limit.Limits {
	const factor = 8
	l := e.Limits
	return limit.Limits{Time: factor * l.Time, Steps: factor * l.Steps, Bytes: factor * l.Bytes}
}

// Shared returns the node's one value of type T, and creates it on first use. A language uses it
// for resources that must survive a reload, such as a CPU scheduler.
func Shared[T any](e *Environment, create func() T) T {
	get, _ := e.engine.values.LoadOrStore(reflect.TypeFor[T](), sync.OnceValue(create))
	return get.(func() T)()
}
