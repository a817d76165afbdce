package sandbox

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/dlclark/regexp2/v2"
	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/heap"
	"github.com/thronggrid/throng/grid/script/limit"
)

const (
	callsMax   = 10_000 // the maximum depth of function calls
	nestingMax = 1000   // the maximum depth of JSON, and of built-ins that call each other
	traceCalls = 32     // how many calls Stopped.Stack lists
)

// The reasons for stopping a script, in addition to the errors of package limit.
var (
	ErrDepth    = errors.New("stack overflow: the script's calls or values are nested too deeply")
	errTotal    = errors.New("the scripts running on this node use too much memory in total")
	ErrInternal = errors.New("the JavaScript engine failed")
)

// Stopped is the error of a script that has reached a limit.
type Stopped struct {
	Reason error             // wraps an error of this package, of package limit or of a context
	Stack  []goja.StackFrame // the script's own calls, innermost first
}

func (e *Stopped) Error() string { return e.Reason.Error() }
func (e *Stopped) Unwrap() error { return e.Reason }

// Host holds the state that all VMs of a node share.
type Host struct {
	now       func() time.Time
	cpu       *limit.CPU
	regexps   limit.Lane // for slow regular expressions, which cannot be paused
	templates sync.Map   // goja's templates for built-in objects, copied with limit checks added
	polyfills func() (*Program, error)
}

// NewHost returns a Host. Its scripts get the current time from the given function.
func NewHost(now func() time.Time) *Host {
	return &Host{now: now, cpu: limit.NewCPU(clock.Real()), regexps: make(limit.Lane, 1),
		polyfills: sync.OnceValues(compilePolyfills)}
}

// VM is a sandboxed JavaScript runtime that runs one call at a time.
type VM struct {
	// Runtime does not limit code that is passed to it directly; use Compile and Load.
	//
	// It is not embedded, because the compiler would generate two wrappers for each of its 850
	// methods, in this type and again in every type that embeds a VM.
	Runtime *goja.Runtime

	machine pointer
	host    *Host
	lane    limit.Lane
	meter   limit.Meter
	program *Program // the last program loaded
	stopped *Stopped
	thrown  any // the panic value that unwinds a stopped call

	memory heap.Gauge
	claim  heap.Claim        // this VM's share of the node's memory budget
	kept   []goja.Value      // values held by Go code that count towards the VM's memory
	held   []goja.Value      // values that running built-ins have collected
	jobs   map[*job]struct{} // the call's pending promise callbacks

	builtin             builtinCall // the innermost running built-in
	intrinsics, guarded []pointer   // goja's built-in objects, and which of them are guarded
	intrinsicNames      reflect.Type
	regexps             map[*regexp2.Regexp]*regexp2.Regexp // this VM's copy of each pattern
	polyfills           *goja.Object                        // the functions of polyfills.js
	// name of the hook that adds checks to eval code
	evalHook string
	entered  int // counts calls of script functions
	traps    int // counts lookups in proxy handlers
}

// New returns a VM with JavaScript's standard library.
func (h *Host) New() *VM {
	r := goja.New()
	vm := &VM{Runtime: r, machine: *runtimeMachine.In(pointer(r)), host: h, lane: h.cpu.Lane}
	r.SetTimeSource(h.now)
	r.SetRandSource(rand.Float64)
	r.SetParserOptions(parser.WithDisableSourceMaps)
	r.SetAsyncContextTracker(promises{vm})
	vm.intrinsics, vm.intrinsicNames = intrinsics(r)
	vm.guarded = make([]pointer, len(vm.intrinsics))
	// Create these prototypes now, so that they get limit checks. A script can reach them without
	// calling any checked built-in.
	for _, v := range []any{"", 0, new(big.Int), r.NewArray(), r.Get("Error")} {
		r.ToValue(v).ToObject(r)
	}
	vm.guardProperties("global", r.GlobalObject())
	vm.guardIntrinsics()
	return vm
}

