package lua

import (
	"context"
	"fmt"
	"sync"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

const (
	// Module variables may grow by at most variablesFactor times the memory limit of one call.
	variablesFactor = 8
	// idleStatesMax is how many Lua states are kept for reuse. If none is idle, a call creates a
	// new state instead of waiting.
	idleStatesMax = 256
)

// An instance holds the loaded modules: their variables and registered functions. All calls on a
// node share one instance.
type instance struct {
	*environment
	shared    *sandbox.Shared
	schedules map[string]string // cron expressions by name
	indexes   []index.Definition
	stores    purchase.Providers
	rules     map[string]authoritative.Rules // by module

	mu   sync.Mutex
	idle []*state
	busy int
}

// load runs the top-level code of all modules.
func (r *interpreter) load() (*instance, error) {
	limits := r.LoadLimits()
	s := r.newEnvironment(false)
	once := &runOnce{state: s, log: r.Host.Log}
	s.module.RunOnce = func(fn nk.Value) {
		once.run(s.G.CurrentThread, fn.Native.(*glua.LFunction))
	}
	require := s.GetGlobal("require")
	for _, name := range r.modules.names {
		_, err := s.Run(context.Background(), limits, require, 0, glua.LString(name))
		if err != nil {
			return nil, fmt.Errorf("module %s: %w", name, script.Explain(r.modules.errorOf(err)))
		}
	}
	if _, err := s.Run(context.Background(), limits, s.NewFunction(once.retry), 0); err != nil {
		return nil, script.Explain(r.modules.errorOf(err))
	}
	r.registerTasks(s)
	for k := range r.handlers {
		if s.functions[k] == nil {
			return nil, fmt.Errorf("the modules did not register %s %s again", k.Mode, k.Name)
		}
	}
	rules, err := r.readRules(s)
	if err != nil {
		return nil, err
	}
	return &instance{environment: s.environment, rules: rules, schedules: s.module.Schedules,
		indexes: s.module.Indexes, stores: s.module.PurchaseProviders,
		shared: s.Share(variablesFactor * r.Limits.Bytes)}, nil
}

// registerTasks registers the tasks of the loaded modules that define_match has made.
func (r *interpreter) registerTasks(s *state) {
	for _, name := range r.modules.names {
		module, isTable := s.loaded.RawGetString(name).(*glua.LTable)
		if !isTable {
			continue
		}
		if tasks, has := module.RawGetString(tasksField).(*glua.LTable); has {
			tasks.ForEach(func(task, f glua.LValue) {
				s.module.Register(nk.TaskKey(name, task.String()), binding.Wrap(f))
			})
		}
	}
}

// readRules returns the rules of the loaded modules that are match handlers.
func (r *interpreter) readRules(s *state) (map[string]authoritative.Rules, error) {
	all := make(map[string]authoritative.Rules)
	for _, name := range r.modules.names {
		module, isTable := s.loaded.RawGetString(name).(*glua.LTable)
		if !isTable || module.RawGetString(callbacks[0]) == glua.LNil {
			continue
		}
		rules, err := rulesOf(module)
		if err != nil {
			return nil, fmt.Errorf("module %s: %w", name, err)
		}
		all[name] = rules
	}
	return all, nil
}

// current returns the loaded modules for a new call. If their variables exceed the memory limit, it
// reloads the modules first, because nothing else could free that memory.
func (r *interpreter) current() (*instance, error) {
	in := r.instance.Load()
	if !in.shared.Full() || !r.restarting.TryLock() {
		return in, nil
	}
	defer r.restarting.Unlock()
	if now := r.instance.Load(); now != in {
		return now, nil
	}
	r.Host.Log.Error("the modules' variables hold too much memory; restarting the modules, "+
		"which resets them", "limit_bytes", variablesFactor*r.Limits.Bytes)
	in, err := r.load()
	if err != nil {
		r.Host.Log.Error("the modules failed to restart", "error", err)
		return nil, script.ErrModules
	}
	r.instance.Store(in)
	return in, nil
}

// take returns a Lua state from the pool, or creates one.
func (in *instance) take() *state {
	var s *state
	in.mu.Lock()
	in.busy++
	if n := len(in.idle); n > 0 {
		s, in.idle = in.idle[n-1], in.idle[:n-1]
	}
	in.mu.Unlock()
	if s == nil {
		s = in.bind(in.shared.NewState())
		s.module.Loaded = true
	}
	return s
}

// put returns a Lua state to the pool after a call.
func (in *instance) put(s *state) {
	clear(s.results[:cap(s.results)])
	in.mu.Lock()
	defer in.mu.Unlock()
	in.busy--
	if !s.Spoiled() && len(in.idle) < idleStatesMax {
		in.idle = append(in.idle, s)
	}
}

// count returns the number of idle Lua states and the number of calls in progress.
func (in *instance) count() (idle, busy int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.idle), in.busy
}
