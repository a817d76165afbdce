package lua

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/lua/hook"
	"github.com/thronggrid/throng/lua/nk"
)

// Hooks returns those that the modules have registered, once Start has run them. The error names
// one for a request that cannot have any.
func (r *Runtime) Hooks() (map[grid.Kind]call.Hook, error) {
	all, known := make(map[grid.Kind]call.Hook), make(map[string]string)
	for _, m := range hook.Messages() {
		name := strings.ToLower(m.Name)
		known[name] = m.Name
		h := call.Hook{}
		if r.handlers[key{nk.Before, name}] != nil {
			h.Before = r.before(&m)
		}
		if r.handlers[key{nk.After, name}] != nil {
			h.After = r.after(&m)
		}
		if h.Before != nil || h.After != nil {
			all[m.Kind] = h
		}
	}
	for k := range r.handlers {
		if (k.what == nk.Before || k.what == nk.After) && known[k.name] == "" {
			return nil, fmt.Errorf("a module wants a hook for %s: there are hooks for %s", k.name,
				strings.Join(slices.Sorted(maps.Values(known)), ", "))
		}
	}
	return all, nil
}

var errRefused = &fault.Error{Code: fault.NotFound, Thrown: true,
	Message: "Requested resource was not found."}

// before has a script look at a request, which it may change, or refuse by returning nil.
func (r *Runtime) before(m *hook.Message) func(
	context.Context, *grid.Caller, []byte, int) ([]byte, int, error) {
	return func(
		ctx context.Context, c *grid.Caller, fields []byte, n int,
	) (out []byte, _ int, err error) {
		err = r.call(ctx, key{nk.Before, lower(m.Name)}, func(s *invocation) error {
			t, err := m.Table(s.LState, fields, n)
			if err != nil {
				return err
			}
			all, err := s.run(ctx, 1, s.contextOf(c, nk.Before, ""), t)
			if err != nil {
				return r.fail(m.Name, err)
			}
			t, is := all[0].(*glua.LTable)
			if !is {
				return errRefused
			}
			if out, n, err = m.Request(s.LState, t, fields, n); err != nil {
				return r.fail(m.Name, err)
			}
			return nil
		})
		return out, n, err
	}
}

// after has a script hear of a request that was served. What goes wrong there is for the log.
func (r *Runtime) after(m *hook.Message) func(
	context.Context, *grid.Caller, []byte, int, []byte) {
	return func(ctx context.Context, c *grid.Caller, fields []byte, n int, reply []byte) {
		err := r.call(ctx, key{nk.After, lower(m.Name)}, func(s *invocation) error {
			in, err := m.Table(s.LState, fields, n)
			if err != nil {
				return err
			}
			out, err := m.Reply(s.LState, reply)
			if err != nil {
				return err
			}
			_, err = s.run(ctx, 0, s.contextOf(c, nk.After, ""), out, in)
			return err
		})
		if err != nil {
			r.options.Log.Warn("a script failed", "function", "after "+m.Name, "error", err)
		}
	}
}
