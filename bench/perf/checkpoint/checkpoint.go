// Package checkpoint measures checkpoints to PostgreSQL, and restores from them.
//
// Three nodes checkpoint many leaderboards, first at full speed and then throttled while players
// write. Next, all scores change during a database outage. Finally the cluster is wiped twice, and
// each time is restored with different numbers of nodes and shards and then verified. The first
// restore runs on one node, and the second is shared by all.
package checkpoint

import (
	"context"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/agedgame"
	"github.com/thronggrid/throng/bench/internal/ranked"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Records int           // total over all leaderboards
	Aged    int           // accounts of an aged game to add, or 0
	Rate    float64       // player writes per second
	Quiet   time.Duration // duration of each latency measurement
	Away    time.Duration // duration of the database outage
}

// Boards is the number of leaderboards that hold the records.
const Boards = 50

// Defaults returns the default options.
func Defaults() Options {
	return Options{Records: 1_000_000, Rate: 500, Quiet: 20 * time.Second, Away: time.Minute}
}

// shapes lists the node and shard counts of the original cluster and of each restored cluster.
// The loaders field is the number of nodes that share the restore.
var shapes = []struct{ nodes, shards, loaders int }{{3, 4, 0}, {2, 7, 1}, {3, 3, 3}}

type bench struct {
	*runner.Runner
	options  *Options
	database *postgres.Server
	ranked   ranked.Boards
	aged     *agedgame.Game // nil unless Options.Aged is set
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	b := &bench{Runner: r, options: o,
		ranked: ranked.Boards{Prefix: "kept", Count: Boards, Members: o.Records / Boards}}
	if b.database, err = r.StartPostgres(ctx); err != nil {
		return err
	}
	if _, err = b.open(ctx, 0); err == nil {
		err = b.measure(ctx)
	}
	for shape := 1; shape < len(shapes) && err == nil; shape++ {
		err = b.wipeAndRestore(ctx, shape)
	}
	return err
}

// records returns the number of records in a checkpoint, including past ones.
func (b *bench) records() float64 {
	if b.aged == nil {
		return float64(b.options.Records)
	}
	return float64(b.options.Records + b.aged.Records())
}

// open starts a cluster with the node and shard counts in shapes[shape], and returns the first
// node's startup time.
func (b *bench) open(
	ctx context.Context, shape int, found ...string,
) (took time.Duration, err error) {
	x := shapes[shape]
	places, err := process.Loopback(x.nodes)
	if err != nil {
		return 0, err
	}
	dir, err := b.TempDir()
	if err != nil {
		return 0, err
	}
	args := append(b.Config.Args, "--shards", strconv.Itoa(x.shards),
		"--database-url", b.database.URL(), "--checkpoint-interval", "0")
	b.Cluster, err = process.NewCluster(ctx, process.ClusterOptions{
		Program: b.Config.Program, Dir: dir, Places: places, Args: args, Found: found})
	if err != nil {
		return 0, err
	}
	b.Defer(b.Cluster.Kill)
	if x.loaders > 1 {
		err = b.Cluster.StartTogether(ctx)
	} else {
		err = b.Cluster.Start(ctx)
	}
	if err != nil {
		return 0, err
	}
	b.UseCluster(b.Cluster)
	return b.Server.Took, b.Cluster.AwaitBalanced(ctx, x.shards)
}

// saved is the JSON output of throng admin checkpoint now.
type saved struct {
	Made                    time.Time `json:"created"`
	Bytes, Encoded, Written int64
	Took                    float64 `json:"duration_seconds"`
}

// save takes a checkpoint, limited to rate bytes per second.
func (b *bench) save(ctx context.Context, rate int64) (saved, error) {
	return process.Decode[saved](b.Cluster.Nodes[0].Admin(ctx, "checkpoint", "now", "-o", "json",
		"--rate", strconv.FormatInt(rate, 10)))
}
