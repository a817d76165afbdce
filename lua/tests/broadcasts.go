package tests

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/notification"
)

// scriptCalls executes the operations that scripts call. It advances the simulated clock by a few
// microseconds around a persistent broadcast. A broadcast goes to the accounts that were created by
// its time, which a clock that stands still could not tell apart from later accounts.
type scriptCalls struct {
	*call.Client
	world *world
}

// Call implements grid.Calls.
func (c scriptCalls) Call(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	c.tickFor(q)
	defer c.tickFor(q)
	return c.Client.Call(ctx, by, kind, q)
}

// CallNumbered implements job.Calls.
func (c scriptCalls) CallNumbered(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	c.tickFor(q)
	defer c.tickFor(q)
	return c.Client.CallNumbered(ctx, by, kind, q, id)
}

// tickFor moves the clock past all earlier writes if q is a persistent broadcast.
func (c scriptCalls) tickFor(q grid.Request) {
	r, is := q.(*notification.SendRequest)
	if w := c.world; is && len(r.Users) == 0 && r.Notification.Persistent {
		w.set(max(w.Micros(), w.shards.Stamp()) + 1)
	}
}
