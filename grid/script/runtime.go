package script

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/touch"
)

// Runtime calls the functions of one version of the modules. It is safe for concurrent use.
type Runtime struct {
	*Engine
	callback.Set
	services  nk.Host
	languages []*language // in order of precedence
	started   int         // how many of the languages have begun to load
	handlers  map[nk.Key]*handler
}

// A language is a Program together with the Interpreter that runs it.
type language struct {
	*Program
	Interpreter
}

var _ grid.Functions = (*Runtime)(nil)

// New returns a Runtime for the modules. Call Start before any other method.
func (e *Engine) New(m *Modules) *Runtime {
	if e.options.Go == nil {
		return e.newRuntime(m, m.programs)
	}
	return e.newRuntime(m, append([]*Program{e.options.Go}, m.programs...))
}

// NewForMatches returns a Runtime that only resumes the script matches of an earlier version. Call
// StartForMatches before OpenMatch.
func (e *Engine) NewForMatches(m *Modules) *Runtime { return e.newRuntime(m, m.programs) }

func (e *Engine) newRuntime(m *Modules, programs []*Program) *Runtime {
	r := &Runtime{Engine: e, services: e.shared, handlers: make(map[nk.Key]*handler)}
	r.services.Files, r.services.CheckMatch = m.files, r.checkMatch
	r.services.Version = new(atomic.Uint64)
	r.Set = callback.Set{Runtime: r, Host: &r.services, Registered: make(map[nk.Key]bool),
		Schedules: make(map[string]string), JobTime: e.options.JobTime,
		WholeObjects: e.options.WholeObjects}
	env := &Environment{&r.services, e.options.Limits, e.options.Site, e}
	for _, p := range programs {
		r.languages = append(r.languages, &language{p, p.New(env)})
	}
	return r
}

// Interpreters returns the interpreter of each language that has modules.
func (r *Runtime) Interpreters() (all []Interpreter) {
	for _, l := range r.languages {
		all = append(all, l.Interpreter)
	}
	return all
}

// Node holds the node's services that modules use.
type Node struct {
	Calls    grid.Calls
	Logins   nk.Logins
	Gateways grid.Gateways
	Stores   purchase.Stores // may be nil
	Touches  *touch.Recorder // may be nil
	JobRoom  *job.Room       // may be nil
	// Starting is an optional callback that runs just before the modules' top-level code. From then
	// on, Runtime.OpenMatch may be called.
	Starting func()
}

// Start runs the modules' top-level code. That code can already call the server's operations, such
// as storage writes.
func (r *Runtime) Start(n Node) error {
	r.connect(n, &r.Set)
	if n.Starting != nil {
		n.Starting()
	}
	for _, l := range r.languages {
		r.started++
		registered, err := l.Load()
		if err != nil {
			return err
		}
		r.register(l, registered)
		if err := r.AddPurchaseProviders(registered.PurchaseProviders); err != nil {
			return err
		}
	}
	return nil
}

// StartForMatches prepares the match handlers without the side effects of the modules' startup
// code. It registers nothing, so the active version must verify the game's own logins.
func (r *Runtime) StartForMatches(n Node, logins signin.GameProviders) error {
	r.connect(n, logins)
	r.started = len(r.languages)
	for _, l := range r.languages {
		if loader, is := l.Interpreter.(MatchLoader); is {
			if err := loader.LoadMatches(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Runtime) connect(n Node, logins signin.GameProviders) {
	r.services.Calls = job.WithHistory(n.Calls)
	if c, is := n.Calls.(*call.Client); is {
		r.services.StateLimits, r.services.NoteError = c.StateLimits, c.NoteError
	}
	r.services.Logins, r.services.Gateways = n.Logins, n.Gateways
	r.services.Stores = n.Stores
	r.services.Touches = n.Touches
	r.services.JobRoom = n.JobRoom
	r.services.GameLogins = logins
}

// register adds a language's functions, except for names that an earlier language has registered.
func (r *Runtime) register(l *language, all Registered) {
	for _, k := range all.Functions {
		owner := k
		if strings.HasPrefix(k.Mode, "turn_") { // all rules of a turn-based game run in one VM
			owner.Mode = nk.TurnView
		}
		if h := r.handlers[owner]; h != nil && h.language != l {
			r.warnShadowed(k, h.language, l)
			continue
		}
		r.handlers[k] = &handler{function: k.Function(), language: l,
			budget: r.options.Budgets.Get(functionBudget(k))}
		r.Registered[k] = true
		if k.Mode == job.Scheduled {
			r.Schedules[k.Name] = all.Schedules[k.Name]
		}
	}
	for _, name := range all.Matches {
		if first := r.matchLanguage(name); first != nil && first != l {
			r.warnShadowed(nk.Key{Mode: "match", Name: name}, first, l)
		}
	}
	r.Definitions = append(r.Definitions, all.Indexes...)
}

func (r *Runtime) warnShadowed(k nk.Key, used, ignored *language) {
	r.options.Log.Warn(fmt.Sprintf("a module in %s registers a name that %s also has: only the "+
		"%[2]s code is called", ignored.Language, used.Language), "for", k.Mode, "name", k.Name)
}

// jobSteps is the factor by which a job's instruction limit exceeds a normal call's.
const jobSteps = 10

// Enter implements callback.Runtime.
func (r *Runtime) Enter(ctx context.Context, k nk.Key, f func(nk.VM, callback.Run) error) error {
	return r.EnterFor(ctx, k, &grid.Caller{Server: true}, f)
}

// EnterFor implements callback.Runtime.
func (r *Runtime) EnterFor(
	ctx context.Context, k nk.Key, by *grid.Caller, f func(nk.VM, callback.Run) error,
) error {
	c := r.newInvocation(k, by)
	if callback.IsJob(k) {
		c.Limits.Time, c.Limits.Steps = r.options.JobTime, jobSteps*c.Limits.Steps
	}
	return c.enter(ctx, func(vm VM) error {
		return f(vm.Module().VM, func(k nk.Key, results int, args ...any) ([]nk.Value, error) {
			c.Key, c.handler = k, r.handlers[k]
			return c.run(ctx, vm, results, args...)
		})
	})
}

// Invoke calls a function of the Go module with one argument, on behalf of the given caller. It
// does nothing if the function is not registered. Errors are logged.
func (r *Runtime) Invoke(ctx context.Context, k nk.Key, by *grid.Caller, arg any) error {
	c := r.newInvocation(k, by)
	if ctx = onBehalfOf(ctx, by); c.handler == nil {
		return nil
	}
	return c.enter(ctx, func(vm VM) error {
		if _, err := c.run(ctx, vm, 0, arg); err != nil {
			return r.Fail(k.Mode+" "+k.Name, err)
		}
		return nil
	})
}

// SetVersion sets the version that the modules' writes record.
func (r *Runtime) SetVersion(number uint64) { r.services.Version.Store(number) }

// Version returns the number that SetVersion has set.
func (r *Runtime) Version() uint64 { return r.services.Version.Load() }
