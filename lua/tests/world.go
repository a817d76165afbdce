package tests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/lua"
)

// Begin returns the simulated time at which each test case starts, which is noon on a Wednesday.
func Begin() time.Time { return time.Date(2030, time.January, 2, 12, 0, 0, 0, time.UTC) }

// world holds the in-memory grid and the simulated clock of one test case.
type world struct {
	micros  atomic.Int64
	shards  *slottest.Shards
	calls   *call.Client
	indexes *index.Indexes
	matches *authoritative.Host
	runtime *script.Runtime
	version uint64 // the modules' version
	script  lua.Script
	failure atomic.Pointer[script.Failure] // the latest error raised in a module
	cases   []testCase
}

type testCase struct {
	name string
	run  *glua.LFunction
}

// Micros implements clock.Clock.
func (w *world) Micros() int64 { return w.micros.Load() }

// AfterFunc implements clock.Clock. It uses real time, because a test that is blocked on a timer
// cannot advance the simulated clock.
func (*world) AfterFunc(d time.Duration, f func()) clock.Timer { return time.AfterFunc(d, f) }

func (w *world) now() time.Time { return time.UnixMicro(w.Micros()) }

// newWorld creates a grid and starts the modules on it.
func newWorld(o *Options, modules *script.Modules) (*world, error) {
	w := &world{shards: slottest.New()}
	w.shards.CheckAccounts = true
	w.set(Begin().UnixMicro())
	scripts := o.Scripts
	scripts.Now, scripts.Failed = w.now, w.failure.Store
	w.runtime = script.NewEngine(scripts).New(modules)
	w.matches = authoritative.NewHost(authoritative.Options{Cluster: authoritative.Alone{},
		Clock: w, Log: o.Scripts.Log, Open: w.runtime.OpenMatch})
	w.calls = w.shards.Client(func(s *grid.Services) {
		w.indexes = index.New(index.Options{Records: s.Records, Clock: w, Log: o.Scripts.Log})
		s.Clock, s.Indexes, s.Matches, s.Functions = w, w.indexes.Serve, w.matches, w.runtime
	})
	w.matches.Connect(w.calls)
	logins, err := o.Logins(w.calls)
	if err == nil {
		err = w.runtime.Start(script.Node{Calls: scriptCalls{w.calls, w}, Logins: logins})
	}
	if err == nil {
		_, err = w.runtime.Hooks()
	}
	if err == nil {
		err = w.runtime.SetIndexes(w.indexes)
	}
	if err == nil {
		w.version, err = module.Client{Calls: w.calls}.Publish(context.Background(), 0, nil,
			w.runtime.Plan())
	}
	if err != nil {
		w.close()
		return nil, err
	}
	w.script = lua.NewScript(w.runtime)
	w.script.Provide(lua.TestModule, w.functions())
	return w, nil
}

// explain describes why a test case failed. If the cause is an error in an RPC or a job, explain
// adds the error's position in the module. The test itself received only the message, because RPCs
// and jobs run in separate Lua states.
func (w *world) explain(err error) (text string, trace []string) {
	f := script.Explain(err)
	cause := w.failure.Load()
	if cause != nil && strings.HasSuffix(": "+f.Message, ": "+cause.Message) {
		return cause.Text, slices.Concat(cause.Trace, f.Trace)
	}
	return f.Text, f.Trace
}

func (w *world) close() {
	w.matches.Close(context.Background())
	w.indexes.Close()
}

func (w *world) set(micros int64) {
	w.micros.Store(micros)
	w.shards.Tick(micros)
}

// advance moves the simulated clock forward. Whenever a timer or job becomes due along the way,
// advance stops the clock there and runs the timer or job.
func (w *world) advance(ctx context.Context, by time.Duration) error {
	for end := w.Micros() + by.Microseconds(); ; {
		if err := w.runJobs(ctx); err != nil || w.Micros() >= end {
			return err
		}
		w.set(min(end, max(w.shards.Due(), w.Micros()+1)))
	}
}

func (w *world) runJobs(ctx context.Context) error {
	for {
		runner := job.Runner{Calls: scriptCalls{w.calls, w}, Clock: w}
		j, err := runner.RunNext(ctx, w.version, w.runtime.RunJob)
		switch {
		case j == nil:
			return err
		case err != nil:
			f := script.Explain(err)
			f.Text += fmt.Sprintf(" (in the job %s of %s)", j.Handler, j.Subject)
			w.failure.Store(f)
			return fmt.Errorf("the job %s of %s: %w", j.Handler, j.Subject, err)
		}
	}
}
