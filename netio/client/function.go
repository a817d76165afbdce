package client

import (
	"context"

	"github.com/thronggrid/throng/grid/script/function"
)

// CallFunction calls a server-side script function (docs/howto/scripts.md) and returns its result.
// The function runs again if the connection is lost before the reply.
func (c *Client) CallFunction(ctx context.Context, name, payload string) (string, error) {
	k := c.request(&function.Call.Op, &function.Request{Name: name, Payload: payload})
	k.once = false
	r, err := finish(ctx, c, k, function.Call.Decode)
	return r.Payload, err
}

// CallFunctionOnce is like CallFunction, but never runs the function twice. If the connection is
// lost before the reply, the error is UNAVAILABLE with Unknown set.
func (c *Client) CallFunctionOnce(ctx context.Context, name, payload string) (string, error) {
	r, err := do(ctx, c, &function.Call, &function.Request{Name: name, Payload: payload})
	return r.Payload, err
}
