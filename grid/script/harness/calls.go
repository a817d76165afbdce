package harness

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/notification"
)

// scriptCalls executes the operations that scripts call, and makes their effects deterministic.
type scriptCalls struct {
	*call.Client
	world *World
}

// Call implements grid.Calls.
func (c scriptCalls) Call(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	c.tickFor(q)
	defer c.finish(ctx, q)
	return c.Client.Call(ctx, by, kind, q)
}

// CallNumbered implements job.Calls.
func (c scriptCalls) CallNumbered(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	c.tickFor(q)
	defer c.finish(ctx, q)
	return c.Client.CallNumbered(ctx, by, kind, q, id)
}

// finish runs after each request. For a signal, it waits until the match's new label and kicks have
// taken effect.
func (c scriptCalls) finish(ctx context.Context, q grid.Request) {
	c.tickFor(q)
	if r, is := q.(*authoritative.SignalRequest); is {
		_ = c.world.host.Step(ctx, r.ID, false, 0) // fails only if ctx is done
	}
}

// tickFor advances the test clock past all earlier writes if q is a persistent notification to all
// users. Such a notification reaches only accounts created before it, so their timestamps must
// differ from the notification's.
func (c scriptCalls) tickFor(q grid.Request) {
	r, is := q.(*notification.SendRequest)
	if w := c.world; is && len(r.Users) == 0 && r.Notification.Persistent {
		w.set(max(w.clock.Micros(), w.shards.Stamp()) + 1)
	}
}
