package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Nodes  int // 3 to process.NodesMax
	Kills  int // number of leader kills, at least 1
	Pauses int
	Cuts   int     // partitions; skipped without network namespaces
	Hangs  int     // long pauses of a node while matches are played
	Rate   float64 // writes a second, load.RateMin to load.RateMax
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 3, Kills: 20, Pauses: 3, Cuts: 3, Hangs: 3, Rate: 500}
}

const (
	recoveryTimeout = 30 * time.Second
	// lasts is the minimum length of a pause or partition. It exceeds the time for which a leader
	// may serve reads without hearing from its followers.
	lasts     = 2 * time.Second
	pollEvery = 5 * time.Millisecond
)

type bench struct {
	*runner.Runner
	options *Options
	network *lan.Switch // nil if there are no partitions
	load    *steady.Load
	shards  int
	begin   time.Time
	faults  []fault
	hangs   []hang
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	b := &bench{Runner: r, options: o, shards: 2 * o.Nodes}
	if err := b.open(ctx); err != nil {
		return err
	}
	if b.load, err = steady.Start(ctx, r, b.shards, o.Rate); err != nil {
		return err
	}
	b.begin = time.Now()
	kinds := slices.Repeat([]string{killed}, o.Kills)
	kinds = append(kinds, slices.Repeat([]string{paused}, o.Pauses)...)
	if b.network != nil {
		kinds = append(kinds, slices.Repeat([]string{cutOff}, o.Cuts)...)
	}
	for n, kind := range kinds {
		if err := b.round(ctx, n, kind); err != nil {
			return err
		}
	}
	if err := b.hangUnderMatches(ctx); err != nil {
		return err
	}
	err = b.load.Conclude(ctx)
	b.conclude()
	b.concludeHangs()
	return err
}

// open starts the cluster, in network namespaces if they are needed and available.
func (b *bench) open(ctx context.Context) (err error) {
	o := b.options
	places, err := process.Loopback(o.Nodes)
	if err != nil {
		return err
	}
	network := "127.0.0.1"
	if o.Cuts > 0 {
		if missing := lan.CheckSwitch(); missing != nil {
			network += fmt.Sprintf("; partitions skipped: %v", missing)
			b.Logf("skipping partitions: %v", missing)
			b.Note("partitions were skipped: %v", missing)
		} else if b.network, err = lan.NewSwitch(ctx, o.Nodes); err != nil {
			return err
		} else {
			b.Cleanup(b.network.Close)
			network, places = "network namespaces", process.Namespaces(b.network, o.Nodes)
		}
	}
	b.Env.Versions["network"] = network
	if o.Hangs > 0 {
		if err := steady.PrepareMatches(b.Runner); err != nil {
			return err
		}
	}
	return b.StartClusterAt(ctx, places, runner.Shards(b.shards)...)
}

// round fails the leader of one shard and waits until the cluster has recovered.
func (b *bench) round(ctx context.Context, n int, kind string) error {
	if err := b.Cluster.AwaitBalanced(ctx, b.shards); err != nil {
		return err
	}
	node, shards, err := b.leader(ctx, n%b.shards)
	if err != nil {
		return err
	}
	f := fault{kind: kind, node: node.Number(), at: time.Since(b.begin)}
	acked, failed := b.load.Totals()
	began := time.Now()
	heal, err := b.inject(ctx, kind, node)
	if err != nil {
		return fmt.Errorf("node %d: inject fault %q: %w", f.node, kind, err)
	}
	b.load.Mark(began)
	if kind != killed {
		process.Pause(ctx, lasts)
	}
	b.await(ctx, &f, shards)
	if err := heal(); err != nil {
		return fmt.Errorf("node %d: end fault %q: %w", f.node, kind, err)
	}
	b.awaitAll(ctx, &f)
	// The cluster may recover before windowWritesMin writes are acknowledged, so wait for them.
	process.Await(ctx, recoveryTimeout, func() bool {
		now, _ := b.load.Totals()
		return now-acked >= windowWritesMin
	})
	f.acked, f.failed = b.load.Totals()
	f.since(acked, failed)
	b.faults = append(b.faults, f)
	f.describe(b.Config.Progress, len(b.faults))
	return ctx.Err()
}

// leader returns the node that leads the given shard, and all shards led by that node.
func (b *bench) leader(ctx context.Context, shard int) (*process.Node, []int, error) {
	leaders, err := b.Cluster.Leaders(ctx)
	if err != nil {
		return nil, nil, err
	}
	node := leaders[shard]
	if node == nil {
		return nil, nil, fmt.Errorf("shard %d has no leader", shard)
	}
	var all []int
	for s, n := range leaders {
		if n == node {
			all = append(all, s)
		}
	}
	slices.Sort(all)
	return node, all, nil
}

// await waits until each shard has accepted a write, and records in f how long each one took.
func (b *bench) await(ctx context.Context, f *fault, shards []int) {
	process.Poll(ctx, recoveryTimeout, pollEvery, func() bool {
		return !slices.ContainsFunc(shards, func(s int) bool { return b.next(s) == 0 })
	})
	for _, s := range shards {
		f.shards = append(f.shards, outage{s, b.next(s)})
	}
}

// next returns the time from the fault until the shard acknowledged a new write, or 0 if it has not
// done so yet.
func (b *bench) next(shard int) (first time.Duration) {
	for _, x := range b.load.Writers {
		if at := x.Next(); x.Shard == shard && at > 0 && (first == 0 || at < first) {
			first = at
		}
	}
	return first
}

func (b *bench) awaitAll(ctx context.Context, f *fault) {
	process.Poll(ctx, recoveryTimeout, pollEvery, func() bool {
		f.stuck = 0
		for _, x := range b.load.Writers {
			if x.Next() == 0 {
				f.stuck++
			}
			f.all = max(f.all, x.Next())
		}
		return f.stuck == 0
	})
}

// inject kills, pauses or partitions a node, and returns a function that undoes the fault.
func (b *bench) inject(ctx context.Context, kind string, n *process.Node) (func() error, error) {
	switch kind {
	case killed:
		n.Kill()
		return func() error { return n.Start(ctx) }, nil
	case paused:
		return n.Process().Continue, n.Process().Pause()
	}
	b.network.Isolate(n.Number(), lan.Fault{Cut: true}, true)
	return func() error {
		b.network.Isolate(n.Number(), lan.Fault{}, true)
		return nil
	}, nil
}
