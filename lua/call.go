package lua

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/sandbox"
)

// A function that exceeded its CPU or memory limit is likely to do so again, and the resulting
// garbage collection slows the whole node. The function is therefore put on probation: for a minute
// it runs with much lower limits. A call that exceeds those limits has its reply delayed, to slow
// down retries.
const (
	probation      = time.Minute
	probationSteps = 100_000
	probationBytes = 1 << 20
	probationPause = time.Second
)

// A handler holds the state of one registered Lua function, shared by all its calls.
type handler struct {
	key     nk.Key
	members compile.Members // the context fields that the function can read
	profile *sandbox.Profile
	budget  *budget.Budget // limits concurrent calls
	until   atomic.Int64   // the function has reduced limits until this time, in Unix ns
}

// An invocation is one call of a registered function, with the Lua state that runs it.
type invocation struct {
	*state
	runtime  *Runtime
	handler  *handler
	limits   sandbox.Limits
	late     bool // delay the reply, because the call exceeded its reduced limits
	timedOut bool // the call failed after it or one of its HTTP requests ran out of time
}

// call reserves a Lua state for the registered function k and passes it to the callback. The
// callback builds the arguments, runs the function and reads its results.
func (r *Runtime) call(ctx context.Context, k nk.Key, f func(*invocation) error) error {
	c := invocation{runtime: r, handler: r.handlers[k], limits: r.options.Limits}
	err := c.inState(ctx, f)
	if c.late {
		select {
		case <-time.After(probationPause):
		case <-ctx.Done():
		}
	}
	return err
}

func (c *invocation) inState(ctx context.Context, f func(*invocation) error) error {
	h := c.handler
	place, err := h.budget.Enter(ctx)
	if err != nil {
		return err
	}
	defer func() { place.Leave(c.timedOut) }()
	in, err := c.runtime.current()
	if err != nil {
		return err
	}
	c.state = in.take()
	defer in.put(c.state)
	c.Enter(h.profile)
	defer c.Leave()
	return f(c)
}

// run calls the registered Lua function and returns the given number of results. The first of args
// must be the script's context table.
func (c *invocation) run(
	ctx context.Context, results int, args ...glua.LValue,
) ([]glua.LValue, error) {
	limits, began := c.limits, time.Now()
	watched := began.UnixNano() < c.handler.until.Load() && !callback.IsJob(c.handler.key)
	if watched {
		limits.Slow = true
		limits.Steps = min(limits.Steps, probationSteps)
		limits.Bytes = min(limits.Bytes, probationBytes)
	}
	c.module.Refused, c.module.TimedOut = nil, false
	all, err := c.Run(ctx, limits, c.functions[c.handler.key], results, args...)
	took := time.Since(began)
	c.timedOut = err != nil && (c.module.TimedOut || took >= limits.Time)
	caller := c.origin.caller
	c.origin = origin{}
	counts := c.runtime.counts
	counts.calls.Add(1)
	counts.nanos.Add(uint64(took))
	if err == nil {
		return all, nil
	}
	counts.failed.Add(1)
	overreached := c.OverBudget()
	if overreached || errors.Is(err, sandbox.ErrTime) {
		counts.stopped.Add(1)
	}
	failure := newScriptError(err, caller)
	switch {
	case overreached && watched:
		c.late = true
		failure.message = "the script exceeded its limits a short while ago, and has " +
			"reduced limits for up to a minute: " + failure.message
	case overreached:
		c.handler.until.Store(time.Now().Add(probation).UnixNano())
	default:
		failure.refusal = c.refusal(ctx, failure)
	}
	return nil, failure
}

// counts holds a node's counters of Lua calls. They are kept when the modules are reloaded.
type counts struct{ calls, failed, stopped, nanos atomic.Uint64 }

// Stats holds script statistics since the node started.
type Stats struct {
	Calls, Failed uint64
	Stopped       uint64 // calls that failed by exceeding a time, instruction or memory limit
	Micros        uint64 // the total duration of all calls, including waits
	Idle, Busy    int    // number of idle and busy Lua states for the current modules
}

// Stats returns the node's script statistics.
func (r *Runtime) Stats() Stats {
	c := r.counts
	s := Stats{Calls: c.calls.Load(), Failed: c.failed.Load(), Stopped: c.stopped.Load(),
		Micros: c.nanos.Load() / 1000}
	s.Idle, s.Busy = r.instance.Load().count()
	return s
}
