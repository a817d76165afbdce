package golang

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	goruntime "runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
)

// A function is a registered function behind its adapter, which converts the call's arguments and
// the result.
type function struct {
	run    func(c *call) (result any, err error)
	symbol string // the name of the game's function in stack traces
}

// A call is a call of a function.
type call struct {
	*Module
	*script.Call
	ctx   context.Context
	log   runtime.Logger
	nk    *gonk.Module // the Module's, or one for the call's step
	state nk.Module
	value any // the result
	out   [1]nk.Value
}

var idleCalls = sync.Pool{New: func() any { return new(call) }}

func (i interpreter) Enter(_ context.Context, _ *script.Call, use func(script.VM) error) error {
	c := idleCalls.Get().(*call)
	c.Module = i.Module
	err := use(vm{c})
	*c = call{}
	idleCalls.Put(c)
	return err
}

// vm implements script.VM.
type vm struct{ c *call }

func (v vm) Module() *nk.Module { return &v.c.state }

func (v vm) Tree(nk.Value) (any, error) { return v.c.value, nil }

// Run cancels the function's context at the time limit, but not when the function returns, because
// its goroutines may go on using the context. It also cancels the context of an interrupted job,
// and of a function whose client has gone.
func (v vm) Run(ctx context.Context, sc *script.Call) ([]nk.Value, error) {
	c, m, k := v.c, v.c.Module, sc.Key
	f := m.registered.functions[k]
	lent, timeout := &lentContext{Context: context.WithoutCancel(ctx)}, sc.Limits.Time
	defer lent.returned.Store(true)
	own, cancel := context.WithCancelCause(lent)
	budget.CancelIfAbandoned(ctx, func() { cancel(budget.ErrAbandoned) })
	if callback.IsJob(k) {
		defer context.AfterFunc(ctx, func() { cancel(context.Cause(ctx)) })()
	} else if k.Mode == nk.Shutdown {
		timeout = max(timeout, m.config().MatchGrace)
	}
	defer time.AfterFunc(timeout, func() {
		cancel(limit.ErrTime)
		m.logOverdue(k, f.symbol)
	}).Stop()
	m.running.Add(1)
	defer m.running.Add(-1)

	c.Call, c.ctx, c.log = sc, m.newContext(own, sc.Origin()), m.env.Load().log.of(k)
	c.nk = m.nk
	if job.Recorded(ctx) {
		c.nk = m.nk.InStep(gonk.JobStep{Context: c.ctx})
	}
	err := guard(func() (err error) {
		c.value, err = f.run(c)
		return err
	})
	if err != nil {
		return nil, c.failure(err)
	}
	switch x := c.value.(type) {
	case string:
		c.out[0] = nk.Value{Kind: nk.KindString, Native: text(x)}
	case bool:
		c.out[0] = nk.Value{Kind: nk.KindBool, Truthy: x}
	}
	return c.out[:sc.Results], nil
}

type text string

func (t text) String() string { return string(t) }

// failure converts a function's error. As on Nakama, only a *runtime.Error sets the code. The call
// is never reported as safe to retry, because Go code has effects that the server does not see.
func (c *call) failure(err error) *script.Error {
	if e, is := err.(*script.Error); is {
		return e
	}
	e := &script.Error{Message: err.Error()}
	if coded, is := errors.AsType[*runtime.Error](err); is && coded != nil {
		e.Message = coded.Message
		e.SetCode(float64(coded.Code))
		e.OwnCode = 0
	}
	if context.Cause(c.ctx) == limit.ErrTime {
		if e.Stopped = limit.ErrTime; errors.Is(err, context.Canceled) {
			e.Message = limit.ErrTime.Error()
		}
	}
	return e
}

// errPanic is what clients learn of a panic, whose value may hold anything.
const errPanic = "the server's Go code panicked: see the server log"

// guard calls f, and turns a panic into a *script.Error with the stack.
func guard(f func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = panicError(cause)
		}
	}()
	if err = f(); err != nil {
		_ = err.Error() // it panics for a nil pointer in the interface
	}
	return err
}

func panicError(cause any) *script.Error {
	e := &script.Error{Message: errPanic, Trace: []string{fmt.Sprint("panic: ", cause)}}
	var callers [64]uintptr
	frames := goruntime.CallersFrames(callers[:goruntime.Callers(3, callers[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if strings.HasSuffix(f.Function, "/golang.guard") {
			break
		} else if !strings.HasPrefix(f.Function, "runtime.") &&
			!strings.Contains(f.Function, "/throng/golang.") {
			e.Trace = append(e.Trace, fmt.Sprintf("%s:%d in %s", f.File, f.Line, f.Function))
		}
	}
	return e
}

// dumpInterval is the least time between two dumps of all stacks, which pause the process.
const dumpInterval = 10 * time.Second

// logOverdue logs where the calls of a function are, because one has exceeded its time limit.
func (m *Module) logOverdue(k nk.Key, symbol string) {
	now, next := time.Now(), m.nextDump.Load()
	if now.Unix() < next || !m.nextDump.CompareAndSwap(next, now.Add(dumpInterval).Unix()) {
		return
	}
	var all strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&all, 1) // writing to memory does not fail
	stacks := slices.DeleteFunc(strings.Split(all.String(), "\n\n"),
		func(stack string) bool { return !strings.Contains(stack, "\t"+symbol+"+") })
	m.env.Load().Host.Log.Error("a Go function has exceeded its time limit and is still running; "+
		"its context is cancelled", "function", k.Mode+" "+k.Name,
		"stack", strings.Join(stacks[:min(len(stacks), 4)], "\n"))
}

// symbolOf returns a function's name as stack traces show it.
func symbolOf(fn any) string {
	return strings.TrimSuffix(goruntime.FuncForPC(reflect.ValueOf(fn).Pointer()).Name(), "-fm")
}
