package boards

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// Size of the log that a killed server must replay. A command takes at least commandBytes.
const (
	tailBytes    = 16 << 20
	commandBytes = 64
	tailCommands = tailBytes / commandBytes
	tailTimeout  = 5 * time.Minute
)

// restarts measures crash recovery of Throng and Redis alternately. This is performance target T7
// in bench/README.md.
func (b *bench) restarts(ctx context.Context) (err error) {
	r, err := b.startRedis(ctx)
	if err != nil {
		return err
	}
	var own, theirs, ratios []float64
	whole := true
	for i := range b.options.Restarts {
		logged, err := b.tail(ctx, uint64(10+i))
		if err != nil {
			return err
		}
		begin := time.Now()
		if err := b.Server.Start(ctx); err != nil {
			return err
		}
		records, took, err := b.firstRead(ctx, begin)
		if err != nil {
			return err
		}
		whole, own = whole && records == b.options.Members, append(own, took.Seconds())
		b.Logf(
			"restart %d, replaying %d commands: ready after %.2f s, first read after %.2f s",
			i+1, logged, b.Server.Took.Seconds(), took.Seconds())
		if r == nil {
			continue
		}
		if took, err = b.restartRedis(ctx, r, logged); err != nil {
			return err
		}
		b.Logf("%s: first read after %.2f s", r.Name, took.Seconds())
		theirs, ratios = append(theirs, took.Seconds()), append(ratios, own[i]/took.Seconds())
	}
	b.Check("the board is whole after every restart", whole, "%d restarts", len(own))
	b.Metric("restart, worst", slices.Max(own), "s")
	b.Metric("restart", report.Median(own), "s")
	if r != nil {
		b.Peer(r.Name, r.Config).Metric("restart", report.Median(theirs), "s")
		b.MedianAtMost("T7", ratios, 1, "× Redis")
	} else {
		b.MedianAtMost("T7 without Redis", own, 2, "s")
	}
	return nil
}

// tail runs the load until at least tailCommands commands were logged after a new snapshot, and
// then kills the server. It returns a lower bound on the number of commands to replay.
func (b *bench) tail(ctx context.Context, seed uint64) (int64, error) {
	g, err := b.start(ctx, seed)
	if err != nil {
		return 0, err
	}
	watch := files{dir: b.Server.Dir()}
	watch.poll()
	logged, fresh, was := int64(0), false, false
	deadline := time.Now().Add(tailTimeout)
	for logged < tailCommands || !fresh {
		writing, finished := watch.slice(ctx)
		// A snapshot holds the state from the moment it started, so count commands from that
		// moment.
		if logged += g.Interval().Ops; !was && (writing || finished) {
			logged, fresh = 0, false
		}
		fresh, was = fresh || finished, writing && !finished
		if ctx.Err() != nil || time.Now().After(deadline) {
			g.Stop()
			return 0, fmt.Errorf("the server never logged %d commands after a snapshot: %w",
				tailCommands, ctx.Err())
		}
	}
	b.Server.Kill()
	g.Stop() // returns an error because the server was killed
	return logged, nil
}

// firstRead reads one rank, and returns the board's size and the time since begin.
func (b *bench) firstRead(ctx context.Context, begin time.Time) (int, time.Duration, error) {
	c, err := b.Server.Dial(ctx, client.Options{})
	if err != nil {
		return 0, 0, err
	}
	defer c.Close()
	p, err := c.Owners(ctx, leaderboard.OwnersRequest{
		Board: b.names[0], Owners: []grid.ID{grid.ID(load.AppendOwner(nil, b.options.Members/2))},
	})
	took := time.Since(begin)
	if err != nil {
		return 0, 0, fmt.Errorf("read a rank after the restart: %w", err)
	}
	if len(p.Records) != 1 {
		return 0, took, nil
	}
	return p.Total, took, nil
}

// startRedis starts Redis and fills a leaderboard of the same size as Throng's. It returns nil if
// Redis is not installed.
func (b *bench) startRedis(ctx context.Context) (*redis.Server, error) {
	o := b.options
	if _, err := exec.LookPath(o.Redis); err != nil && o.Redis == Defaults().Redis {
		b.Logf("%s is not installed, so restarts are not compared", o.Redis)
		return nil, nil
	}
	dir, err := b.TempDir()
	if err != nil {
		return nil, err
	}
	r, err := redis.Start(ctx, o.Redis, dir)
	if err != nil {
		return nil, err
	}
	b.Defer(r.Kill)
	b.Env.Versions[r.Name] = r.Version
	_, err = load.Preload(ctx, []string{r.Addr}, load.Redis(b.names, o.Members), 1, o.Members)
	return r, err
}

// restartRedis times Redis's recovery from a snapshot plus the given number of commands.
func (b *bench) restartRedis(
	ctx context.Context, r *redis.Server, commands int64,
) (time.Duration, error) {
	if err := r.Rewrite(ctx); err != nil {
		return 0, err
	}
	plan := b.plan(conns, depth, 0, rand.Uint64())
	plan.Addrs, plan.Dialect = []string{r.Addr}, load.Redis(b.names, b.options.Members)
	plan.Source = load.First(int(commands/conns), plan.Source)
	if _, err := load.Complete(ctx, plan); err != nil {
		return 0, err
	}
	r.Kill()
	begin := time.Now()
	if err := r.Restart(ctx); err != nil {
		return 0, err
	}
	size, err := r.Do(ctx, "ZCARD", b.names[0])
	if err == nil && size[0] != strconv.Itoa(b.options.Members) {
		err = fmt.Errorf("%s has %s members after a restart", r.Name, size[0])
	}
	return time.Since(begin), err
}
