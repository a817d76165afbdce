package lua

import (
	"context"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/lua/nk"
)

// jobSteps is the factor by which a job's instruction limit exceeds a normal call's.
const jobSteps = 10

// Enter implements callback.Runtime.
func (r *Runtime) Enter(ctx context.Context, k nk.Key, f func(nk.VM, callback.Run) error) error {
	return r.call(ctx, k, func(c *invocation) error {
		if callback.IsJob(k) {
			c.limits.Time, c.limits.Steps = r.options.JobTime, jobSteps*c.limits.Steps
		}
		return f(c.module.VM, func(k nk.Key, results int, args ...any) ([]nk.Value, error) {
			return c.runCallback(ctx, k, results, args)
		})
	})
}

func (c *invocation) runCallback(
	ctx context.Context, k nk.Key, results int, args []any,
) (_ []nk.Value, err error) {
	values := make([]glua.LValue, 1+len(args))
	for i, arg := range args {
		if values[1+i], err = binding.Convert(c.LState, arg); err != nil {
			return nil, err
		}
	}
	c.handler = c.runtime.handlers[k]
	values[0] = c.contextOf(&grid.Caller{Server: true}, k.Mode, "")
	// Run storage index filters directly in the sandbox. Unlike other callbacks, they are not
	// counted in Stats, and a filter that exceeds a limit does not get lower limits for its next
	// calls.
	if k.Mode != nk.IndexFilter {
		values, err = c.run(ctx, results, values...)
	} else if values, err = c.Run(ctx, c.limits, c.functions[k], results, values...); err != nil {
		err = newScriptError(err, nil)
	}
	out := make([]nk.Value, len(values))
	for i, v := range values {
		out[i] = binding.Wrap(v)
	}
	return out, err
}
