package rolling

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Nodes  int     // 3 to process.NodesMax
	Rounds int     // restarts per node, at least 1
	Rate   float64 // writes a second, load.RateMin to load.RateMax
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 3, Rounds: 3, Rate: 500}
}

const warm = time.Second

type bench struct {
	*runner.Runner
	shards int
	load   *steady.Load

	// The following slices have one entry per restart.
	stops  []float64 // seconds until the node had exited
	starts []float64 // seconds from the node's exit until all nodes were ready
	stalls []float64 // the longest stall of any player, in ms
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	b := &bench{Runner: r, shards: 2 * o.Nodes}
	if err := r.StartBalanced(ctx, o.Nodes, b.shards); err != nil {
		return err
	}
	if b.load, err = steady.Start(ctx, r, b.shards, o.Rate); err != nil {
		return err
	}
	process.Pause(ctx, warm)
	for _, n := range slices.Repeat(r.Cluster.Nodes, o.Rounds) {
		if err := b.restart(ctx, n); err != nil {
			return err
		}
	}
	b.load.Mark(time.Now())
	if err := r.Cluster.AwaitBalanced(ctx, b.shards); err != nil {
		return err
	}
	after := b.stall().Lasted
	err = b.load.Conclude(ctx)
	b.conclude(after)
	return err
}

func (b *bench) restart(ctx context.Context, n *process.Node) error {
	begin := time.Now()
	b.load.Mark(begin)
	if err := n.Stop(ctx); err != nil {
		return err
	}
	stopped := time.Now()
	if err := n.Rejoin(ctx); err != nil {
		return err
	}
	worst, stop, start := b.stall(), stopped.Sub(begin).Seconds(), time.Since(stopped).Seconds()
	b.stops, b.starts = append(b.stops, stop), append(b.starts, start)
	b.stalls = append(b.stalls, report.Millis(worst.Lasted))
	b.Logf("restart %d: node %d stopped in %.2f s, all ready after %.2f s more; "+
		"longest stall %d ms, at %s, %s", len(b.stops), n.Number(), stop, start,
		worst.Lasted.Milliseconds(), worst.Until.Format("15:04:05.000"), worst.Whose)
	return nil
}

func (b *bench) stall() (worst steady.Stall) {
	for _, x := range b.load.Writers {
		if s := x.Stall(); s.Lasted > worst.Lasted {
			worst = s
		}
	}
	return worst
}

// resumedMin is the minimum average number of sessions that must resume on another node, per shard
// and restart.
const resumedMin = 0.5

// conclude reports the stalls and errors that the restarts caused. Its argument is the longest
// stall during the final rebalancing of leaders.
func (b *bench) conclude(after time.Duration) {
	r, resumed := b.Report, b.load.Reconnects().Resumed
	floor := resumedMin * float64(len(b.stops)*b.shards)
	r.Check("restarts moved sessions", float64(resumed) >= floor, "%d, minimum %.0f",
		resumed, floor)
	r.Metric("restarts", float64(len(b.stops)), "")
	r.Metric("a node stops, p50", report.Median(b.stops), "s")
	r.Metric("all are ready again, p50", report.Median(b.starts), "s")
	r.Metric("longest stall of a restart, p50", report.Median(b.stalls), "ms")
	r.Metric("longest stall of a restart, max", slices.Max(b.stalls), "ms")
	r.Millis("longest stall afterwards", after)
	_, errors := b.load.Totals()
	failed := 0
	for _, n := range errors {
		failed += n
	}
	r.AtMost("T14, errors", float64(failed), 0, "errors that players saw")
	r.AtMost("T14, longest stall", max(slices.Max(b.stalls), report.Millis(after)), 150, "ms")
}