// Run calls f under the given limits. Anything that can run script code belongs inside f, including
// reading a property. Run returns a *Stopped if a limit was reached or Go code panicked. Otherwise
// it returns f's error, or the *goja.Exception that f threw. A nested Run keeps the outer limits.
func (vm *VM) Run(ctx context.Context, limits limit.Limits, f func() error) (err error) {
	if !vm.meter.Running() {
		vm.meter.Begin(ctx, limits, vm.host.cpu, vm.lane)
		defer func() { vm.meter.End(); vm.held, vm.jobs = nil, nil }()
		vm.stopped = nil
	}
	defer func() {
		if p := recover(); p != nil && vm.stopped == nil {
			vm.stopped = &Stopped{Reason: fmt.Errorf("%w: %v", ErrInternal, p)}
			vm.thrown = vm.stopped
		}
		if vm.stopped != nil {
			err = vm.stopped
		}
	}()
	if thrown := vm.Runtime.Try(func() { err = f() }); thrown != nil {
		err = thrown
	}
	if vm.stopped == nil {
		vm.checkMemory(callBytes + stepBytes*vm.meter.Unchecked())
	}
	return err
}

// Restart gives the call in progress, if any, a new context and fresh limits.
func (vm *VM) Restart(ctx context.Context, limits limit.Limits) {
	if vm.meter.Running() {
		vm.meter.End()
		vm.meter.Begin(ctx, limits, vm.host.cpu, vm.lane)
	}
}

// Load runs a program's top-level code. Call it inside Run.
func (vm *VM) Load(p *Program) (goja.Value, error) {
	vm.program = p
	return vm.Runtime.RunProgram(p.code)
}

// OwnLane exempts the VM from the queue in which long-running calls take turns on the CPU.
func (vm *VM) OwnLane() { vm.lane = make(limit.Lane, 1) }

// Spoiled reports whether the VM must be discarded, because one of its calls was stopped.
func (vm *VM) Spoiled() bool { return vm.thrown != nil }

// OverBudget reports whether the last call failed by using too much CPU time or memory.
func (vm *VM) OverBudget() bool {
	return vm.stopped != nil && (vm.stopped.Reason == errRegexp || vm.meter.OverBudget(vm.stopped))
}

// Usage returns how the running or last call has spent its time.
func (vm *VM) Usage() limit.Usage { return vm.meter.Usage() }

// Limits returns the limits of the call in progress.
func (vm *VM) Limits() limit.Limits { return vm.meter.Limits }

// CallContext returns the current call's context, for use in blocking operations.
func (vm *VM) CallContext() context.Context { return vm.meter.Context() }

// Wait runs a blocking function, which must not use the VM, and lets other calls run meanwhile.
func (vm *VM) Wait(f func()) { vm.meter.Wait(f) }

// Spend charges work done in Go to the call's instruction budget. It panics if the call has
// exceeded a limit, and Run recovers.
func (vm *VM) Spend(steps int) {
	if vm.meter.Count(steps) || vm.stopped != nil && vm.meter.Running() {
		vm.check()
	}
}

// check enforces all limits, and lets other calls run if this one is long.
func (vm *VM) check() {
	if vm.stopped != nil {
		panic(vm.thrown)
	}
	bytes := stepBytes*vm.meter.Unchecked() + milliBytes*vm.meter.BusyMillis()
	vm.stop(vm.meter.Check())
	vm.checkMemory(bytes)
}

// stop ends the call with a panic, unless reason is nil.
func (vm *VM) stop(reason error) {
	if reason == nil {
		return
	}
	if vm.stopped == nil {
		vm.stopped = &Stopped{Reason: reason}
		vm.thrown = vm.stopped // capturing the stack can run a getter, which must fail too
		thrown := vm.Runtime.Try(func() { panic(vm.Runtime.ToValue(reason.Error())) })
		stack := slices.DeleteFunc(slices.Clone(thrown.Stack()),
			func(f goja.StackFrame) bool { return f.Position().Line == 0 })
		vm.thrown, vm.stopped.Stack = thrown, stack[:min(len(stack), traceCalls)]
	}
	panic(vm.thrown)
}
