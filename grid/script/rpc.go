package script

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/script/nk"
)

// An rpc is a call of an RPC function. These calls are frequent, so their state is reused.
type rpc struct {
	invocation
	ctx   context.Context
	name  string // the RPC's name, as the client spelled it
	reply string
	use   func(VM) error // the serve method, bound once to avoid an allocation
}

var idleRPCs = sync.Pool{New: func() any {
	c := new(rpc)
	c.use = c.serve
	return c
}}

// Call implements grid.Functions.
func (r *Runtime) Call(
	ctx context.Context, by *grid.Caller, name, payload, query string,
) (string, error) {
	k := nk.Key{Mode: nk.RPC, Name: strings.ToLower(name)}
	h := r.handlers[k]
	if h == nil {
		return "", function.ErrNone
	}
	c := idleRPCs.Get().(*rpc)
	c.Call = Call{Key: k, Caller: by, Limits: r.options.Limits, Payload: payload, Query: query,
		trace: r.traces.next()}
	c.runtime, c.handler, c.ctx, c.name = r, h, onBehalfOf(ctx, by), name
	err := c.enter(c.ctx, c.use)
	reply := c.reply
	*c = rpc{use: c.use}
	idleRPCs.Put(c)
	return reply, err
}

func (c *rpc) serve(vm VM) error {
	out, err := c.run(c.ctx, vm, 1)
	if err != nil && budget.Abandoned(c.ctx) {
		c.runtime.options.Log.Info("a function stopped because its client had gone",
			"function", c.name)
		return budget.ErrAbandoned
	}
	if err != nil {
		return c.runtime.Fail(c.name, err)
	}
	if kind := out[0].Kind; kind != nk.KindNil && kind != nk.KindString {
		err := &Error{user: c.player(),
			Message: fmt.Sprintf("the function returned a %s instead of a string", kind)}
		c.countFailure(err)
		return c.runtime.Fail(c.name, err)
	}
	c.reply = out[0].Text()
	return nil
}
