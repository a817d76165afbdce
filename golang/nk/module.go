// Package nk implements runtime.NakamaModule for Go modules.
//
// module_gen.go has the interface's methods. Each calls the method of the same name on a call,
// which converts the arguments and results, and leaves the work to package grid/script/backend. A
// call's method reports an error with check or expect, which panic. call.end recovers that panic
// and returns the error, so no such panic leaves this package.
//
// A Module is safe for concurrent use, also after the function that received it has returned.
package nk

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/job"
	script "github.com/thronggrid/throng/grid/script/nk"
)

// Node holds what a Module needs from the running node.
type Node struct {
	Host *script.Host
	Dir  string // the directory that ReadFile reads, or ""
}

// Game is the Go module that a Module serves.
type Game interface {
	// FleetManager returns the named fleet manager, or nil. The default one has no name.
	FleetManager(name string) runtime.FleetManager
	// MatchParams encodes the parameters of a new match with the named handler.
	MatchParams(handler string, params map[string]any) (string, error)
	// Loading reports whether InitModule has not returned yet.
	Loading() bool
}

// Module implements runtime.NakamaModule. Call Attach before its other methods.
type Module struct {
	game    Game
	node    *atomic.Pointer[attached]
	step    Step // may be nil
	startup *authoritative.Startup
}

type attached struct {
	Node
	api backend.API
}

var _ runtime.NakamaModule = (*Module)(nil)

// New returns the Module for a game.
func New(game Game) *Module {
	return &Module{game: game, node: new(atomic.Pointer[attached]),
		startup: new(authoritative.Startup)}
}

// Step is a step to which calls can belong.
type Step interface {
	// Bind returns the context for a call, and a function that must follow the call.
	Bind(context.Context) (_ context.Context, release func())
}

// InStep returns a Module whose calls belong to a step while that runs, whatever context they are
// given.
func (m *Module) InStep(step Step) *Module { return &Module{m.game, m.node, step, m.startup} }

// JobStep is the Step of a function that has been given a context for which job.Recorded is true.
type JobStep struct{ Context context.Context }

// Bind implements Step.
func (s JobStep) Bind(ctx context.Context) (_ context.Context, release func()) {
	if job.Recorded(s.Context) && !job.Recorded(ctx) {
		ctx = s.Context
	}
	return ctx, func() {}
}

// Attach makes later calls use the given node.
func (m *Module) Attach(n Node) { m.node.Store(&attached{n, backend.NewAPI(&n.Host.Node, nil)}) }

// RecipientsKey is the context key of the *backend.Recipients of a Go function's call.
type RecipientsKey struct{}

// FunctionKey is the context key of a grid.Source.Function.
type FunctionKey struct{}

// callTimeout limits one method, because modules often pass a context without a deadline.
const callTimeout = 30 * time.Second

// A call is one call of a Module's method.
type call struct {
	*attached
	api     backend.API // the node's, with the calling function
	game    Game
	startup *authoritative.Startup
	ctx     context.Context
	cancel  context.CancelFunc
	release func() // nil outside a step
	// missing, if set, replaces a NotFound error.
	missing error
	// stripes is the number of stripes of a board that the call creates, or 0 for the default.
	stripes int
}

func (m *Module) begin(ctx context.Context) *call {
	c := &call{attached: m.node.Load(), game: m.game, startup: m.startup}
	if ctx == nil {
		ctx = context.Background()
	}
	if m.step != nil {
		ctx, c.release = m.step.Bind(ctx)
	}
	if c.attached != nil {
		c.api = c.attached.api
	}
	function, _ := ctx.Value(FunctionKey{}).(string)
	c.api.Source.Function = cmp.Or(function, "go:")
	if c.ctx, c.cancel = ctx, func() {}; !job.Recorded(ctx) { // a job waits for as long as it takes
		c.ctx, c.cancel = context.WithTimeout(ctx, callTimeout)
	}
	return c
}

// failure is the value with which check panics.
type failure struct{ error }

// end must be deferred. It stores the call's failure, if any.
func (c *call) end(err *error) {
	c.cancel()
	if c.release != nil {
		c.release()
	}
	switch cause := recover().(type) {
	case nil:
	case failure:
		*err = c.translate(cause.error)
	default:
		panic(cause)
	}
}

func (c *call) recipients() *backend.Recipients {
	if r, _ := c.ctx.Value(RecipientsKey{}).(*backend.Recipients); r != nil {
		return r
	}
	return new(backend.Recipients)
}

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func expect(is bool, message string) {
	if !is {
		check(errors.New(message))
	}
}

// ok returns v unless there is an error.
func ok[T any](v T, err error) T {
	check(err)
	return v
}

// do calls an operation with backend permissions.
func do[Q grid.Request, R any](c *call, op grid.Operation[Q, R], q Q) R {
	return ok(backend.Do(c.ctx, c.api.Client, op, q))
}
