package boards

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/floor"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const syncsEvery = 10 * time.Millisecond

// replicated holds the state of the leaderboard benchmark when it runs on a cluster.
type replicated struct {
	*runner.Runner
	options *Options
	names   []string // one leaderboard per shard
	rate    float64  // submits per second at full speed
	cpu     float64  // µs of CPU time per submit at full speed
}

func (b *replicated) fill(ctx context.Context) error {
	if err := b.Cluster.Nodes[0].CreateBoards(ctx, b.names...); err != nil {
		return err
	}
	if err := b.Cluster.AwaitBalanced(ctx, len(b.names)); err != nil {
		return err
	}
	rate, err := load.Preload(ctx, b.Addrs(), b.dialect(), len(b.names), b.members())
	if err != nil {
		return fmt.Errorf("fill the boards: %w", err)
	}
	b.Logf("%d boards of %d records filled at %.0f/s", len(b.names),
		b.members(), rate)
	return nil
}

func (b *replicated) members() int { return max(1, b.options.Members/len(b.names)) }

func (b *replicated) dialect() func(depth int) load.Dialect {
	return load.Throng(b.Cluster.Key, b.names, b.members())
}

// submit measures score submissions through all nodes. A rate of 0 means full speed.
func (b *replicated) submit(
	ctx context.Context, rate float64, measured time.Duration, seed uint64,
) (load.Measured, error) {
	return load.Measure(ctx, load.Plan{
		Addrs: b.Addrs(), Conns: conns, Depth: depth, Rate: rate, Seed: seed,
		Dialect: b.dialect(), Source: load.Random(load.Submit, len(b.names), b.members()),
	}, min(warmUp, measured/3), measured, b.Processes()...)
}

func (b *replicated) fast(ctx context.Context) error {
	b.Logf("submitting at full speed for %g s", b.options.Seconds)
	m, err := b.submit(ctx, 0, load.Seconds(b.options.Seconds), 2)
	if err != nil {
		return fmt.Errorf("submit through the replicas: %w", err)
	}
	b.rate, b.cpu = m.PerSecond(), m.CPU
	b.Logf("%.0f submits/s", b.rate)
	b.Metric("submits", b.rate, "1/s")
	b.Metric("submits, CPU of all servers", m.CPU, "µs/op")
	b.Metric("submits, CPU of the load", m.OwnCPU, "µs/op")
	load.ReportLatency(b.Report, "submits", m.Latency)
	return nil
}

// half submits scores at half the maximum rate, and measures the disk's fsync latency meanwhile.
func (b *replicated) half(ctx context.Context) error {
	b.Logf("submitting at half that rate, for %g s", b.options.Seconds)
	var disk load.Latencies
	timing, stop := context.WithCancel(ctx)
	defer stop()
	b.Go(func() { b.Fail(timeSyncs(timing, b.Server.Dir(), &disk)) })
	m, err := b.submit(ctx, b.rate/2, load.Seconds(b.options.Seconds), 3)
	if err != nil {
		return fmt.Errorf("submit at half the rate: %w", err)
	}
	syncs := disk.Take()
	sync := load.Millis(syncs, 99)
	b.Logf("p99 %.2f ms, fsync p99 %.2f ms", m.Quantile(99), sync)
	b.Metric("at half the rate, submits", m.PerSecond(), "1/s")
	b.Metric("at half the rate, CPU of all servers", m.CPU, "µs/op")
	load.ReportLatency(b.Report, "at half the rate", m.Latency)
	load.ReportLatency(b.Report, "fsync meanwhile", syncs)
	return nil
}

const (
	samePages      = 10  // pages compared per board
	sameRecords    = 100 // records per page
	catchUpTimeout = 10 * time.Second
	samePause      = 50 * time.Millisecond
)

// checkReplicas checks that every node's replicas of the leaderboards match their leaders.
func (b *replicated) checkReplicas(ctx context.Context) error {
	var differ strings.Builder
	for i, node := range b.Servers {
		// Dial only this node, so that the client cannot fail over to another one.
		c, err := node.Dial(ctx, client.Options{})
		if err != nil {
			return err
		}
		defer c.Close()
		for _, name := range b.names {
			if rank, err := b.compare(ctx, c, name); err != nil {
				return fmt.Errorf("compare the replicas of %s: %w", name, err)
			} else if rank > 0 {
				fmt.Fprintf(&differ, "; on node %d %s differs at rank %d", i+1, name, rank)
			}
		}
	}
	b.Check("all replicas are alike", differ.String() == "", "%d pages of %d boards on %d nodes%s",
		samePages, len(b.names), len(b.Servers), differ.String())
	return nil
}

// compare reads evenly spaced leaderboard pages from the leader and from a replica, which may lag
// briefly. It returns the starting rank of the first page that differs, or 0 if none does.
func (b *replicated) compare(ctx context.Context, c *client.Client, name string) (int, error) {
	for i := range samePages {
		q := leaderboard.PageRequest{Board: name, Rank: 1 + i*b.members()/samePages,
			Limit: min(sameRecords, b.members())}
		want, err := c.Page(ctx, q)
		if err != nil || !process.Poll(ctx, catchUpTimeout, samePause, func() bool {
			got, failed := c.Page(ctx, q, client.Level(grid.Stale))
			err = failed
			return err == nil && got.Total == want.Total && slices.Equal(got.Records, want.Records)
		}) {
			return q.Rank, err
		}
	}
	return 0, nil
}

const syncBytes = 4 << 10

// timeSyncs appends to a file in dir and syncs it at random times, until ctx ends. It records each
// sync's latency, measured from the sync's scheduled time.
func timeSyncs(ctx context.Context, dir string, took *load.Latencies) error {
	f, err := os.Create(filepath.Join(dir, "syncs"))
	if err != nil {
		return err
	}
	defer f.Close()
	b := make([]byte, syncBytes)
	for due := time.Now(); ; took.Record(time.Since(due)) {
		due = due.Add(time.Duration(rand.ExpFloat64() * float64(syncsEvery)))
		if process.Pause(ctx, time.Until(due)); ctx.Err() != nil {
			return nil
		}
		_, err := f.Write(b)
		if err = errors.Join(err, floor.SyncData(f)); err != nil {
			return fmt.Errorf("measure fsync latency: %w", err)
		}
	}
}
