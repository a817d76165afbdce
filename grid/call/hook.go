package call

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/telemetry"
)

// Hook is what somebody has to say about an operation that players ask for, on whatever edge. What
// the studio's servers and scripts ask for has none, so a hook may call the operation itself.
type Hook struct {
	// Before returns the n fields of the request as they shall be; its error refuses the request.
	// nil: there is nothing to say.
	Before func(ctx context.Context, c *grid.Caller, fields []byte, n int) ([]byte, int, error)
	// After hears of a request that was served, before its caller does. nil: likewise.
	After func(ctx context.Context, c *grid.Caller, fields []byte, n int, reply []byte)
}

// SetHooks replaces the hooks of operations, at any time, from the next request on.
func (c *Client) SetHooks(hooks map[grid.Kind]Hook) error {
	for kind := range hooks {
		if op := c.ops[kind]; op == nil || op.Relay != 0 {
			return fault.New(fault.Unimplemented, "no hook can be set for kind %#04x", uint16(kind))
		}
	}
	c.hooks.Store(&hooks)
	return nil
}

// Hooked says whether an operation has a hook: event loops leave it to a worker then.
func (c *Client) Hooked(kind grid.Kind) bool {
	_, is := c.hookOf(kind)
	return is
}

func (c *Client) hookOf(kind grid.Kind) (h Hook, is bool) {
	if all := c.hooks.Load(); all != nil {
		h, is = (*all)[kind]
	}
	return h, is
}

// Ops returns the operations, for the edges that share the client. Nobody changes them.
func (c *Client) Ops() []grid.Op { return c.list }

// runHooked is run for players, with the hook of the operation, if it has one.
func (c *Client) runHooked(
	ctx context.Context, caller *grid.Caller, r *telemetry.Request, q asked,
) (reply []byte, err error) {
	hook, is := c.hookOf(r.Kind)
	if !is || caller.Server || caller.Script {
		return c.run(ctx, caller, r, q)
	}
	if hook.Before != nil {
		if q.fields, q.n, err = hook.Before(ctx, caller, q.fields, q.n); err != nil {
			return nil, err
		}
	}
	reply, err = c.run(ctx, caller, r, q)
	if err == nil && hook.After != nil {
		hook.After(ctx, caller, q.fields, q.n, reply)
	}
	return reply, err
}
