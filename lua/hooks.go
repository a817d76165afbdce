package lua

import (
	"context"
	"fmt"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Hooks returns the registered request hooks. Call it after Start. It fails if a hook names an
// unknown request.
func (r *Runtime) Hooks() (call.Hooks, error) {
	all := make(map[string]hook.Script)
	for k, h := range r.handlers {
		s := all[k.Name]
		switch k.Mode {
		case nk.Before:
			s.Before = r.before(k)
		case nk.After:
			s.After = r.after(k)
			s.CheckAfter = func(c *grid.Caller) error {
				return h.budget.Check(budget.Owner(c.User, c.Peer))
			}
		default:
			continue
		}
		all[k.Name] = s
	}
	return hook.Join(all, slot.Ops(new(grid.Services)), r.options.Log)
}

// before wraps the registered Lua function k as a hook that runs before a request. The function can
// modify the request, or reject it by returning nil.
func (r *Runtime) before(k nk.Key) func(context.Context, *grid.Caller, any) (any, error) {
	return func(ctx context.Context, by *grid.Caller, request any) (returned any, err error) {
		ctx = onBehalfOf(ctx, by)
		err = r.call(ctx, k, func(s *invocation) error {
			all, err := s.run(ctx, 1,
				s.contextOf(by, nk.Before, ""), hookToLua(s.LState, request))
			if err != nil {
				return r.Fail("before "+k.Name, err)
			}
			returned, err = hookFromLua(all[0], 0, new(hook.ValuesMax))
			return err
		})
		return returned, err
	}
}

// after wraps the registered Lua function k as a hook that runs after a request. The function
// receives the reply and the request.
func (r *Runtime) after(k nk.Key) func(context.Context, *grid.Caller, any, any) error {
	return func(ctx context.Context, by *grid.Caller, reply, request any) error {
		ctx = onBehalfOf(ctx, by)
		budget.MarkChanged(ctx) // the request has been served
		return r.call(ctx, k, func(s *invocation) error {
			_, err := s.run(ctx, 0, s.contextOf(by, nk.After, ""),
				hookToLua(s.LState, reply), hookToLua(s.LState, request))
			return err
		})
	}
}

var errHookTable = fmt.Errorf("a table has more than %d values, or is nested deeper than %d",
	hook.ValuesMax, hook.DepthMax)

func hookToLua(l *glua.LState, v any) glua.LValue {
	switch v := v.(type) {
	case string:
		return glua.LString(v)
	case bool:
		return glua.LBool(v)
	case int:
		return glua.LNumber(v)
	case int64:
		return glua.LNumber(v)
	case float64:
		return glua.LNumber(v)
	case []any:
		t := l.CreateTable(len(v), 0)
		for i := range v {
			t.RawSetInt(i+1, hookToLua(l, v[i]))
		}
		return t
	case map[string]any:
		t := l.CreateTable(0, len(v))
		for name, value := range v {
			t.RawSetString(name, hookToLua(l, value))
		}
		return t
	}
	return glua.LNil
}

// hookFromLua converts a hook's result to Go values. The left argument counts down how many more
// values the result may contain.
func hookFromLua(v glua.LValue, depth int, left *int) (_ any, err error) {
	if *left--; *left < 0 || depth > hook.DepthMax {
		return nil, errHookTable
	}
	switch v := v.(type) {
	case *glua.LNilType:
		return nil, nil
	case glua.LString:
		return string(v), nil
	case glua.LBool:
		return bool(v), nil
	case glua.LNumber:
		return float64(v), nil
	case *glua.LTable:
		var all []any
		for i, n := 1, v.MaxN(); i <= n && err == nil; i++ {
			all = append(all, nil)
			all[i-1], err = hookFromLua(v.RawGetInt(i), depth+1, left)
		}
		if all != nil {
			return all, err
		}
		t := map[string]any{}
		v.ForEach(func(name, value glua.LValue) {
			if err == nil {
				t[name.String()], err = hookFromLua(value, depth+1, left)
			}
		})
		return t, err
	}
	return nil, fmt.Errorf("a request cannot contain a %s", v.Type())
}
