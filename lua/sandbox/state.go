package sandbox

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/dice"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/lua/internal/compile"
)

const (
	// StringBytesMax is the longest string that a library function may create, if the call has
	// enough memory.
	StringBytesMax = limit.StringLengthMax
	callsMax       = 200     // the maximum call depth
	registersMax   = 1 << 16 // the stack size for locals, arguments and temporaries
	registersFirst = 1 << 10
)

// arrayMax limits the array part of a table. gopher-lua grows the array up to the assigned index,
// so without a low limit one assignment to a high index could allocate a huge array.
const arrayMax = 1 << 20

// Host holds the clock and the CPU scheduling state that all Lua states in a process share.
type Host struct {
	cpu *limit.CPU
	now func() time.Time
}

// patchVM changes gopher-lua's package-level variables before the first script runs.
func patchVM() {
	if lua.MaxArrayIndex == arrayMax {
		return // the VM is already patched
	}
	replaceOperators()
	installBarrier()
	lua.MaxArrayIndex = arrayMax
}

// NewHost returns a Host. Its scripts get the current time from the given function.
func NewHost(now func() time.Time) *Host {
	patchVM()
	return &Host{cpu: limit.NewCPU(clock.Real()), now: now}
}

// State is a sandboxed Lua state that runs one call at a time.
type State struct {
	*lua.LState
	host    *Host
	lane    limit.Lane
	budget  budget
	base    int  // reachable bytes when SetBaseline was called
	spoiled bool // a call was aborted, or left too much memory behind
	kept    kept

	callClosing *lua.LFunction
	programs    []*compile.Program // the programs that were loaded before Share was called

	shared *Shared // nil if this state shares no objects with other states
	access

	turn limit.Turn

	waitsMu sync.Mutex
	waits   int // calls of Wait in progress

	Now  func() time.Time // the clock of os.time; the Host's by default
	Dice dice.Source      // for math.random

	// Binding holds per-state data for the package that implements the script API; see Of.
	Binding any
}

// New returns a state with the safe parts of the Lua 5.1 library: string, table, math, coroutine
// and the time functions of os. Scripts cannot read files or compile code. The optional callback
// receives the output of Lua's print.
func (h *Host) New(print func(text string)) *State {
	s := h.newState()
	s.openLibraries(print)
	return s
}

func (h *Host) newState() *State {
	s := &State{host: h, Now: h.now, lane: h.cpu.Lane, LState: lua.NewState(lua.Options{
		CallStackSize: callsMax, MinimizeStackMemory: true, SkipOpenLibs: true,
		RegistrySize: registersFirst, RegistryMaxSize: registersMax,
		RegistryGrowStep: registersMax / 8})}
	s.budget = budget{state: s}
	s.budget.timer.Begin(context.Background(), Limits{}, h.cpu)
	s.SetContext(&s.budget)
	s.callClosing = s.NewFunction(callClosing)
	return s
}

// Load returns a Lua function that runs the program's top-level code.
func (s *State) Load(p *compile.Program) *lua.LFunction {
	if s.shared == nil {
		s.programs = append(s.programs, p)
	}
	return s.NewFunctionFromProto(p.Proto())
}

// SetBaseline measures the Lua state's current memory. Memory limits then apply only to growth
// beyond that amount.
func (s *State) SetBaseline() { s.base = s.weight(math.MaxInt, nil) }

// Spoiled reports whether the Lua state must be discarded, because a call was aborted or left too
// much memory behind.
func (s *State) Spoiled() bool { return s.spoiled }

// Limits returns the limits of the call in progress.
func (s *State) Limits() Limits { return s.budget.limits }

// CallContext returns the current call's context, for use in blocking operations.
func (s *State) CallContext() context.Context { return s.budget.timer.Context() }

// Usage returns how the running or last call has spent its time.
func (s *State) Usage() limit.Usage { return s.budget.timer.Usage() }

// Spend charges work done in Go to the call's instruction budget, and raises a Lua error if a limit
// is exceeded. In a long call, Spend may also let other calls run, and they can change shared
// tables.
func (s *State) Spend(steps int) { s.budget.spend(steps) }

// Run calls a function and returns the given number of results. The error is a *Stopped if a limit
// was reached, and otherwise a *lua.ApiError.
func (s *State) Run(
	ctx context.Context, limits Limits, fn lua.LValue, results int, args ...lua.LValue,
) ([]lua.LValue, error) {
	s.host.cpu.Begin()
	defer s.host.cpu.End()
	defer s.turn.Leave()
	b := &s.budget
	*b = budget{state: s, limits: limits, millis: s.host.cpu.Millis(), before: s.base}
	b.timer.Begin(ctx, limits, s.host.cpu)
	b.steps = min(limits.Steps, limit.SliceSteps)
	b.spare = limits.Steps - b.steps
	top := s.GetTop()
	s.Push(s.callClosing) // close upvalues even on stack overflow, or the next call would see them
	s.Push(fn)
	err := s.PCall(1+push(s.LState, args), results, nil)
	b.timer.End()
	if b.err != nil {
		s.spoiled = true
		return nil, &Stopped{b.err, trace(err)}
	}
	s.weighKept(limits.Bytes, b.timer.Used())
	if err != nil {
		s.SetTop(top)
		return nil, err
	}
	all := make([]lua.LValue, results)
	for i := range all {
		all[i] = s.Get(top + 1 + i)
	}
	s.SetTop(top)
	return all, nil
}

// OverBudget reports whether the last call failed by using too much CPU time or memory. A timeout
// after mostly waiting does not count.
func (s *State) OverBudget() bool {
	b := &s.budget
	if b.greedy || b.err == ErrSteps || b.err == ErrMemory {
		return true
	}
	return b.err == ErrTime && b.work > limit.QuickSteps && b.timer.MostlyComputed()
}

// Stopped is the error of a script that has reached a limit.
type Stopped struct {
	Reason error  // an error of package limit, or a context's error
	Trace  string // the Lua stack trace
}

func (e *Stopped) Error() string { return e.Reason.Error() }
func (e *Stopped) Unwrap() error { return e.Reason }

func trace(err error) string {
	if of, ok := errors.AsType[*lua.ApiError](err); ok {
		return of.StackTrace
	}
	return ""
}

// Of returns the sandbox State that is running the Lua thread l.
func Of(l *lua.LState) *State { return l.Context().(*budget).state }
