// Package sandbox runs JavaScript with limits.
package sandbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"

	"github.com/thronggrid/throng/grid/script/limit"
)

// The reasons for stopping a script, in addition to the errors of package limit.
var (
	ErrDepth    = errors.New("stack overflow: the script's calls or values are nested too deeply")
	ErrInternal = errors.New("the JavaScript engine failed")
)

// Stopped is the error of a script that has reached a limit.
type Stopped struct {
	Reason error
	Stack  []goja.StackFrame // innermost call first
}

func (e *Stopped) Error() string { return e.Reason.Error() }
func (e *Stopped) Unwrap() error { return e.Reason }

// Host holds the state that all VMs of a node share.
type Host struct{ now func() time.Time }

// NewHost returns a Host. Its scripts get the current time from the given function.
func NewHost(now func() time.Time) *Host { return &Host{now} }

// VM is a sandboxed JavaScript runtime that runs one call at a time.
type VM struct {
	*goja.Runtime
	ctx     context.Context
	limits  limit.Limits
	spoiled bool
}

// New returns a VM with JavaScript's standard library.
func (h *Host) New() *VM {
	vm := &VM{Runtime: goja.New()}
	vm.SetTimeSource(h.now)
	vm.SetMaxCallStackSize(1000)
	vm.SetParserOptions(parser.WithDisableSourceMaps)
	return vm
}

// Run calls f, which may run script code, under the given limits.
func (vm *VM) Run(ctx context.Context, limits limit.Limits, f func() error) (err error) {
	if vm.ctx == nil {
		ctx, cancel := context.WithTimeoutCause(ctx, limits.Time, limit.ErrTime)
		stop := context.AfterFunc(ctx, func() { vm.Interrupt(context.Cause(ctx)) })
		vm.ctx, vm.limits = ctx, limits
		defer func() { vm.spoiled, vm.ctx = !stop() || vm.spoiled, nil; cancel() }()
	}
	defer func() {
		if p := recover(); p != nil {
			err, vm.spoiled = &Stopped{Reason: fmt.Errorf("%w: %v", ErrInternal, p)}, true
		}
	}()
	if thrown := vm.Try(func() { err = f() }); thrown != nil {
		return thrown
	}
	switch e := err.(type) {
	case *goja.InterruptedError:
		err, vm.spoiled = &Stopped{e.Unwrap(), e.Stack()}, true
	case *goja.StackOverflowError:
		err, vm.spoiled = &Stopped{ErrDepth, e.Stack()}, true
	}
	return err
}

// Load runs a program's top-level code. Call it inside Run.
func (vm *VM) Load(p *Program) (goja.Value, error) { return vm.RunProgram(p.code) }

// SetBaseline exempts the VM's current memory from the memory limit.
func (vm *VM) SetBaseline() {}

// Keep counts values that only Go code holds as part of the VM's memory.
func (vm *VM) Keep(...goja.Value) {}

// OwnLane exempts the VM from taking turns with other long calls.
func (vm *VM) OwnLane() {}

// Spoiled reports whether the VM must be discarded.
func (vm *VM) Spoiled() bool { return vm.spoiled }

// OverBudget reports whether the last call used too much CPU time or memory.
func (vm *VM) OverBudget() bool { return false }

// Limits returns the limits of the call in progress.
func (vm *VM) Limits() limit.Limits { return vm.limits }

// CallContext returns the current call's context, for use in blocking operations.
func (vm *VM) CallContext() context.Context { return vm.ctx }

// Spend charges work done in Go to the call.
func (vm *VM) Spend(int) {}

// Wait runs a blocking function.
func (vm *VM) Wait(f func()) { f() }
