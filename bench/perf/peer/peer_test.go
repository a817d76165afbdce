package peer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }

// Ratios are taken within rounds. T9 uses the floor, and the other targets the fastest peer.
func TestTargetsChooseTheirPeer(t *testing.T) {
	of := func(name string, a, b, c float64) series {
		return series{&side{name: name, server: &redis.Server{Name: strings.Fields(name)[0]}},
			[]sample{{rate: a}, {rate: b}, {rate: c}}}
	}
	rs := &rounds{throng: of("throng", 30, 20, 100), floor: of("floor", 60, 40, 200)}
	rs.addPeer(of("valkey", 1, 1, 900))
	rs.addPeer(of("valkey threaded", 30, 20, 50))
	rs.addPeer(of("redis", 10, 20, 50))
	r := report.New("")
	for _, c := range (&Options{Only: []string{"T3", "submit-50x1", "fan-out-4x1"}}).comparisons() {
		rs := *rs
		if !c.floored {
			rs.floor = series{}
		}
		c.judge(r, &rs)
	}
	var got []string
	for _, x := range r.Targets {
		got = append(got, fmt.Sprint(x.Want, x.Runs, x.Floor))
	}
	want := []string{"≥ 3 × Valkey threaded[1 1 2] 0", "≥ 1.2 × Valkey threaded[1 1 2] 2",
		"≥ 0.85 × the floor[0.5 0.5 0.5] 0"}
	if !slices.Equal(got, want) || len(rs.peers) != 2 {
		t.Errorf("%q, with %d peers", got, len(rs.peers))
	}
}

func startBeside(t *testing.T, program string) *report.Report {
	o := Defaults()
	o.Beside = program
	r, err := runner.Do(t.Context(), "", runner.Config{}, func(ctx context.Context, r *runner.Runner) error {
		return (&bench{Runner: r, options: &o}).startPeers(ctx)
	})
	if err != nil || !r.OK {
		t.Fatalf("%+v, %v", r, err)
	}
	return r
}

func TestMissingValkeyIsReported(t *testing.T) {
	for _, program := range []string{"", "./missing", "redis-server"} {
		var table strings.Builder
		r := startBeside(t, program)
		if r.WriteTable(&table); len(r.Peers) != 1 || !strings.Contains(table.String(), "Valkey was not measured") {
			t.Errorf("beside %q:\n%s", program, &table)
		}
	}
}

func TestValkeyRunsWithAndWithoutThreads(t *testing.T) {
	_, err := exec.LookPath("valkey-server")
	needs.Met(t, err)
	r := startBeside(t, "valkey-server")
	if len(r.Notes) != 0 || len(r.Peers) != 3 ||
		r.Peers[1].Config["io-threads"] != "1" || r.Peers[2].Config["io-threads"] == "1" {
		t.Errorf("%+v", r)
	}
}

func TestWhatIsCompared(t *testing.T) {
	o := Defaults()
	o.Only = []string{"T4"}
	if len(o.comparisons()) != 2 || !o.wantsBoards() {
		t.Errorf("%+v", o)
	}
	if o.Only = []string{"T8"}; o.wantsBoards() {
		t.Errorf("%+v", o)
	}
}

// The load generator can submit scores and read ranks on a real Redis.
func TestLoadAgainstRedis(t *testing.T) {
	r := startRedis(t)
	const members = 500
	s := side{name: "redis", addr: r.Addr, child: r.Process, boards: load.Redis(load.Boards(nil, boards), members)}
	if _, err := load.Preload(t.Context(), []string{r.Addr}, s.boards, boards, members); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []load.Kind{load.Submit, load.Rank, load.Around} {
		g, err := load.Start(t.Context(), load.Plan{
			Addrs: []string{r.Addr}, Conns: 4, Depth: 8, Dialect: s.boards,
			Source: load.First(500, load.Random(kind, boards, members)),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Wait(); err != nil {
			t.Errorf("kind %d: %v", kind, err)
		}
	}
}

// On a real Redis, room members receive chat messages and subscribers receive every published message.
func TestChatAgainstRedis(t *testing.T) {
	r := startRedis(t)
	const talkers, each = 4, 50
	talk := func(int, *rand.Rand) load.Source {
		left := each
		return func() (load.Op, bool) { left--; return load.Op{Kind: load.Say}, left >= 0 }
	}
	g, err := load.Start(t.Context(), load.Plan{Addrs: []string{r.Addr}, Conns: talkers, Depth: 8, Sliding: true,
		Dialect: load.RedisChat(load.Rooms(nil, "room", 1)), Source: talk})
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	s := g.Interval()
	// A member stops reading once its own messages are acknowledged, so it may miss later pushes.
	if s.Ops != talkers*each || s.Pushes < each {
		t.Errorf("%d messages, %d heard", s.Ops, s.Pushes)
	}
	a, err := load.Listen(t.Context(), r.Addr, 3, func(int) load.Listener { return load.RedisListener("large") })
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	g, err = load.Start(t.Context(), load.Plan{Addrs: []string{r.Addr}, Conns: 2, Depth: 4, Sliding: true,
		Dialect: load.RedisSignals("large"), Source: talk})
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	if err := a.Await(t.Context(), 2*each, time.Minute); err != nil {
		t.Error(err)
	}
}

func startRedis(t *testing.T) *redis.Server {
	r, err := redis.Start(t.Context(), "redis-server", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Kill)
	return r
}

// On an external Redis server, the benchmark removes the keys that it created and leaves all others.
func TestABorrowedServer(t *testing.T) {
	ctx, r := t.Context(), startRedis(t)
	b := &bench{options: &Options{Addr: r.Addr}, names: []string{"board"}, rooms: []string{"room"}}
	do := func(args ...string) []string {
		words, err := r.Do(ctx, args...)
		if err != nil {
			t.Fatal(err)
		}
		return words
	}
	do("SET", "theirs", "1")
	if err := b.borrow(ctx); err != nil {
		t.Fatal(err)
	}
	do("SET", "room", "1")
	if err := b.borrow(ctx); err == nil || !strings.Contains(err.Error(), "overwrite (room)") {
		t.Errorf("with a key in the way: %v", err)
	}
	if err := b.release(ctx); err != nil || !slices.Equal(do("KEYS", "*"), []string{"theirs"}) {
		t.Errorf("%v; left are %v", err, do("KEYS", "*"))
	}
	do("CONFIG", "SET", "requirepass", "secret")
	if err := b.borrow(ctx); err == nil || !strings.Contains(err.Error(), "requires a password") {
		t.Errorf("with a password: %v", err)
	}
	if r.Kill(); b.release(ctx) == nil {
		t.Error("keys that were left behind are not told of")
	}
}
