package peer

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }

func TestRatiosAreTakenWithinRounds(t *testing.T) {
	rs := rounds{
		throng: []sample{{rate: 30}, {rate: 20}, {rate: 100}},
		redis:  []sample{{rate: 10}, {rate: 20}, {rate: 50}},
	}
	if got := rs.ratios((*sample).getRate); !slices.Equal(got, []float64{3, 1, 2}) {
		t.Errorf("ratio %g", got)
	}
}

func TestWhatIsCompared(t *testing.T) {
	o := Defaults()
	o.Only = []string{"T4"}
	if o.wants("T3") || !o.wants("T4") || !o.wantsBoards() {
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
