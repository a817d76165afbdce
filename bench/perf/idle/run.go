package idle

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Nodes   int           // 1 to 3, so that every node has a replica of every shard
	Shards  int           // 2 to ShardsMax
	Seconds float64       // duration of the CPU measurement, up to load.SecondsMax
	Settle  time.Duration // how long the ready cluster idles before it is measured
}

// ShardsMax is the maximum number of shards.
const ShardsMax = 256

// Replicas is the number of replicas per shard. With more nodes, a node would not hold all shards.
const Replicas = 3

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Nodes: Replicas, Shards: 64, Seconds: 20, Settle: 10 * time.Second,
	}
}

type cost struct {
	heap       float64 // live bytes
	goroutines float64
	cpu        float64 // fraction of a core
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	var costs [2]cost // measured with one shard, and with o.Shards
	for i, shards := range [2]int{1, o.Shards} {
		err := r.Sub(ctx, func(ctx context.Context, r *runner.Runner) (err error) {
			costs[i], err = measure(ctx, o, r, shards)
			return err
		})
		if err != nil {
			return fmt.Errorf("measure nodes with %d shards: %w", shards, err)
		}
	}
	r.Check("all nodes were ready, and stopped when asked", true,
		"the first failure would have ended the run")
	few, all := costs[0], costs[1]
	more := float64(o.Shards - 1)
	heap, goroutines := (all.heap-few.heap)/more, (all.goroutines-few.goroutines)/more
	r.Metric("live heap of a node", all.heap/(1<<20), "MiB")
	r.Metric("live heap of a node with one shard", few.heap/(1<<20), "MiB")
	r.Metric("goroutines of a node", all.goroutines, "")
	r.Metric("goroutines of a node with one shard", few.goroutines, "")
	r.Metric("CPU of a node with one shard", few.cpu*100, "% of a core")
	r.AtMost("T15 CPU", all.cpu*100, 3, "% of a core")
	r.Metric("live heap of a replica", heap, "B")
	r.Metric("goroutines of a replica", goroutines, "")
	return nil
}

// measure starts a cluster and lets it idle. It returns the highest heap size, goroutine count and
// CPU use of any node.
func measure(ctx context.Context, o *Options, r *runner.Runner, shards int) (c cost, _ error) {
	if err := r.StartCluster(ctx, o.Nodes, runner.Shards(shards)...); err != nil {
		return c, err
	}
	process.Pause(ctx, o.Settle)
	r.Logf("idling with %d shards for %g s", shards, o.Seconds)
	var meters []process.Meter
	for _, p := range r.Processes() {
		meters = append(meters, process.NewMeter(p))
	}
	begin := time.Now()
	process.Pause(ctx, load.Seconds(o.Seconds))
	for _, m := range meters {
		c.cpu = max(c.cpu, m.PerOp(time.Since(begin).Microseconds()))
	}
	if math.IsNaN(c.cpu) {
		return c, errors.New("cannot read CPU time: a node has exited, or this is not Linux")
	}
	for _, n := range r.Cluster.Nodes {
		if _, err := n.Get(ctx, "/debug/pprof/heap?gc=1"); err != nil {
			return c, fmt.Errorf("force a garbage collection: %w", err)
		}
		m, err := n.Metrics(ctx)
		if err != nil {
			return c, err
		}
		c.heap = max(c.heap, m["go_memstats_heap_alloc_bytes"])
		c.goroutines = max(c.goroutines, m["go_goroutines"])
	}
	r.Logf("%.2f %% of a core, %.1f MiB live, %.0f goroutines",
		c.cpu*100, c.heap/(1<<20), c.goroutines)
	return c, nil
}
