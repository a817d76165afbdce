package adminclient

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// mayPass reports whether an error comes from a state of the cluster that should pass.
func mayPass(err error) bool {
	return slices.Contains([]fault.Code{fault.Unavailable, fault.Aborted, fault.DeadlineExceeded,
		fault.ResourceExhausted}, fault.CodeOf(err))
}

// Resend is like Send, but keeps trying through a failover. The request must be safe to repeat.
func Resend[Q, R any](ctx context.Context, t *Client, to route.Typed[Q, R], q *Q) (R, error) {
	for until := time.Now().Add(30 * time.Second); ; time.Sleep(500 * time.Millisecond) {
		reply, err := Send(ctx, t, to, q)
		if !mayPass(err) || time.Now().After(until) || ctx.Err() != nil {
			return reply, err
		}
	}
}
