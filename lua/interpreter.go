package lua

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/dice"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/compile"
	binding "github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// interpreter implements script.Interpreter.
type interpreter struct {
	*script.Environment
	modules    *modules
	sandbox    *sandbox.Host
	instance   atomic.Pointer[instance]
	restarting sync.Mutex          // held while the modules are reloaded to free memory
	handlers   map[nk.Key]*handler // the functions registered during the first load
}

// A handler holds what is known about one registered Lua function.
type handler struct {
	key     nk.Key
	members compile.Members // the context fields that the function can read
	profile *sandbox.Profile
}

func (m *modules) newInterpreter(e *script.Environment) script.Interpreter {
	return &interpreter{Environment: e, modules: m, handlers: make(map[nk.Key]*handler),
		sandbox: script.Shared(e, func() *sandbox.Host { return sandbox.NewHost(e.Host.Now) })}
}

func (r *interpreter) Load() (script.Registered, error) {
	in, err := r.load()
	if err != nil {
		return script.Registered{}, err
	}
	for k, f := range in.functions {
		r.handlers[k] = &handler{k, r.modules.members(f), in.shared.ProfileOf(f)}
	}
	r.instance.Store(in)
	return script.Registered{Functions: slices.Collect(maps.Keys(r.handlers)),
		Schedules: in.schedules, Indexes: in.indexes, PurchaseProviders: in.stores}, nil
}

func (r *interpreter) Count() (idle, busy int) { return r.instance.Load().count() }

func (r *interpreter) Enter(_ context.Context, c *script.Call, use func(script.VM) error) error {
	in, err := r.current()
	if err != nil {
		return err
	}
	s := in.take()
	defer in.put(s)
	s.handler = r.handlers[c.Key]
	s.Enter(s.handler.profile)
	defer s.Leave()
	return use(vm{s})
}

// vm implements script.VM.
type vm struct{ *state }

func (s vm) Module() *nk.Module { return s.module }

func (s vm) Run(ctx context.Context, c *script.Call) ([]nk.Value, error) {
	if s.handler.key != c.Key {
		s.handler = s.interpreter.handlers[c.Key]
	}
	args := append(make([]glua.LValue, 0, 4), s.contextWith(s.handler.members, c.Origin()))
	if c.Key.Mode == nk.RPC {
		args = append(args, glua.LString(c.Payload))
	}
	for _, arg := range c.Args {
		v, err := s.argument(c.Key.Mode, arg)
		if err != nil {
			return nil, err
		}
		args = append(args, v)
	}
	s.origin = c.Origin()
	results := c.Results
	if c.Key.Mode == nk.RPC {
		results = 2
	}
	if step := s.module.Job; step != nil {
		s.Dice.Use((*dice.Fixed)(&step.Seed))
		defer s.Dice.Use(nil)
	}
	all, err := s.State.Run(ctx, c.Limits, s.functions[c.Key], results, args...)
	s.origin = script.Origin{}
	c.Usage = s.Usage()
	if err != nil {
		e := s.interpreter.modules.errorOf(err)
		e.OverBudget = s.OverBudget()
		return nil, e
	}
	// Nakama takes an RPC's last result, so "return pcall(nk.json_encode, x)" works there.
	if c.Key.Mode == nk.RPC && all[1].Type() == glua.LTString {
		all[0] = all[1]
	}
	s.results = s.results[:0]
	for _, v := range all {
		s.results = append(s.results, binding.Wrap(v))
	}
	return s.results, nil
}

func (s vm) argument(mode string, v any) (glua.LValue, error) {
	if mode == nk.Before || mode == nk.After {
		return hookToLua(s.LState, v), nil
	}
	return binding.Convert(s.LState, v)
}
