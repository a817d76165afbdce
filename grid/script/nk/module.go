// Package nk implements Nakama's server runtime API, the "nakama" module, for all script languages.
// Its functions call grid operations with backend permissions.
//
// functions.go has one row for each function, with its Writes. Arguments and error messages follow
// Nakama, and docs/reference/functions.md lists the differences. A language binding implements VM,
// Frame and Table. A function appears in JavaScript under its camelCase name; javascript.go lists
// the exceptions.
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
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/budget"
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
	backend.Node
	Logins Logins
	Cache  *cache.Cache
	Series *series.Set
	Web    *web.Client
	// JobRoom tells whether the job queue takes more work. It may be nil.
	JobRoom *job.Room
	// Version is the number of these modules. It may be nil, or 0 until they are published.
	Version *atomic.Uint64
	// Checksum identifies the files of these modules. It is empty if they are not deployed.
	Checksum string
	SQL      gamesql.Database  // may be nil
	Config   func() Config     // may be nil
	Bcrypt   *budget.Budget    // limits concurrent bcrypt hashes
	Files    map[string][]byte // the files that file_read can return, by path

	// CheckMatch, if set, returns an error if modules that are still loading cannot create a match
	// with the named handler.
	CheckMatch func(name string) error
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
	// PurchaseProviders holds the providers passed to register_purchase_provider.
	PurchaseProviders purchase.Providers

	// Refused is the last retryable error that a function raised in the script. TimedOut is set
	// when an HTTP request times out. BeginCall resets both.
	Refused  *fault.Error
	TimedOut bool
	// Job is set while the VM runs a step that is not a match's callback.
	Job *job.Step

	recipients backend.Recipients
	api        backend.API
	startup    authoritative.Startup
	match      *runningMatch // nil unless the VM runs an authoritative match
}

// New returns the module for a VM.
func New(vm VM, h *Host) *Module {
	m := &Module{Host: h, VM: vm, api: backend.NewAPI(&h.Node, vm)}
	m.setSource(grid.StartupFunction)
	return m
}

// Now returns the time that scripts see. A step sees the same times in each run.
func (m *Module) Now() time.Time { return m.TimeOn(m.Host.Now) }

// TimeOn is like Now, for another clock.
func (m *Module) TimeOn(clock func() time.Time) time.Time {
	if m.Job != nil {
		return m.Job.Now
	}
	if around := m.Surroundings(); around != nil {
		return around.Now(clock)
	}
	return clock()
}

// setSource names the function whose writes follow.
func (m *Module) setSource(function string) {
	if m.api.Source.Function = function; m.Host != nil && m.Version != nil {
		m.api.Source.Version = m.Version.Load()
	}
}

// BeginCall resets the state that the module keeps for one call. The player may be zero.
func (m *Module) BeginCall(function string, player grid.ID) {
	m.setSource(function)
	m.Refused, m.TimedOut, m.recipients = nil, false, backend.Recipients{Player: player}
}
