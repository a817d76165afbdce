package boards

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Nodes    int     // 1 to process.NodesMax; a cluster measures replicated submits
	Members  int     // total records, at least 1
	Seconds  float64 // duration of each load, up to load.SecondsMax
	Restarts int     // restarts of a single node, at least 1
	Redis    string  // the redis-server program
	Baseline string  // optional throng binary to compare a cluster's CPU time with
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 1, Members: 1_000_000, Seconds: 120, Restarts: 7,
		Redis: "redis-server"}
}

// settle is how long the empty server idles before its memory is measured.
const settle = time.Second

type bench struct {
	*runner.Runner
	options             *Options
	names               []string // a single leaderboard name
	emptyRSS, emptyHeap int64    // bytes used by the empty server
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	r.Config.Heap = o.Nodes == 1
	if err := r.StartNodes(ctx, o.Nodes); err != nil {
		return err
	}
	if o.Nodes == 1 {
		b := &bench{Runner: r, options: o, names: r.Boards(1)}
		err = runner.Steps(ctx, b.empty, b.fill, b.update, b.restarts)
	} else {
		b := &replicated{Runner: r, options: o, names: r.Boards(o.Nodes)}
		err = runner.Steps(ctx, b.fill, b.fast, b.compareBaseline, b.half, b.checkReplicas)
	}
	r.Check("every answer was right", true, "the first wrong reply would have ended the run")
	return err
}

func (b *bench) empty(ctx context.Context) error {
	process.Pause(ctx, settle)
	m, err := b.Server.Process().Memory()
	if err != nil {
		return err
	}
	b.emptyRSS = m.RSS
	b.emptyHeap, _ = b.Server.LiveHeap() // 0 before the first garbage collection
	b.Metric("RSS, empty", float64(m.RSS)/(1<<20), "MiB")
	return nil
}

func (b *bench) fill(ctx context.Context) error {
	if err := b.Server.CreateBoards(ctx, b.names...); err != nil {
		return err
	}
	rate, err := load.Preload(ctx, b.Addrs(),
		load.Throng(b.Server.Key, b.names, b.options.Members), 1, b.options.Members)
	if err != nil {
		return fmt.Errorf("fill the board: %w", err)
	}
	n, err := b.Server.Records(ctx, b.names[0])
	if err != nil {
		return err
	}
	b.Check("the board is filled", n == b.options.Members,
		"%d records, want %d", n, b.options.Members)
	b.Logf("board of %d records filled at %.0f/s", n, rate)
	return nil
}
