package script

import (
	"context"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

// CallsMax is how many calls of one script function may be in progress on a node.
const CallsMax = 1024

// functionBudget returns the budget options of a registered function. Only calls that can be
// refused without loss get an adaptive limit: an after hook or a callback would be skipped.
func functionBudget(k nk.Key) budget.Options {
	return budget.Options{Name: strings.TrimSpace(k.Mode + " " + k.Name), Running: CallsMax,
		Wait: 2 * time.Second, Stall: 500 * time.Millisecond,
		Adaptive: k.Mode == nk.RPC || k.Mode == nk.Before}
}

// bcryptBudget returns the budget options for the scripts' bcrypt hashes. They take ten times as
// long as a login's hash, so they would starve logins in a shared budget.
func bcryptBudget(cores int) budget.Options {
	return budget.Options{Name: "bcrypt", Running: max(1, cores/4),
		Wait: DefaultTime, Stall: DefaultTime}
}

// onBehalfOf returns a context whose calls count towards the caller's share of each budget.
func onBehalfOf(ctx context.Context, c *grid.Caller) context.Context {
	return budget.For(ctx, budget.Owner(c.User, c.Peer))
}

// refusal returns a retryable error if the script failed only because one of its calls was refused,
// before it had written or sent anything. Otherwise it returns nil.
func refusal(ctx context.Context, refused *fault.Error, e *Error) *fault.Error {
	if refused == nil || e.Code != fault.OK || !strings.HasSuffix(e.Message, refused.Message) ||
		!budget.Unchanged(ctx) {
		return nil
	}
	return &fault.Error{Code: refused.Code, Retry: refused.Retry, Message: e.Message}
}
