// Package aged measures routine operations on a cluster that holds an aged game: adding a node,
// adding a shard, replacing a disk, restarting, and writing and restoring a checkpoint. The nodes
// have their default flags. After each step, a run checks:
//
//	I1  Every acknowledged score, sign-up, save and chat message is stored.
//	I2  The history is as package agedgame generated it.
//
// The players stop before the last checkpoint, so I1 also holds after the restore.
package aged

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/agedgame"
	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Accounts int     // each has ten past records
	Rate     float64 // scores a second
}

// Defaults returns the default options.
func Defaults() Options { return Options{Accounts: 200_000, Rate: 50} }

const (
	nodes = 3 // at first. The cluster then grows by one, and has a shard per node.
	// stepTimeout ends a step that is stuck.
	stepTimeout = 30 * time.Minute
)

type bench struct {
	*runner.Runner
	game     *agedgame.Game
	database *postgres.Server
	dir      string          // holds the keys and the data directories
	places   []process.Place // of all nodes, including the added one
	scores   *steady.Load
	sessions *sessions
	serving  int64 // the highest resident memory of a node before the next step, in bytes
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	if runtime.GOOS != "linux" {
		return errors.New("this benchmark needs Linux to read the nodes' memory")
	}
	b := &bench{Runner: r, game: agedgame.New(1, o.Accounts)}
	err = runner.Steps(ctx, b.prepare, b.generate, b.start, b.catchUp)
	if err != nil {
		return err
	}
	b.scores, err = steady.StartOn(ctx, r, agedgame.Boards(), o.Rate)
	if err != nil {
		return err
	}
	return runner.Steps(ctx,
		func(ctx context.Context) error { return b.verify(ctx, "start") },
		b.measured("add a node", b.addNode),
		b.measured("add a shard", b.addShard),
		b.measured("lose a disk", b.loseDisk),
		b.measured("restart", b.restart),
		b.measured("checkpoint", func(ctx context.Context) error { return b.checkpoint(ctx) }),
		b.scores.Conclude,
		b.destroy,
		b.measured("restore", b.restore))
}

func (b *bench) prepare(ctx context.Context) (err error) {
	b.database, err = b.StartPostgres(ctx)
	if err != nil {
		return err
	}
	b.dir, err = b.TempDir()
	if err != nil {
		return err
	}
	b.places, err = process.Loopback(nodes + 1)
	b.sessions = newSessions(b.places)
	return err
}

// generate leaves a checkpoint of the aged game in the database. A temporary node writes it,
// because one replica takes a third of the work of three. The measured nodes then start from the
// checkpoint, so the import is neither in their logs nor in their memory.
func (b *bench) generate(ctx context.Context) error {
	g := b.game
	b.Logf("generating %d accounts, %d past records and %d chats",
		g.Accounts, g.Records(), g.Chats())
	// The node moves finished periods to disk soon, takes no snapshots and collects garbage rarely.
	err := b.newCluster(ctx, 1, []string{"GOGC=400"}, "--shards", strconv.Itoa(nodes),
		"--checkpoint-interval", "0", "--swap-after", "2s", "--snapshot-log-bytes", "1TiB")
	if err != nil {
		return err
	}
	err = b.Cluster.Start(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	cpu := process.NewMeter(b.Cluster.Nodes[0].Process())
	err = g.Write(ctx, b.Cluster.Nodes[0].Throng)
	if err != nil {
		return err
	}
	b.reportTime("generate", began)
	b.Logf("generate, CPU per account: %.0f µs in the node, %.0f µs in the generator",
		cpu.PerOp(int64(g.Accounts)), cpu.OwnPerOp(int64(g.Accounts)))
	began = time.Now()
	err = b.destroy(ctx)
	b.reportTime("first checkpoint", began)
	return err
}

// start restores the checkpoint on one node, and lets two more join. That takes less work than
// sharing the restore, which sends all data through the log.
func (b *bench) start(ctx context.Context) error {
	began := time.Now()
	err := b.newCluster(ctx, nodes, nil, "--restore")
	if err != nil {
		return err
	}
	for _, n := range b.Cluster.Nodes {
		err = n.Start(ctx)
		if err != nil {
			return err
		}
	}
	b.Cluster.Key = b.Cluster.Nodes[0].Key
	err = b.settle(ctx)
	if err != nil {
		return err
	}
	b.reportTime("start", began)
	b.UseCluster(b.Cluster)
	return nil
}

// catchUp stores the periods that the temporary node had not moved to segments yet. A real game
// writes each of them on the day that it closes, so they must not count towards a later step.
func (b *bench) catchUp(ctx context.Context) error {
	began := time.Now()
	err := b.checkpoint(ctx, "--rate", "1GiB")
	b.reportTime("second checkpoint", began)
	return err
}

// newCluster prepares a cluster of count nodes. The flags are for the node that bootstraps it.
func (b *bench) newCluster(ctx context.Context, count int, env []string, flags ...string) error {
	var err error
	b.Cluster, err = process.NewCluster(ctx, process.ClusterOptions{
		Program:   b.Config.Program,
		Dir:       b.dir,
		Places:    b.places[:count],
		Args:      slices.Concat(b.Config.Args, []string{"--database-url", b.database.URL()}),
		Env:       env,
		Found:     flags,
		Limits:    true,
		StartWait: stepTimeout,
	})
	if err != nil {
		return fmt.Errorf("prepare %d nodes: %w", count, err)
	}
	b.Defer(b.Cluster.Kill)
	return nil
}
