// Package console measures the admin routes behind the web console on a large game: how long each
// list takes, and what the polling of an open console costs.
package console

import (
	"context"
	"net/http"
	"time"

	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Accounts      int // a multiple of 100
	Nodes         int // a single node uses the embedded store, and a cluster uses PostgreSQL
	runner.Timing     // for each throughput measurement

	Routes []Route // all GET routes of the admin API that reply with JSON and are not exports
}

// Route describes an admin route.
type Route struct {
	Name, Path string
	Required   []string // the query parameters that must be given
	Paged      bool
}

// Defaults returns the options of a full run, except for Routes.
func Defaults() *Options {
	return &Options{Accounts: 1_000_000, Nodes: 1,
		Warm: time.Second, Seconds: 6}
}

// bench is the state of one run.
type bench struct {
	*runner.Runner
	options *Options
	browser *http.Client      // has a console session
	origin  string            // the URL of the admin port
	samples map[string]string // a value that exists in the game, by query parameter
}

// Run creates the game, times its lists, and measures the cost of polling.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o}
	return runner.Steps(ctx, b.importGame, b.logIn, b.addLiveData, b.timeRoutes, b.measurePolling)
}
