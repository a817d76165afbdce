package script

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
)

// A handler holds the state of one registered function, shared by all its calls.
type handler struct {
	usage
	function  string // see grid.Source
	language  *language
	budget    *budget.Budget // limits concurrent calls
	probation probation
}

// An invocation is a Call in progress.
type invocation struct {
	Call
	runtime  *Runtime
	handler  *handler
	place    budget.Place
	used     budget.Usage // the sum over the functions that have run in this place
	late     bool         // delay the reply, because the call exceeded its reduced limits
	timedOut bool         // the call failed after it or one of its HTTP requests ran out of time
}

func (r *Runtime) newInvocation(k nk.Key, by *grid.Caller) *invocation {
	c := &invocation{Key: k, Caller: by, Limits: r.options.Limits,
		runtime: r, handler: r.handlers[k]}
	// Only requests have a trace id, as on Nakama. A repeated job must see the same values.
	if k.Mode == nk.Before || k.Mode == nk.After {
		c.trace = r.traces.next()
	}
	return c
}

// player returns the ID of the player who made the call, or zero for the backend.
func (c *invocation) player() grid.ID {
	if c.Caller.Server {
		return grid.ID{}
	}
	return c.Caller.User
}

// enter waits until the function's concurrency limit allows another call. It then reserves a VM and
// passes it to the callback.
func (c *invocation) enter(ctx context.Context, use func(VM) error) error {
	place, err := c.handler.budget.Enter(ctx)
	if err != nil {
		return err
	}
	c.place = place
	c.Limits.Retryable = isRetryable(c.Key)
	defer func() {
		place.LeaveAfter(c.used, c.timedOut)
		if c.late {
			clock.Wait(c.runtime.services.Clock, probationPause, ctx.Done())
		}
	}()
	return c.handler.language.Enter(ctx, &c.Call, use)
}

// run calls the registered function and returns the given number of results.
func (c *invocation) run(ctx context.Context, vm VM, results int, args ...any) ([]nk.Value, error) {
	c.Args, c.Results = args, results
	if c.Key.Mode == nk.IndexFilter { // index filters skip statistics and reduced limits
		return vm.Run(ctx, &c.Call)
	}
	e, module, limits := c.runtime.Engine, vm.Module(), c.Limits
	began := e.nanos()
	var player grid.ID
	if by := c.Origin().Caller; by != nil && !by.Server {
		player = by.User
	}
	watched := c.handler.probation.covers(player, began) && !callback.IsJob(c.Key)
	if watched {
		c.Limits.Slow = true
		c.Limits.Steps = min(limits.Steps, probationSteps)
		c.Limits.Bytes = min(limits.Bytes, probationBytes)
	}
	module.BeginCall(c.handler.function, player)
	c.Usage = limit.Usage{}
	module.Job = job.StepOf(ctx)
	all, err := vm.Run(ctx, &c.Call)
	module.Job = nil
	took := time.Duration(e.nanos() - began)
	c.Limits = limits
	c.timedOut = err != nil && (module.TimedOut || took-c.Usage.Excused >= limits.Time)
	e.counts.calls.Add(1)
	e.counts.nanos.Add(uint64(took))
	c.handler.calls.Add(1)
	c.handler.nanos.Add(uint64(took))
	if err == nil {
		// A failed call has stopped before the waits that others make, so it would mislead the
		// budget about their need for CPU time.
		c.used.Add(c.Usage.Usage)
		return all, nil
	}
	e.counts.failed.Add(1)
	failure := errorOf(err)
	failure.user = c.player()
	if failure.OverBudget || errors.Is(err, limit.ErrTime) {
		e.counts.stopped.Add(1)
	}
	switch {
	case failure.OverBudget && watched:
		c.late = true
		failure.Message = "the script exceeded its limits a short while ago, and has " +
			"reduced limits for up to a minute: " + failure.Message
	case failure.OverBudget:
		c.handler.probation.begin(player, e.nanos())
	case errors.Is(err, limit.ErrBusy) && limits.Retryable && budget.Unchanged(ctx):
		failure.refusal = fault.Of(c.place.Refuse())
	default:
		failure.refusal = refusal(ctx, module.Refused, failure)
	}
	c.countFailure(failure)
	return nil, failure
}

// counts holds a node's counters of script calls. They are kept when the modules are reloaded.
type counts struct{ calls, failed, stopped, nanos atomic.Uint64 }

// Stats holds script statistics since the node started.
type Stats struct {
	Calls, Failed uint64
	Stopped       uint64 // calls that failed by exceeding a time, instruction or memory limit
	Micros        uint64 // the total duration of all calls, including waits
	Idle, Busy    int    // number of idle and busy VMs for the current modules
}

// Stats returns the node's script statistics.
func (r *Runtime) Stats() Stats {
	c := &r.counts
	s := Stats{Calls: c.calls.Load(), Failed: c.failed.Load(), Stopped: c.stopped.Load(),
		Micros: c.nanos.Load() / 1000}
	for _, l := range r.languages {
		idle, busy := l.Count()
		s.Idle, s.Busy = s.Idle+idle, s.Busy+busy
	}
	return s
}
