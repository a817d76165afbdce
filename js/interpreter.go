package js

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/heap"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/pool"
	"github.com/thronggrid/throng/js/sandbox"
)

// totalMemoryFactor is the memory limit of all running RPCs and hooks on a node together, as a
// multiple of one call's limit.
const totalMemoryFactor = 32

// interpreter implements script.Interpreter.
type interpreter struct {
	*script.Environment
	program *sandbox.Program
	sandbox *sandbox.Host
	memory  *heap.Budget
	pool    *pool.Pool[*vm]            // nil if there is no program
	fields  map[nk.Key]map[string]bool // the ctx fields that each handler reads

	// These fields share InitModule's progress with other goroutines, because a match can start
	// before InitModule has finished.
	mu       sync.Mutex
	recorded recording
	changed  chan struct{} // closed when recorded is replaced
}

func newInterpreter(e *script.Environment, p *sandbox.Program) *interpreter {
	return &interpreter{Environment: e, program: p, changed: make(chan struct{}),
		recorded: recording{complete: p == nil},
		memory: script.Shared(e, func() *heap.Budget {
			return &heap.Budget{Bytes: totalMemoryFactor * e.Limits.Bytes}
		}),
		sandbox: script.Shared(e, func() *sandbox.Host { return sandbox.NewHost(e.Host.Now) })}
}

func (r *interpreter) Load() (all script.Registered, err error) {
	if r.program == nil { // the directory has JavaScript tests, but no JavaScript modules
		return all, nil
	}
	v := r.newVM()
	s := &startup{vm: v}
	if err := r.record(s); err != nil {
		return all, err
	}
	first, err := r.open(s.recording, false)
	if err != nil {
		return all, script.Explain(err)
	}
	all.Schedules, all.Indexes = v.Module().Schedules, v.Module().Indexes
	all.PurchaseProviders = v.Module().PurchaseProviders
	r.fields = make(map[nk.Key]map[string]bool)
	for k := range s.handlers {
		if k.Mode == matchInit {
			all.Matches = append(all.Matches, k.Name)
		} else if !isMatchCallback(k.Mode) {
			all.Functions = append(all.Functions, k)
			r.fields[k] = contextFields(first.functions[k].(*goja.Object))
		}
	}
	first.watch = watchGlobals(first)
	r.pool = pool.New(r.Host.Clock, r.Cores(), all.Functions, first, r.openPooled)
	return all, nil
}

// LoadMatches implements script.MatchLoader.
func (r *interpreter) LoadMatches() error {
	if r.program == nil {
		return nil
	}
	s := &startup{vm: r.newVM(), quiet: true}
	s.silent = true
	return r.record(s)
}

// record runs InitModule for the first time, and publishes its recording.
func (r *interpreter) record(s *startup) error {
	s.live = true
	s.seed = rand.Uint64()
	s.globals = make(map[goja.Value]string)
	s.handlers = make(map[nk.Key]string)
	s.matches = make(map[string]matchOptions)
	err := s.run(context.Background(), r.LoadLimits(), func() {
		must(s.Load(r.program))
		for name, value := range s.Globals {
			if isFunction(value) {
				s.globals[value] = name
			}
		}
		s.initModule()
	})
	s.complete = true
	r.publish(s.recording)
	if err != nil {
		return script.Explain(err)
	}
	return nil
}

func (r *interpreter) publish(progress recording) {
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.changed)
	r.recorded, r.changed = progress, make(chan struct{})
}

// awaitMatch waits for InitModule to finish, and reports whether it registered the named match
// handler. To avoid a deadlock, it returns early if InitModule may be blocked on a call to such a
// match.
func (r *interpreter) awaitMatch(name string) (_ recording, found bool) {
	for timeout := time.After(r.LoadLimits().Time); ; {
		r.mu.Lock()
		progress, changed := r.recorded, r.changed
		r.mu.Unlock()
		_, found = progress.matches[name]
		if progress.complete || found || progress.creating == name {
			return progress, found
		}
		select {
		case <-changed:
		case <-timeout:
			return progress, false
		}
	}
}

// open returns a new VM that has loaded the program and found the registered handlers.
func (r *interpreter) open(recorded recording, forMatch bool) (*vm, error) {
	v := r.newVM()
	if forMatch {
		v.OwnLane()
	}
	v.silent = true
	err := v.run(context.Background(), r.LoadLimits(), func() {
		must(v.Load(r.program))
		if recorded.replays {
			(&startup{vm: v, recording: recorded}).replay()
		}
		for k, global := range recorded.handlers {
			if !recorded.replays {
				v.functions[k] = v.Runtime.Get(global)
			}
			if !isFunction(v.functions[k]) {
				v.throw("InitModule did not register %s %s again: %s", k.Mode, k.Name, mustRepeat)
			}
		}
		v.FindCode(v.rootValues())
		v.Keep(v.rootValues())
		v.SetBaseline()
	})
	v.silent, v.Module().Loaded = false, true
	return v, err
}

func (r *interpreter) openPooled() (*vm, error) {
	v, err := r.open(r.recorded, false) // recorded does not change after Load
	if err != nil {
		r.Host.Log.Error("the modules failed to load in a new VM", "error", err)
		return nil, script.ErrModules
	}
	return v, nil
}

func (r *interpreter) Count() (idle, busy int) {
	if r.pool == nil {
		return 0, 0
	}
	return r.pool.Count()
}

func (r *interpreter) Enter(ctx context.Context, c *script.Call, use func(script.VM) error) error {
	wait := c.Limits.Time
	if c.Key.Mode == nk.After { // its request has succeeded, so it must not be refused
		wait = 24 * time.Hour
	}
	loan, err := r.pool.Take(ctx, c.Key, wait)
	if err != nil {
		return err
	}
	defer r.pool.Return(loan)
	if mode := c.Key.Mode; mode == nk.RPC || mode == nk.Before || mode == nk.After {
		loan.VM.UseBudget(r.memory)
		defer loan.VM.LeaveBudget()
		return use(loan.VM)
	}
	// For other callbacks, Go code reads the objects that the script returns. Reading can run the
	// script's getters, so it must also happen inside the sandbox.
	failed := loan.VM.run(ctx, c.Limits, func() { err = use(loan.VM) })
	if err == nil && failed != nil {
		return fmt.Errorf("read the result of %s: %w", c.Key.Mode, failed)
	}
	return err
}
