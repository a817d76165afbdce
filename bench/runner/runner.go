// Package runner runs a benchmark: it starts servers, connects players, collects the report and
// cleans up, however the run ends.
//
// A benchmark is a Func, by convention the method Run of a package's Options. It calls Start or
// StartCluster, drives the servers with Players or Measure, and records metrics and checks on the
// Runner. Package bench/perf/httpapi is a short example.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// Func is a benchmark. It returns an error if it could not run or got a wrong reply. A violated
// guarantee is recorded as a failed check instead.
type Func func(ctx context.Context, r *Runner) error

// Config holds the settings that all benchmarks share.
type Config struct {
	process.Selection
	Progress io.Writer // receives progress messages; may be nil
	// Table returns the slot table of a new cluster with the given number of shards.
	Table func(shards int) load.Table
	// Variables holds the environment variables that the user has passed on to the servers.
	Variables []string
	// Shell is the environment from before process.Isolate. It is only for compilers, which need
	// the user's settings and proxies, and for benchmarks that isolate themselves.
	Shell []string
}

// Runner holds the servers, players and report of one benchmark run. Logf, Go, Fail and Players are
// safe for concurrent use. Only the benchmark's own goroutine may use the rest.
type Runner struct {
	*report.Report
	Config Config // a benchmark may change it before it starts the servers

	// These fields are set when the servers start.
	Servers []*process.Throng
	Server  *process.Throng  // the first of Servers
	Host    *process.Host    // nil for a cluster
	Cluster *process.Cluster // nil for a single server
	Players *player.Crowd    // closed before the servers stop

	cancel   context.CancelCauseFunc
	tasks    sync.WaitGroup
	cleanups []func(ctx context.Context, err *error)
}

// Do runs a benchmark and returns its report. When the benchmark returns, Do cancels the
// benchmark's context, waits for the goroutines started with Runner.Go, and runs the cleanups in
// reverse order.
func Do(ctx context.Context, name string, c Config, bench Func) (*report.Report, error) {
	c.Progress, c.Args = cmp.Or(c.Progress, io.Discard), slices.Clip(c.Args)
	r, began := &Runner{Report: report.New(name), Config: c}, report.ReadTicks()
	if err := r.Sub(ctx, bench); err != nil {
		return nil, err
	}
	r.Env.Stolen = report.ReadTicks().StolenSince(began)
	return r.Report, nil
}

// Sub runs one phase of a benchmark on a new Runner, whose servers stop when the phase ends. The
// phase adds its results to r's report.
func (r *Runner) Sub(ctx context.Context, part Func) (err error) {
	running, cancel := context.WithCancelCause(ctx)
	sub := &Runner{Report: r.Report, Config: r.Config, cancel: cancel}
	defer func() {
		cancel(nil)
		sub.tasks.Wait()
		for _, cleanup := range slices.Backward(sub.cleanups) {
			cleanup(ctx, &err)
		}
	}()
	return process.Outcome(running, part(running, sub))
}

// Steps calls each step in order and stops at the first error.
func Steps(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Logf prints a line of progress.
func (r *Runner) Logf(format string, args ...any) {
	fmt.Fprintf(r.Config.Progress, format+"\n", args...)
}

// Fail aborts the run with err, unless err is nil or the run is already over.
func (r *Runner) Fail(err error) {
	if err != nil {
		r.cancel(err)
	}
}

// Go runs a task in the background. The task must return when the benchmark's context ends.
func (r *Runner) Go(task func()) { r.tasks.Go(task) }

// OnEnd registers a cleanup that can inspect and change the run's error. The cleanup's context is
// cancelled only if the run was interrupted.
func (r *Runner) OnEnd(cleanup func(ctx context.Context, err *error)) {
	r.cleanups = append(r.cleanups, cleanup)
}

// Cleanup registers a cleanup whose error is added to the run's error.
func (r *Runner) Cleanup(f func() error) {
	r.OnEnd(func(_ context.Context, err *error) { *err = errors.Join(*err, f()) })
}

// Defer registers a cleanup that cannot fail.
func (r *Runner) Defer(f func()) { r.OnEnd(func(context.Context, *error) { f() }) }

// TempDir creates a directory that is removed when the run ends.
func (r *Runner) TempDir() (string, error) { return r.tempDirIn(r.Config.Dir) }

func (r *Runner) tempDirIn(parent string) (string, error) {
	scratch, err := process.NewScratch(parent)
	if err != nil {
		return "", err
	}
	r.Cleanup(scratch.Close)
	return scratch.Path, nil
}

// TempFile writes a file into a new TempDir and returns its path.
func (r *Runner) TempFile(name, content string) (string, error) {
	dir, err := r.TempDir()
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, name)
	return path, os.WriteFile(path, []byte(content), 0o600)
}
