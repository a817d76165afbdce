// Package callback connects the grid's jobs, storage indexes, matchmaker and turn-based matches to
// the functions that scripts have registered for them, in any language.
//
// It builds each callback's arguments and validates its results. A language implements Runtime,
// which owns the VMs and enforces limits. A Set is safe for concurrent use.
package callback

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Runtime runs the registered functions of one version of the modules.
type Runtime interface {
	// Enter reserves a VM for calling the registered function that k identifies, and passes the VM
	// to f. Script values must not be used after f returns.
	//
	// The VM is nil for a function in Go. Such a function takes one argument, which is not
	// converted: a *storage.Object, []matchmaker.Entrant, *Choice, *purchase.Notification, *Due,
	// *Login, *Validation, *Delivery or the fields of an e-mail.
	Enter(ctx context.Context, k nk.Key, f func(vm nk.VM, run Run) error) error
	// EnterFor is like Enter, but the function's context describes the given caller.
	EnterFor(ctx context.Context, k nk.Key, by *grid.Caller, f func(nk.VM, Run) error) error
	// Fail logs a function's error, and returns the error to send to the client.
	Fail(function string, err error) error
}

// Run calls the script function registered under k, and returns as many values as the results
// argument asks for. The script function receives a backend context, followed by args converted to
// script values.
type Run func(k nk.Key, results int, args ...any) ([]nk.Value, error)

// Set holds the functions, schedules and indexes that one version of the modules has registered.
type Set struct {
	Runtime      Runtime
	Host         *nk.Host
	Registered   map[nk.Key]bool
	Schedules    map[string]string  // cron expressions by name
	Definitions  []index.Definition // storage indexes, without their filters
	WholeObjects bool               // ignore Definition.Only
	JobTime      time.Duration      // the time limit that Runtime applies to jobs

	purchaseProviders purchase.Providers
}

func (s *Set) backend() backend.Client { return backend.Client{Calls: s.Host.Calls, Script: true} }

// Shutdown calls the function registered with register_shutdown, if any.
func (s *Set) Shutdown(ctx context.Context) {
	k := nk.Key{Mode: nk.Shutdown}
	if !s.Registered[k] {
		return
	}
	err := s.Runtime.Enter(ctx, k, func(_ nk.VM, run Run) error {
		_, err := run(k, 0)
		return err
	})
	if err != nil {
		_ = s.Runtime.Fail(k.Mode, err) // logs the error; there is no client to send it to
	}
}
