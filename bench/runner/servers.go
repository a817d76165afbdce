package runner

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
)

// Start starts a single server with extra arguments, or connects to the running server that the
// configuration names.
func (r *Runner) Start(ctx context.Context, args ...string) (err error) {
	s := r.Config.Selection
	s.Args = slices.Concat(args, s.Args)
	if r.Host, err = s.Open(ctx); err != nil {
		return err
	}
	r.OnEnd(r.Host.End)
	r.Host.Describe(&r.Env)
	r.Use(r.Host.Server)
	return nil
}

// StartNodes starts a single server if nodes is 1, and otherwise a cluster with one shard per node.
func (r *Runner) StartNodes(ctx context.Context, nodes int) error {
	if nodes == 1 {
		return r.Start(ctx)
	}
	return r.StartCluster(ctx, nodes, Shards(nodes)...)
}

// Shards returns the server arguments that create n shards.
func Shards(n int) []string { return []string{"--shards", strconv.Itoa(n)} }

// StartCluster starts a cluster on loopback and waits until it is ready.
func (r *Runner) StartCluster(ctx context.Context, nodes int, args ...string) error {
	places, err := process.Loopback(nodes)
	if err != nil {
		return err
	}
	return r.StartClusterAt(ctx, places, args...)
}

// StartBalanced starts a cluster and waits until its shard leaders are spread evenly.
func (r *Runner) StartBalanced(ctx context.Context, nodes, shards int) error {
	if err := r.StartCluster(ctx, nodes, Shards(shards)...); err != nil {
		return err
	}
	return r.Cluster.AwaitBalanced(ctx, shards)
}

// StartClusterAt starts a cluster with nodes at the given addresses, and waits until it is ready.
func (r *Runner) StartClusterAt(ctx context.Context, places []process.Place, args ...string) error {
	r.Logf("starting %d nodes", len(places))
	c, err := r.Config.OpenClusterAt(ctx, places, args...)
	if err != nil {
		return err
	}
	r.OnEnd(c.End)
	r.UseCluster(c)
	return nil
}

// UseCluster points the benchmark at a running cluster. The caller must stop the cluster.
func (r *Runner) UseCluster(c *process.Cluster) {
	var servers []*process.Throng
	for _, n := range c.Nodes {
		servers = append(servers, n.Throng)
	}
	r.Cluster = c
	c.Describe(&r.Env)
	r.Use(servers...)
}

// Use points the benchmark at running servers. The caller must stop the servers.
func (r *Runner) Use(servers ...*process.Throng) {
	r.Servers, r.Server = servers, servers[0]
	r.Players = r.NewCrowd()
	r.Defer(r.Players.Close)
}

// StartPostgres starts a PostgreSQL server that stops when the run ends.
func (r *Runner) StartPostgres(ctx context.Context, settings ...string) (*postgres.Server, error) {
	// Use the system's temporary directory, because the socket path must be short. Also, if this
	// process is root, PostgreSQL runs as another user, who needs access to the directory.
	dir, err := r.tempDirIn("")
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, dir, settings...)
	if err == nil {
		r.Defer(db.Stop)
	}
	return db, err
}

// NewCrowd returns a separate, empty set of players, which can be disconnected before the benchmark
// ends. The caller closes it.
func (r *Runner) NewCrowd() *player.Crowd {
	return player.NewCrowd(r.Addrs(), r.Server.TLS, r.Server.Key)
}

// Addrs returns the client address of every node.
func (r *Runner) Addrs() (all []string) {
	for _, s := range r.Servers {
		all = append(all, strings.Split(s.Addr, ",")...) // --addr may list a whole cluster
	}
	return all
}

// Processes returns the process of every server, with nil for one that the run did not start.
func (r *Runner) Processes() (all []*process.Process) {
	for _, s := range r.Servers {
		all = append(all, s.Process())
	}
	return all
}

// Boards returns one leaderboard name for each shard of a new cluster, in shard order.
func (r *Runner) Boards(shards int) []string { return load.Boards(r.Config.Table(shards), shards) }

// Timing sets how long a load warms up and how long it is then measured.
type Timing struct {
	Warm    time.Duration
	Seconds float64
}

// Measure runs a load and measures it. If p.Addrs is nil, the connections are spread over all
// servers.
func (r *Runner) Measure(ctx context.Context, t Timing, p load.Plan) (load.Measured, error) {
	if p.TLS = r.Server.TLS; p.Addrs == nil {
		p.Addrs = r.Addrs()
	}
	return load.Measure(ctx, p, t.Warm, load.Seconds(t.Seconds), r.Processes()...)
}

// MeasureAs is like Measure, but also reports the rate, CPU time and latency as metrics whose names
// start with name.
func (r *Runner) MeasureAs(
	ctx context.Context, name string, t Timing, p load.Plan,
) (load.Measured, error) {
	r.Logf("%s on %d connections, for %g s", name, p.Conns, t.Seconds)
	m, err := r.Measure(ctx, t, p)
	if err != nil {
		return m, fmt.Errorf("%s: %w", name, err)
	}
	m.Report(r.Report, name)
	return m, nil
}

// Observe measures work that simulated players are already doing. The count function must return
// the number of operations so far. The result has no latencies.
func (r *Runner) Observe(ctx context.Context, seconds float64, count func() int64) load.Measured {
	before, begin, meter := count(), time.Now(), process.NewMeter(r.Processes()...)
	load.Window(ctx, load.Seconds(seconds), func() bool { return count() > before })
	s := load.Stats{Ops: count() - before, Elapsed: time.Since(begin)}
	return load.Measured{Stats: s, CPU: meter.PerOp(s.Ops), OwnCPU: meter.OwnPerOp(s.Ops)}
}
