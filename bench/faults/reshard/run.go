package reshard

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/agedgame"
	"github.com/thronggrid/throng/bench/internal/ranked"
	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

// Options configures the benchmark.
type Options struct {
	Records int           // records to preload, over all leaderboards
	Rooms   int           // rooms to preload, with one message each
	Aged    int           // accounts of an aged game to add, or 0
	Load    string        // one of Loads
	Rate    float64       // score writes a second
	Samples int           // the migrations are repeated until each p99 has this many samples
	Quiet   time.Duration // how long to measure before and after the migrations
	Kill    bool          // kill leaders during migration
}

const (
	nodes, shards = 3, 4
	// Boards is the number of leaderboards that hold the records.
	Boards = 100
	// added is the number of shards to add.
	added = 4
)

// removed lists the initial shards that are removed under load.
var removed = []string{"1", "2"}

// removedAlone is the shard that is removed after the players stop writing, to measure migration at
// full speed.
const removedAlone = "3"

// Defaults returns the default options.
func Defaults() Options {
	// With 1,000 samples, ten lie above the p99.
	return Options{Records: 2_000_000, Rooms: 1000, Load: gameLoad, Rate: 500, Samples: 1000,
		Quiet: 20 * time.Second}
}

const migrationTimeout = 10 * time.Minute

type bench struct {
	*runner.Runner
	options *Options
	load    *steady.Load
	ranked  ranked.Boards
	aged    *agedgame.Game // nil unless Options.Aged is set
	killing bool           // whether leaders are killed during the current migration
	kills   []kill

	shardOf map[string]int // where each known leaderboard was after the latest migration
	before  phase
	after   phase
	adds    []phase
	removes []phase
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	b := &bench{Runner: r, options: o,
		ranked: ranked.Boards{Prefix: "moving", Count: Boards, Members: o.Records / Boards}}
	if o.Load == gameLoad {
		err = steady.PrepareMatches(r)
		if err != nil {
			return err
		}
	}
	if o.Aged > 0 {
		err = b.startAged(ctx)
	} else {
		err = r.StartBalanced(ctx, nodes, shards)
	}
	if err != nil {
		return err
	}
	if err := b.fill(ctx); err != nil {
		return fmt.Errorf("create the data to migrate: %w", err)
	}
	err = runner.Steps(ctx, b.startLoad, b.locate, b.measure)
	if err != nil {
		return err
	}
	if err := b.load.Conclude(ctx); err != nil {
		return err
	}
	freeze, err := b.freeze(ctx)
	if err != nil {
		return err
	}
	alone, err := b.move(ctx, "--remove-shard", removedAlone, "--rate", "1GiB")
	if err != nil {
		return err
	}
	wrong, err := b.compare(ctx)
	if err != nil {
		return fmt.Errorf("read the migrated data: %w", err)
	}
	b.Check("boards rank all owners as a model does, and rooms have their messages",
		len(wrong) == 0, "%d differ: %.500s", len(wrong), strings.Join(wrong, "; "))
	if b.aged != nil {
		wrong, err = b.aged.Verify(ctx, b.Server)
		if err != nil {
			return err
		}
		b.Check("the aged game's history is unchanged", len(wrong) == 0,
			"%d differ%s", len(wrong), report.Examples(wrong))
	}
	b.ask(ctx, "check", "every slot is served, and all replicas are equal")
	b.ask(ctx, "verify", "compared slot by slot, no replica differs")
	b.conclude(alone, freeze)
	return nil
}

// startAged starts the cluster with a database, which the old chats need, and writes an aged game.
// Checkpoints are off, so that the migration is measured alone.
func (b *bench) startAged(ctx context.Context) error {
	database, err := b.StartPostgres(ctx)
	if err != nil {
		return err
	}
	b.Config.Args = append(b.Config.Args,
		"--database-url", database.URL(), "--checkpoint-interval", "0")
	err = b.StartBalanced(ctx, nodes, shards)
	if err != nil {
		return err
	}
	b.Logf("generating an aged game with %d accounts", b.options.Aged)
	b.aged = agedgame.New(1, b.options.Aged)
	return b.aged.Write(ctx, b.Server)
}

// freeze returns the longest time for which a migration blocked writes to any slot.
func (b *bench) freeze(ctx context.Context) (longest time.Duration, err error) {
	for _, n := range b.Cluster.Nodes {
		counted, err := n.Metrics(ctx)
		if err != nil {
			return 0, err
		}
		longest = max(longest, load.Seconds(counted["throng_slots_longest_freeze_seconds"]))
	}
	return longest, nil
}

// ask runs an admin command, and adds a check to the report that passes if the command succeeded.
func (b *bench) ask(ctx context.Context, command, finds string) {
	said, err := b.Cluster.Nodes[0].Admin(ctx, command)
	detail := strings.TrimSpace(string(said))
	if err != nil {
		detail += ": " + err.Error()
	}
	b.Check(finds, err == nil, "%s", detail)
}

// measure runs the phases under load.
func (b *bench) measure(ctx context.Context) error {
	process.Pause(ctx, b.options.Quiet/4) // let the cluster settle after preloading
	b.before = b.rest(ctx)
	b.killing = b.options.Kill
	err := b.addAndRemove(ctx, added, strings.Join(removed, ","))
	if err != nil {
		return err
	}
	if b.options.Kill {
		err = b.finishKills(ctx)
	} else {
		err = b.repeat(ctx)
	}
	if err != nil {
		return err
	}
	b.after = b.rest(ctx)
	return nil
}

