package script

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Hooks returns the registered request hooks. Call it after Start. It fails if a hook names an
// unknown request.
func (r *Runtime) Hooks() (call.Hooks, error) {
	all := make(map[string]hook.Script)
	for k := range r.handlers {
		if k.Mode == nk.Before || k.Mode == nk.After {
			all[k.Name] = r.Hook(k.Name)
		}
	}
	return hook.Join(all, slot.Ops(new(grid.Services)), r.options.Log)
}

// Hook returns the hooks that are registered for a request name, which may be in any case.
func (r *Runtime) Hook(name string) (s hook.Script) {
	k := nk.Key{Mode: nk.Before, Name: strings.ToLower(name)}
	if h := r.handlers[k]; h != nil {
		s.Before, s.CamelCaseBefore = r.before(k), h.language.CamelCase
	}
	k.Mode = nk.After
	if h := r.handlers[k]; h != nil {
		s.After, s.CamelCaseAfter = r.after(k), h.language.CamelCase
		s.CheckAfter = func(c *grid.Caller) error {
			return h.budget.Check(budget.Owner(c.User, c.Peer))
		}
	}
	return s
}

// before wraps the registered function k as a hook that runs before a request. The function can
// modify the request, or reject it by returning nil.
func (r *Runtime) before(k nk.Key) func(context.Context, *grid.Caller, any) (any, error) {
	return func(ctx context.Context, by *grid.Caller, request any) (returned any, err error) {
		ctx, c := onBehalfOf(ctx, by), r.newInvocation(k, by)
		err = c.enter(ctx, func(vm VM) error {
			all, err := c.run(ctx, vm, 1, request)
			if err != nil {
				return r.Fail("before "+k.Name, err)
			}
			returned, err = vm.Tree(all[0])
			return err
		})
		return returned, err
	}
}

// after wraps the registered function k as a hook that runs after a request. The function
// receives the reply and the request.
func (r *Runtime) after(k nk.Key) func(context.Context, *grid.Caller, any, any) error {
	return func(ctx context.Context, by *grid.Caller, reply, request any) error {
		ctx, cancel := withoutDeadline(onBehalfOf(ctx, by))
		defer cancel()
		// The request has been served, so its hook runs even if the client has gone.
		budget.MarkChanged(ctx)
		if err := budget.BeginWrite(ctx); err != nil {
			return err
		}
		c := r.newInvocation(k, by)
		return c.enter(ctx, func(vm VM) error {
			_, err := c.run(ctx, vm, 0, reply, request)
			return err
		})
	}
}

// withoutDeadline returns a context that ends only if the parent is cancelled, as in a shutdown. An
// after hook has its own time limit, and must not fail because its request was slow.
func withoutDeadline(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	return ctx, clock.CancelWith(parent, cancel)
}
