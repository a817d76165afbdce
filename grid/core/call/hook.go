package call

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Hook holds the functions that run before and after a player's request. Requests from backends and
// scripts skip hooks, so a hook can make the same request without recursion. Before and After
// may block, and either may be nil.
type Hook struct {
	// Before returns the request to serve, possibly modified. An error rejects the request.
	Before func(ctx context.Context, c *grid.Caller, request []byte) ([]byte, error)
	// After is called when the request has succeeded.
	After func(ctx context.Context, c *grid.Caller, request, reply []byte)
	// CheckAfter returns an error if After is too overloaded to run for this caller. It must not
	// block, and may be nil.
	CheckAfter func(c *grid.Caller) error
}

// Admit returns an error if the After hook is overloaded. Transports must call it before serving a
// request. They must then run After if the request succeeds, whatever the load. h may be nil.
func (h *Hook) Admit(c *grid.Caller) error {
	if h == nil || h.CheckAfter == nil {
		return nil
	}
	return h.CheckAfter(c)
}

// Hooks is the set of active hooks. A request from a Nakama client may run any number of operations
// but must trigger its hook once. Nakama's transports therefore look hooks up by name, and set
// grid.Caller.Heard so that the individual operations run no hooks.
//
// Hooks are looked up in five places:
//
//	grid/core/call           Ops, for an RPC over HTTP
//	netio/…/requests         Ops, for binary frames; Named, for conns.KindHook
//	netio/internal/sessions  Named, for a hello that logs in
//	netio/nakama             Named, for REST requests
//	netio/nakama/envelope    Named, for realtime socket messages
type Hooks struct {
	// Ops maps an operation to a function that selects the hook for a request, or returns nil for
	// no hook. The function must not block. Requests and replies are msgpack arrays, and a write's
	// array does not include its request ID.
	Ops map[grid.Kind]func(c *grid.Caller, request []byte) *Hook
	// Named holds hooks that take JSON. The key is a method name (AddFriends) or an envelope field
	// (channel_join).
	Named map[string]*Hook
}

// hookTable stores Hooks so that event loops can look up an operation without hashing.
type hookTable struct {
	ops   []func(*grid.Caller, []byte) *Hook // indexed by kind
	named map[string]*Hook
}

// SetHooks atomically replaces the hooks. Requests in flight keep the old ones.
func (c *Client) SetHooks(h Hooks) error {
	t := &hookTable{named: h.Named}
	for kind, pick := range h.Ops {
		if c.ops[kind] == nil {
			return fault.New(fault.Unimplemented, "no hook can be set for kind %#04x", uint16(kind))
		}
		for len(t.ops) <= int(kind) {
			t.ops = append(t.ops, nil)
		}
		t.ops[kind] = pick
	}
	if len(h.Ops)+len(h.Named) == 0 {
		t = nil
	}
	c.hooks.Store(t)
	return nil
}

// Hooked returns the function that selects the hook for an operation's request, or nil if the
// operation has no hooks.
func (c *Client) Hooked(kind grid.Kind) func(c *grid.Caller, request []byte) *Hook {
	if t := c.hooks.Load(); t != nil && int(kind) < len(t.ops) {
		return t.ops[kind]
	}
	return nil
}

// HookNamed returns the hook for the named Nakama method or realtime message, or nil if there is
// none.
func (c *Client) HookNamed(name string) *Hook {
	if t := c.hooks.Load(); t != nil {
		return t.named[name]
	}
	return nil
}

// Ops returns all operations that the client serves. The slice must not be modified.
func (c *Client) Ops() []grid.Op { return c.list }

// runHooked serves a request and runs its before and after hooks, unless the transport runs the
// hooks itself. Nested operations for the same caller run no further hooks.
func (c *Client) runHooked(
	ctx context.Context, caller *grid.Caller, r *telemetry.Request, q asked,
) (reply []byte, err error) {
	exempt := caller.Server || caller.Script || caller.Heard
	caller.Heard = true
	pick := c.Hooked(r.Kind)
	if exempt || pick == nil {
		return c.run(ctx, caller, r, q)
	}
	q.into = nil // hooks need the encoded reply
	request := append(pack.AppendArray(nil, q.n), q.fields...)
	hook := pick(caller, request)
	if err := hook.Admit(caller); err != nil {
		return nil, err
	}
	if hook != nil && hook.Before != nil {
		if request, err = hook.Before(ctx, caller, request); err != nil {
			return nil, err
		}
		in := pack.NewCursor(request)
		q.n = in.Array()
		q.fields = in.Rest()
	}
	reply, err = c.run(ctx, caller, r, q)
	if err == nil && hook != nil && hook.After != nil {
		hook.After(ctx, caller, request, reply)
	}
	return reply, err
}
