// Package nk implements Nakama's server runtime API, the "nakama" module, for all script languages.
// Its functions call grid operations with backend permissions.
//
// functions.go has one row for each function. Arguments and error messages follow Nakama, and
// docs/reference/lua.md lists the differences. A language binding implements VM, Frame and Table.
// A function appears in JavaScript under its camelCase name; javascript.go lists the exceptions.
//
// Functions follow three rules:
//
//  1. They block only inside VM.Wait, and use no script value there.
//  2. They call VM.Spend for work that grows with the input.
//  3. Go's map order never reaches a script or a request, because a job that is replayed must
//     make the same calls.
//
// # Descriptions
//
// `make generate` writes the references and the TypeScript declarations from the functions' doc
// comments. A line that starts with "nk." names a function. Unless only Lua has it, the name is
// followed by its TypeScript signature, a hyphen and a summary. Optional parameters also accept
// null. A line that starts with "Differs:", "Differs in Lua:" or "Differs in JavaScript:" tells how
// all functions in its paragraph differ from Nakama's. Any line may wrap.
package nk

import (
	"context"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/cache"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/grid/script/web"
)

// Host holds the server's services that all script VMs share.
type Host struct {
	Calls    grid.Calls
	Logins   Logins
	Gateways grid.Gateways // delivers stream messages; if nil, they are dropped
	Log      *slog.Logger
	Now      func() time.Time // the time that scripts see; script tests can override it
	Clock    clock.Clock      // the real clock, which script tests do not override
	Level    func() uint64    // returns the cluster's active feature level
	Social   signin.Providers // may be nil
	Cache    *cache.Cache
	Series   *series.Set
	Web      *web.Client
	SQL      gamesql.Database  // may be nil
	Config   func() Config     // may be nil
	Bcrypt   *budget.Budget    // limits concurrent bcrypt hashes
	Files    map[string][]byte // the files that file_read can return, by path
	// Stores verifies receipts. If it is nil, no app store is configured.
	Stores purchase.Stores
	// CheckMatch, if set, returns an error if modules that are still loading cannot create a match
	// with the named handler.
	CheckMatch func(name string) error
	// Senders is a semaphore for notification_send_all calls that continue in the background.
	Senders chan struct{}
}

// limits returns the node's configured limits, or nil if it has none.
func (h *Host) limits() *grid.Limits {
	if c, is := h.Calls.(*call.Client); is {
		return c.StateLimits()
	}
	return nil
}

// Module is the state of the "nakama" module in one VM.
type Module struct {
	*Host
	VM
	// JavaScript selects the arguments and results of Nakama's JavaScript runtime, where they
	// differ from Lua's.
	JavaScript bool
	// Context returns the context argument of the call in progress, as a script value.
	Context func() any
	// Register records a script function, and reports whether it replaced another one.
	Register func(k Key, fn Value) (replaced bool)
	// RunOnce implements run_once. If it is nil, as in a match's VM, run_once does nothing.
	RunOnce func(fn Value)
	// Warns enables log warnings about likely mistakes in scripts. Each warning starts with the
	// words "a module".
	Warns bool
	// Loaded is set once all modules have run. Registering a function then raises an error.
	Loaded bool
	// Schedules holds the cron expressions passed to register_cron, by name.
	Schedules map[string]string
	// Indexes holds the definitions passed to register_storage_index.
	Indexes []index.Definition

	// Refused is the last retryable error that a function raised in the script. TimedOut is set
	// when an HTTP request times out. BeginCall resets both.
	Refused  *fault.Error
	TimedOut bool
	player   grid.ID // the user on whose behalf the call in progress runs, or zero
	// listed holds the recipient of each notification that the call has listed. It is zero for one
	// that was listed for several users.
	listed map[grid.ID]grid.ID

	// backend and accounts are clients whose calls go through VM.Wait, so that other scripts can
	// run during a call.
	backend  backend.Client
	accounts account.Client
	match    *runningMatch // nil unless the VM runs an authoritative match
}

// New returns the module for a VM.
func New(vm VM, h *Host) *Module {
	calls := grid.Calls(waitingCalls{h.Calls, vm})
	return &Module{Host: h, VM: vm, backend: backend.Client{Calls: calls, Script: true},
		accounts: account.Client{Calls: calls}}
}

// BeginCall resets the state that the module keeps for one call. The player may be zero.
func (m *Module) BeginCall(player grid.ID) {
	m.Refused, m.TimedOut, m.player, m.listed = nil, false, player, nil
}

// replayable returns a source of randomness that repeats its values when a job is replayed.
func (m *Module) replayable() grid.Calls {
	return job.WithStableRandom(m.CallContext(), m.backend.Calls)
}

// waitingCalls wraps a grid.Calls so that other scripts can run while this script waits for a
// reply.
type waitingCalls struct {
	calls grid.Calls
	vm    VM
}

func (w waitingCalls) Call(
	ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Call(ctx, c, kind, q) })
	return reply, err
}

func (w waitingCalls) Query(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Query(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Command(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Command(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Repeat(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Repeat(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Compute(ctx context.Context, run func()) (ran bool) {
	w.vm.Wait(func() { ran = w.calls.Compute(ctx, run) })
	return ran
}

func (w waitingCalls) Random(b []byte) { w.calls.Random(b) }
