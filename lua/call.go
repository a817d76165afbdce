package lua

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"sync/atomic"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/lua/sandbox"
)

// A function that has overreached is likely to again, and the collector's work for it would be felt
// by all. So it is on probation for a while: calls that do as little as most are served as ever,
// and others are stopped early, and answered late, lest their caller ask again at once.
const (
	probation      = time.Minute
	probationSteps = 100_000
	probationBytes = 1 << 20
	probationPause = time.Second
)

// handler is a function that the modules have registered, whichever state runs it.
type handler struct {
	key
	members sandbox.Members // of its context, that it can get at
	busy    tokens          // half of the pool, so that one that waits leaves states to others
	until   atomic.Int64    // when its probation ends, ns since 1970
}

// invocation is one call of a handler, in a state.
type invocation struct {
	*state
	runtime *Runtime
	handler *handler
	limits  sandbox.Limits
	late    bool // it is to be answered after probationPause
}

// call has a state run the function of a key: f makes its arguments, has it run, and reads what it
// has returned.
func (r *Runtime) call(ctx context.Context, k key, f func(*invocation) error) error {
	return r.callIn(ctx, &r.pool, k, f)
}

// callIn is call for a state of some pool.
func (r *Runtime) callIn(ctx context.Context, p *pool, k key, f func(*invocation) error) error {
	c := invocation{runtime: r, handler: r.handlers[k], limits: r.options.Limits}
	err := c.inState(ctx, p, f)
	if c.late {
		select {
		case <-time.After(probationPause):
		case <-ctx.Done():
		}
	}
	return err
}

func (c *invocation) inState(ctx context.Context, p *pool, f func(*invocation) error) (err error) {
	if err := c.handler.busy.take(ctx); err != nil {
		return err
	}
	defer c.handler.busy.give()
	if c.state, err = p.take(ctx); err != nil {
		return err
	}
	defer p.put(c.state)
	return f(c)
}

// run runs the function, whose first argument is its context, and returns so many results.
func (c *invocation) run(
	ctx context.Context, results int, args ...glua.LValue,
) ([]glua.LValue, error) {
	limits, began := c.limits, time.Now()
	watched := began.UnixNano() < c.handler.until.Load() && !c.handler.isJob()
	if watched {
		limits.Slow = true
		limits.Steps = min(limits.Steps, probationSteps)
		limits.Bytes = min(limits.Bytes, probationBytes)
	}
	all, err := c.Run(ctx, limits, c.functions[c.handler.key], results, args...)
	c.origin = origin{}
	counts := c.runtime.counts
	counts.calls.Add(1)
	counts.nanos.Add(uint64(time.Since(began)))
	if err == nil {
		return all, nil
	}
	counts.failed.Add(1)
	overreached := c.Overreached()
	if overreached || errors.Is(err, sandbox.ErrTime) {
		counts.stopped.Add(1)
	}
	switch {
	case overreached && watched:
		c.late = true
		return nil, fmt.Errorf("the script went beyond its limits a short while ago, and may do "+
			"little for up to a minute: %s", reason(err))
	case overreached:
		c.handler.until.Store(time.Now().Add(probation).UnixNano())
	}
	return nil, err
}

// fail makes the error that clients get of that of a script: its text, without the place in the
// module, which the log has.
func (r *Runtime) fail(name string, err error) error {
	var raised *glua.ApiError
	if errors.As(err, &raised) {
		if t, is := raised.Object.(*glua.LTable); is { // error({message, code})
			code, is := t.RawGetInt(2).(glua.LNumber)
			if !is || code <= 0 || code > glua.LNumber(fault.Unauthenticated) {
				code = glua.LNumber(fault.Internal)
			}
			if t.RawGetInt(1) == glua.LNil {
				r.options.Log.Warn("a script has raised a table without a text: want "+
					"error({text, code})", "function", name)
			}
			return thrown(fault.Code(code), glua.LVAsString(t.RawGetInt(1)))
		}
	}
	r.options.Log.Warn("a script failed", "function", name, "error", err, "at", stoppedAt(err))
	return thrown(fault.Internal, reason(err))
}

// stoppedAt returns where a script was when it was stopped; "": it was not.
func stoppedAt(err error) string {
	var stopped *sandbox.Stopped
	if !errors.As(err, &stopped) {
		return ""
	}
	return line.FindString(stopped.Trace)
}

// reason returns the text of an error, without where in a module it was raised.
func reason(err error) string {
	var raised *glua.ApiError
	if errors.As(err, &raised) {
		return place.ReplaceAllString(raised.Object.String(), "")
	}
	return err.Error()
}

var (
	line  = regexp.MustCompile(`[^:\s]+\.lua:\d+`)
	place = regexp.MustCompile(`^[^: ]+\.lua:\d+: `)
)

func thrown(code fault.Code, text string) error {
	return &fault.Error{Code: code, Message: text, Thrown: true}
}

// counts are those of all versions of the modules on a node.
type counts struct{ calls, failed, stopped, nanos atomic.Uint64 }

// Stats are those of scripts since the node has started.
type Stats struct {
	Calls, Failed uint64
	Stopped       uint64 // of those that failed: at a limit
	Micros        uint64 // that all calls took, also while they waited
	Idle, Busy    int    // states of this version of the modules
}

// Stats returns the counts so far.
func (r *Runtime) Stats() Stats {
	c := r.counts
	s := Stats{Calls: c.calls.Load(), Failed: c.failed.Load(), Stopped: c.stopped.Load(),
		Micros: c.nanos.Load() / 1000}
	for _, p := range []*pool{&r.pool, &r.rules} {
		idle, busy := p.count()
		s.Idle, s.Busy = s.Idle+idle, s.Busy+busy
	}
	return s
}
