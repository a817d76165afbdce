package script

import (
	"context"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
)

// CallsMax is how many calls of one script function may be in progress on a node.
const CallsMax = 1024

// functionBudget returns the concurrency limits of a registered function. They follow the load only
// if a client can retry the call. A refused callback would be lost, and an after hook is never
// refused.
func functionBudget(k nk.Key) budget.Options {
	return budget.Options{Name: strings.TrimSpace(k.Mode + " " + k.Name), Running: CallsMax,
		Wait: 2 * time.Second, Stall: 500 * time.Millisecond,
		Adaptive: k.Mode == nk.RPC || k.Mode == nk.Before || k.Mode == nk.LoginProvider,
		Cores:    limit.Cores(), Lossless: !isRetryable(k), Owed: k.Mode == nk.After}
}

// isRetryable reports whether a function's refusal reaches a client, which can retry its request.
func isRetryable(k nk.Key) bool {
	switch k.Mode {
	case nk.RPC, nk.Before, nk.LoginProvider:
		return true
	case nk.TurnView: // all rules of a turn-based game are entered under this key
		return true
	}
	return false
}

// bcryptBudget returns the concurrency limits for bcrypt hashes in scripts. Such a hash takes ten
// times as long as a login's password hash, so sharing one limit would starve logins.
func bcryptBudget(cores int) budget.Options {
	return budget.Options{Name: "bcrypt", Running: max(1, cores/4),
		Wait: DefaultTime, Stall: DefaultTime}
}

// onBehalfOf attributes the work done under ctx to the caller, so that concurrency limits can be
// shared fairly among callers.
func onBehalfOf(ctx context.Context, c *grid.Caller) context.Context {
	return budget.For(ctx, budget.Owner(c.User, c.Peer))
}

// refusal decides whether the client can safely retry a failed script call. It returns a retryable
// error if the script failed only because an operation was temporarily refused, and had not yet
// written or sent anything. Otherwise it returns nil.
func refusal(ctx context.Context, refused *fault.Error, e *Error) *fault.Error {
	if refused == nil || e.Code != fault.OK || !strings.HasSuffix(e.Message, refused.Message) ||
		!budget.Unchanged(ctx) {
		return nil
	}
	return &fault.Error{Code: refused.Code, Retry: refused.Retry, Message: e.Message}
}
