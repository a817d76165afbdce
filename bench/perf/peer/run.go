package peer

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Members int      // members per leaderboard, at least 1
	Seconds float64  // measured time of each short run, up to load.SecondsMax
	Rounds  int      // runs per server and workload; 0 means 7
	Only    []string // entries of Comparisons and Workloads; empty means all
	Redis   string   // the redis-server program
	Addr    string   // an external server to use instead of starting Redis
	Beside  string   // optional program of a second server; the report notes if it is missing
}

const roundsDefault = 7

// Comparisons returns the IDs of the performance targets that are measured against Redis.
func Comparisons() []string { return []string{"T3", "T4", "T5", "T8", "T9"} }

// Workloads returns the names of the single workloads, such as "submit-50x1".
func Workloads() (names []string) {
	for _, c := range new(Options).comparisons() {
		names = append(names, c.name())
	}
	return names
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Members: 1_000_000, Seconds: 2, Redis: "redis-server"}
}

func (o *Options) wantsBoards() bool {
	return slices.ContainsFunc(o.comparisons(),
		func(c comparison) bool { return c.target != "T8" && c.target != "T9" })
}

const boards = 2

// settle is the pause between preloading and measuring.
const settle = 2 * time.Second

type bench struct {
	*runner.Runner
	options  *Options
	external *redis.Server // the server at Options.Addr
	names    []string      // leaderboard names
	rooms    []string

	throng *side
	peers  []*side // the Redis-compatible servers
	floor  *side   // the baseline server, or nil if no selected workload needs it
}

// Run runs the comparison. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	table := r.Config.Table(runtime.GOMAXPROCS(0)) // a single server's default shard count
	b := &bench{Runner: r, options: o,
		names: load.Boards(table, boards), rooms: load.Rooms(table, "room", load.TalkRooms)}
	if err := b.startPeers(ctx); err != nil {
		return err
	}
	if !o.wantsBoards() {
		return runner.Steps(ctx, b.prepare, b.startFloor, b.compare)
	}
	return runner.Steps(ctx, b.prepare, b.fill, b.startFloor, b.compare, b.sizes)
}

// borrow connects to an external server. It fails if the benchmark's keys already exist there.
func (b *bench) borrow(ctx context.Context) (err error) {
	if b.external, err = redis.At(ctx, b.options.Addr); err != nil {
		return err
	}
	var there []string
	for _, key := range slices.Concat(b.names, b.rooms) {
		n, err := b.external.Do(ctx, "EXISTS", key)
		if err != nil {
			return err
		}
		if !slices.Equal(n, []string{"0"}) {
			there = append(there, key)
		}
	}
	if len(there) > 0 {
		return fmt.Errorf("%s has keys that the benchmark would overwrite (%s); "+
			"use an empty server",
			b.external.Addr, strings.Join(there, " "))
	}
	return nil
}

// release deletes the benchmark's keys from the external server.
func (b *bench) release(ctx context.Context) error {
	keys := slices.Concat(b.names, b.rooms)
	if _, err := b.external.Do(ctx, append([]string{"DEL"}, keys...)...); err != nil {
		return fmt.Errorf("delete the bench's keys (%s): %w", strings.Join(keys, " "), err)
	}
	return nil
}

func (b *bench) prepare(ctx context.Context) error {
	if err := b.Start(ctx); err != nil {
		return err
	}
	b.throng = &side{name: "throng", addr: b.Server.Addr, child: b.Server.Process(),
		metric: b.Metric,
		boards: load.Throng(b.Server.Key, b.names, b.options.Members), chat: load.ThrongChat,
		signals: func(room string) func(int) load.Dialect {
			return load.ThrongSignals(b.Server.Key, room)
		},
		listener: load.ThrongListener}
	return nil
}

func (b *bench) fill(ctx context.Context) error {
	if err := b.Server.CreateBoards(ctx, b.names...); err != nil {
		return err
	}
	members := b.options.Members
	for _, s := range append([]*side{b.throng}, b.peers...) {
		b.Logf("%s: preloading %d boards of %d members", s.name, boards,
			members)
		rate, err := load.Preload(ctx, []string{s.addr}, s.boards, boards, members)
		if err != nil {
			return fmt.Errorf("%s: preload: %w", s.name, err)
		}
		b.Logf("%s: preloaded at %.0f/s", s.name, rate)
	}
	process.Pause(ctx, min(settle, load.Seconds(b.options.Seconds)))
	return nil
}

// sizes checks that all servers hold exactly the preloaded number of records.
func (b *bench) sizes(ctx context.Context) error {
	for _, name := range b.names {
		n, err := b.Server.Records(ctx, name)
		if err != nil {
			return err
		}
		whole, seen := n == b.options.Members, ""
		for _, p := range b.peers {
			card, err := p.server.Do(ctx, "ZCARD", name)
			if err != nil {
				return err
			}
			whole = whole && card[0] == strconv.Itoa(b.options.Members)
			seen += fmt.Sprintf(", %s in %s", card[0], p.name)
		}
		b.Check("board "+name+" is whole", whole,
			"%d records%s, want %d", n, seen, b.options.Members)
	}
	return nil
}

// startFloor starts the baseline server if a workload needs it. The server uses Throng's protocol.
func (b *bench) startFloor(ctx context.Context) error {
	if !slices.ContainsFunc(b.options.comparisons(), func(c comparison) bool { return c.floored }) {
		return nil
	}
	dir, err := b.TempDir()
	if err != nil {
		return err
	}
	s := *b.throng
	s.name, s.metric = "floor", b.Peer("floor", map[string]string{}).Metric
	s.child, s.addr, err = process.StartServer(ctx, process.Command{
		Name: b.Server.Program(), Args: []string{"bench", FloorCommand, dir}})
	if err != nil {
		return fmt.Errorf("start the floor server: %w", err)
	}
	b.floor = &s
	b.Defer(s.child.Kill)
	return nil
}

// FloorCommand is the throng bench subcommand that runs the baseline server of package floor. Its
// argument is a data directory.
const FloorCommand = "floor"
