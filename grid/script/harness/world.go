package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/local"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/script/nk"
)

// World holds the in-memory grid and the simulated clock of one test case.
type World struct {
	Runtime *script.Runtime

	clock      manualClock
	shards     *local.Shards
	calls      *call.Client
	indexes    *index.Indexes
	host       *authoritative.Host
	matchmaker matchmaker.Options
	web        responses
	stores     appStores
	version    uint64                         // the modules' version
	failure    atomic.Pointer[script.Failure] // the latest error raised in a module

	retries []int64 // when the jobs that have failed run again

	cases    []testCase
	inCase   bool                     // the file's top-level code has finished
	sessions map[grid.ID]grid.Address // the latest session of each player
	conns    uint64                   // the number of sessions opened so far

	mu      sync.Mutex // guards matches
	matches []*recorder
}

type testCase struct {
	name string
	run  nk.Value
}

// manualClock is a clock.Clock whose time changes only when it is set. Its timers use real time,
// because a test that is blocked on a timer cannot advance the clock.
type manualClock struct{ micros atomic.Int64 }

func (c *manualClock) Micros() int64 { return c.micros.Load() }

func (*manualClock) AfterFunc(d time.Duration, f func()) clock.Timer {
	return clock.Real().AfterFunc(d, f)
}

func newWorld(now time.Time) *World {
	w := &World{shards: local.New(), sessions: make(map[grid.ID]grid.Address)}
	w.shards.CheckAccounts = true
	w.set(now.UnixMicro())
	return w
}

// start starts the modules, and publishes their jobs with the given archive. The caller must call
// close, even after an error.
func (w *World) start(o Options, archive []byte) error {
	log := o.Scripts.Log
	o.Scripts.Now = func() time.Time { return time.UnixMicro(w.clock.Micros()) }
	o.Scripts.Failed = w.failure.Store
	w.Runtime = script.NewEngine(o.Scripts).New(o.Modules)
	// The host has a clock of its own that never moves, so matches tick only in Host.Step.
	w.host = authoritative.NewHost(authoritative.Options{Cluster: authoritative.Alone{},
		Clock: new(manualClock), Now: o.Scripts.Now, Log: log,
		Open: w.openMatch, Rules: w.Runtime.MatchRules})
	w.matchmaker = matchmaker.Options{Clock: &w.clock, Log: log, Hooks: w.Runtime.Matchmaker}
	w.calls = w.shards.Client(func(s *grid.Services) {
		w.indexes = index.New(index.Options{Records: s.Records, Clock: &w.clock, Log: log})
		w.matchmaker.Records = s.Records
		s.Clock, s.Indexes, s.Matches, s.Functions = &w.clock, w.indexes.Serve, w.host, w.Runtime
	})
	if o.StateLimits != nil {
		w.calls.SetStateLimits(*o.StateLimits)
	}
	w.matchmaker.Calls = w.calls
	w.host.Connect(scriptCalls{w.calls, w})
	w.stores.providers = w.Runtime.PurchaseProviders
	logins, err := o.Logins(w.calls)
	if err == nil {
		err = w.Runtime.Start(script.Node{
			Calls: scriptCalls{w.calls, w}, Logins: logins, Stores: &w.stores})
	}
	if err == nil {
		_, err = w.Runtime.Hooks()
	}
	if err == nil {
		err = cmp.Or(w.Runtime.SetIndexes(w.indexes), w.Runtime.Plan().Check())
	}
	if err == nil {
		w.version, err = module.Client{Calls: w.calls}.Publish(context.Background(), 0, archive,
			w.Runtime.Plan())
	}
	return err
}

// explain describes why a test case failed. If the cause is an error in an RPC or a job, explain
// adds the error's position in the module. The test itself received only the message, because RPCs
// and jobs run in separate VMs.
func (w *World) explain(err error) (text string, trace []string) {
	f := script.Explain(err)
	cause := w.failure.Load()
	if cause != nil && strings.HasSuffix(": "+f.Message, ": "+cause.Message) {
		f.Text, f.Trace = cause.Text, slices.Concat(cause.Trace, f.Trace)
	}
	return cmp.Or(f.Text, "an error without a message"), f.Trace
}

func (w *World) close() {
	w.host.Close(context.Background())
	w.indexes.Close()
}

func (w *World) set(micros int64) {
	w.clock.micros.Store(micros)
	w.shards.Tick(micros)
}

// pass moves the simulated clock forward. Whenever a timer or job becomes due along the way, pass
// stops the clock there and runs the timer or job.
func (w *World) pass(ctx context.Context, micros int64) error {
	for end := w.clock.Micros() + micros; ; {
		if err := w.runJobs(ctx); err != nil || w.clock.Micros() >= end {
			return err
		}
		now := w.clock.Micros()
		w.retries = slices.DeleteFunc(w.retries, func(at int64) bool { return at <= now })
		next := max(w.shards.Due(), now+1)
		for _, at := range w.retries {
			next = min(next, at)
		}
		w.set(min(end, next))
	}
}

// runJobs returns the error of a job's first attempt. A test that catches it can then let time pass
// for the retries, without catching each one.
func (w *World) runJobs(ctx context.Context) error {
	for {
		runner := job.Runner{Calls: scriptCalls{w.calls, w}, Clock: &w.clock}
		attempt := 0
		j, err := runner.RunNext(ctx, w.version, func(ctx context.Context, j job.Job) error {
			attempt = job.StepOf(ctx).Failures + 1
			return w.Runtime.RunJob(ctx, j)
		})
		if err != nil && attempt > 0 && attempt < job.AttemptsMax {
			// The slot's time is a little ahead of the clock, by a microsecond for each command.
			pause := job.PauseAfter(attempt) + time.Second
			w.retries = append(w.retries, w.clock.Micros()+pause.Microseconds())
		}
		switch {
		case j == nil:
			return err
		case err != nil && attempt <= 1:
			f := script.Explain(err)
			f.Text += fmt.Sprintf(" (in the job %s of %s)", j.Handler, j.Subject)
			w.failure.Store(f)
			return fmt.Errorf("the job %s of %s: %w", j.Handler, j.Subject, err)
		}
	}
}