func (b *bench) addAndRemove(ctx context.Context, add int, remove string) error {
	p, err := b.move(ctx, "--add-shards", strconv.Itoa(add))
	if err != nil {
		return err
	}
	b.adds = append(b.adds, p)
	p, err = b.move(ctx, "--remove-shard", remove)
	if err != nil {
		return err
	}
	b.removes = append(b.removes, p)
	return nil
}

// repeatsMax ends the repetitions of a run whose rate is too low for enough samples.
const repeatsMax = 20

// repeat adds two shards and removes them again, until each p99 has enough samples. With little
// data, one migration is over too soon.
func (b *bench) repeat(ctx context.Context) error {
	for i := 0; i < repeatsMax && b.fewestSamples() < b.options.Samples; i++ {
		first := shards + added + 2*i
		err := b.addAndRemove(ctx, 2, fmt.Sprintf("%d,%d", first, first+1))
		if err != nil {
			return err
		}
	}
	return nil
}

// rest lets the players play while no slots are migrating.
func (b *bench) rest(ctx context.Context) phase {
	from := time.Now()
	process.Pause(ctx, b.options.Quiet)
	return phase{from: from, to: time.Now()}
}

// move runs throng admin reshard, and waits until the migration completes.
func (b *bench) move(ctx context.Context, flags ...string) (p phase, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, migrationTimeout,
		fmt.Errorf("migration did not finish within %v", migrationTimeout))
	defer cancel()
	b.Logf("throng admin reshard %s", strings.Join(flags, " "))
	p.from = time.Now()
	if b.killing {
		flags = append(flags, "--rate", killRate)
	}
	plan, err := process.Decode[struct{ Moves, Bytes int }](b.Cluster.Nodes[0].Admin(ctx,
		append([]string{"reshard", "--yes", "-o", "json"}, flags...)...))
	if err != nil {
		return p, err
	}
	begin := time.Now()
	if err := b.await(ctx); err != nil {
		return p, err
	}
	p.to = time.Now()
	p.took = p.to.Sub(begin)
	p.bytes = float64(plan.Bytes)

	was := b.shardOf
	err = b.locate(ctx)
	if err != nil {
		return p, err
	}
	p.moved = map[grid.Slot]bool{}
	for board, records := range b.boards() {
		if b.shardOf[board] != was[board] {
			p.moved[grid.SlotOf(board)] = true
			p.records += float64(records)
		}
	}
	b.Logf("%d slots moved in %.1f s, with %.0f records", plan.Moves, p.took.Seconds(), p.records)
	return p, nil
}

// await waits for migration to complete, killing leaders if b.killing is set.
func (b *bench) await(ctx context.Context) error {
	for ctx.Err() == nil {
		m, err := b.Cluster.Nodes[0].Migration(ctx)
		switch {
		case err != nil && !b.killing:
			return err
		case err == nil && m.Left == 0:
			return nil
		case err == nil && b.killing:
			if err := b.kill(ctx, m.Next); err != nil {
				return err
			}
		}
		process.Pause(ctx, pollEvery)
	}
	return context.Cause(ctx)
}

const pollEvery = 100 * time.Millisecond

// boards returns the number of preloaded records on each leaderboard, including the players' own.
func (b *bench) boards() map[string]int {
	records := map[string]int{}
	for _, w := range b.load.Writers {
		records[w.Board] = 0
	}
	for i := range Boards {
		records[b.ranked.Name(i)] = b.ranked.Members
	}
	if b.aged != nil {
		for _, board := range agedgame.Boards() {
			records[board] = b.aged.BoardRecords()
		}
	}
	return records
}

// locate looks up the shard of each leaderboard.
func (b *bench) locate(ctx context.Context) error {
	all := map[string]int{}
	for board := range b.boards() {
		path := fmt.Sprintf("/admin/cluster?slot=%d", grid.SlotOf(board))
		// Of hundreds of requests, one may time out on a busy machine.
		err := process.Retry(ctx, process.ReadyWait, pollEvery, func(ctx context.Context) error {
			at, err := process.Decode[struct{ Place struct{ Shard int } }](
				b.Cluster.Nodes[0].Get(ctx, path))
			all[board] = at.Place.Shard
			return err
		})
		if err != nil {
			return err
		}
	}
	b.shardOf = all
	return nil
}

func (b *bench) fill(ctx context.Context) error {
	o := b.options
	b.Logf("creating %d records on %d boards, and %d rooms", o.Records, Boards, o.Rooms)
	if err := b.ranked.Fill(ctx, b.Cluster); err != nil {
		return err
	}
	backend, err := b.Cluster.Dial(ctx, 0, client.Options{})
	if err != nil {
		return err
	}
	defer backend.Close()
	return load.Each(ctx, o.Rooms, conns, func(i int) error {
		room, err := backend.Join(ctx, roomName(i), client.JoinOptions{})
		if err == nil {
			_, err = room.Send(ctx, roomName(i))
		}
		if err == nil {
			err = room.Leave(ctx)
		}
		return err
	})
}

const conns = 16

func roomName(i int) string { return fmt.Sprintf("room-%05d", i) }
