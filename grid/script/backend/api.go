package backend

import (
	"context"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/touch"
)

// Node holds the node's services that an API uses.
type Node struct {
	Calls    grid.Calls
	Gateways grid.Gateways // delivers stream messages; if nil, they are dropped
	Log      *slog.Logger
	Now      func() time.Time // the time that scripts see; script tests can override it
	Clock    clock.Clock      // the real clock, which script tests do not override
	Social   signin.Providers // may be nil
	Unranked nakama.Unranked
	// GameLogins holds the login providers of the same version of the modules. It may be nil.
	GameLogins signin.GameProviders
	// StateLimits returns the configured limits. If it is nil, the defaults apply.
	StateLimits func() *grid.Limits
	// NoteError logs an error if it comes from a limit. It may be nil.
	NoteError func(error) error
	// CheckEnvelope returns an error if sockets cannot send an envelope's JSON. It may be nil.
	CheckEnvelope func(string) error

	// Stores verifies receipts. If it is nil, no app store is configured.
	Stores purchase.Stores
	// Touches records the modules' writes. It may be nil.
	Touches *touch.Recorder

	// Senders is a semaphore for notifications to everyone that continue in the background.
	Senders chan struct{}
}

// Limits returns the node's configured limits, or nil if it has none.
func (n *Node) Limits() *grid.Limits {
	if n.StateLimits == nil {
		return nil
	}
	return n.StateLimits()
}

// Note logs an error if it comes from a limit, even though the module may catch it.
func (n *Node) Note(err error) {
	if n.NoteError != nil {
		_ = n.NoteError(err)
	}
}

// Note calls Node.Note.
func (a *API) Note(err error) { a.node.Note(err) }

// VM is the interpreter on whose behalf an API works.
type VM interface {
	// Wait runs a function that blocks, and lets other scripts run meanwhile.
	Wait(block func())
	// Spend charges work to the script's instruction budget. At the limit it does not return.
	Spend(steps int)
}

// API implements the functions of Nakama's server API that need more than one operation. The
// bindings for Go and for scripts only convert their arguments and results.
type API struct {
	Client // its calls go through VM.Wait
	node   *Node
	vm     VM
}

// NewAPI returns the API for a VM. If the VM is nil, the API is safe for concurrent use.
func NewAPI(n *Node, vm VM) API {
	if vm == nil {
		return API{Client{Calls: n.Calls, Script: true, Touches: n.Touches}, n, noVM{}}
	}
	return API{Client{Calls: waitingCalls{n.Calls, vm}, Script: true, Touches: n.Touches}, n, vm}
}

// Accounts returns a client for accounts.
func (a *API) Accounts() *account.Client { return &account.Client{Calls: a.Calls} }

// Replayable returns a source of randomness that repeats its values when a job is replayed.
func (a *API) Replayable(ctx context.Context) grid.Calls {
	return job.WithStableRandom(ctx, a.Calls)
}

// ArgumentError marks an error that a function's first argument has caused.
type ArgumentError struct{ error }

func (e ArgumentError) Unwrap() error { return e.error }

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}

// run calls an operation whose reply is not needed.
func run[Q grid.Request, R any](ctx context.Context, a *API, op grid.Operation[Q, R], q Q) error {
	_, err := Do(ctx, a.Client, op, q)
	return err
}

// IgnoreMissing returns nil for a NotFound error, and otherwise err.
func IgnoreMissing(err error) error {
	if fault.CodeOf(err) == fault.NotFound {
		return nil
	}
	return err
}

// collect fetches pages of at most pageSize items until it has the requested number of items or the
// list ends.
func collect[T any](
	limit, pageSize int, cursor []byte, fetch func(limit int, cursor []byte) ([]T, []byte, error),
) (all []T, next []byte, err error) {
	for {
		var page []T
		page, cursor, err = fetch(min(limit-len(all), pageSize), cursor)
		if all = append(all, page...); err != nil || cursor == nil || len(all) >= limit {
			return all, cursor, err
		}
	}
}
