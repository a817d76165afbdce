package scale

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

func smallOptions() Options {
	o := Defaults()
	o.Sessions, o.Seconds, o.Active, o.Stay, o.Sockets = 200, 1, 200, 10*time.Second, 1000
	return o
}

// TestLoadMachines runs the benchmark twice in parallel against one server, as two load machines would. The server must
// end up with one account per player.
func TestLoadMachines(t *testing.T) {
	t.Parallel()
	small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		r.Config.Admin = true
		program.Must(t, r.Start(ctx))
		external := r.Config
		external.Addr, external.ServerKeyFile = r.Server.Addr, r.Server.KeyFile()
		program.Must(t, load.Each(ctx, 2, 2, func(i int) error {
			o := smallOptions()
			o.Name, o.Machine, o.Machines, o.Stay = "trial", i+1, 2, 0
			result, err := runner.Do(ctx, "scale", external, o.Run)
			if err == nil && !result.OK {
				t.Errorf("machine %d: %+v", o.Machine, result.Checks)
			}
			return err
		}))
		metrics, err := r.Server.Get(ctx, "/metrics")
		r.Check("200 players and the probe have accounts",
			strings.Contains(string(metrics), "throng_state_things{kind=\"accounts\"} 201\n"), "%s", metrics)

		o := smallOptions()
		o.Name, o.Machines, o.Stay, o.PageDir = "trial", 2, 0, t.TempDir()
		_, failure := runner.Do(ctx, "scale", external, o.Run)
		written, _ := os.ReadFile(filepath.Join(o.PageDir, "report.json"))
		r.Check("a used name is refused, and the report says so",
			failure != nil && strings.Contains(string(written), "has already run"), "%v: %s", failure, written)
		return err
	})
}

// TestVerifyFindsLostWrites checks that verification detects missing writes. For each kind of write, it records two as
// acknowledged but sends only one.
func TestVerifyFindsLostWrites(t *testing.T) {
	t.Parallel()
	small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		o := smallOptions()
		b, err := o.start(ctx, r)
		program.Must(t, err)
		w := &worker{ctx: ctx, stats: newStats(), Game: b.Game}
		w.dialers = append(w.dialers, b.dial)
		s := w.newSession()
		w.welcome(s, time.Now())
		defer s.device.Close()
		for _, a := range actions {
			if a.stored != nil {
				program.Must(t, a.do(s, ctx, 1))
				w.unverified = append(w.unverified, write{&a, s.number, 1}, write{&a, s.number, 2})
			}
		}
		w.verify()
		got := w.take(order{}).Stats
		r.Check("half of the writes are lost", got.Verified == 6 && got.Lost == 3, "%+v", got)
		return nil
	})
}

func TestActionShares(t *testing.T) {
	picked := map[population.Kind]int{}
	for percentile := range 100 {
		picked[pickAction(percentile).name]++
	}
	for _, a := range actions {
		if picked[a.name] != a.percent {
			t.Errorf("%s is picked %d times in 100, want %d", a.name, picked[a.name], a.percent)
		}
	}
}

func TestFriendsAndRooms(t *testing.T) {
	g := Defaults().Game
	members := map[string]int{}
	for player := range 10 * g.spacing() * g.RoomSize {
		members[g.room(player)]++
		friends := g.friends(player)
		for i, friend := range friends {
			if friend == player || slices.Index(friends, friend) != i {
				t.Fatalf("player %d follows itself, or follows a friend twice", player)
			}
		}
		if len(friends) != g.Friends {
			t.Fatalf("player %d has %d friends", player, len(friends))
		}
	}
	for room, n := range members {
		if n != g.RoomSize {
			t.Errorf("room %s has %d members", room, n)
		}
	}
}

// TestVerdicts checks that failures count against latency, and that only bystanders decide their check and target.
func TestVerdicts(t *testing.T) {
	killed, refused := time.Now(), errors.New("refused")
	for _, bystanderFails := range []bool{false, true} {
		s := newStats()
		for range 98 {
			s.Requests.Record("save", 0, time.Millisecond, nil)
			s.Requests.Record(bystanders, 0, time.Millisecond, nil)
		}
		s.Requests.Record("chat", 0, 100*time.Millisecond, nil)
		s.Requests.Record(joins, 0, 900*time.Millisecond, nil)
		s.addRequest("save", killed, bystanderFails, refused)
		s.Dropped[2], s.Reconnected, s.Restored = 1, []time.Time{killed}, []time.Time{killed.Add(29 * time.Second)}
		r := report.New("")
		judgePlay(r, s)
		judgeKill(r, s, 2, killed)
		met := map[string]bool{}
		for _, target := range r.Targets {
			met[target.ID] = target.Met
		}
		want := map[string]bool{"T25 chat": true, "T25 join": true, "T25 save": false,
			"T26 bystanders": !bystanderFails}
		if !slices.Contains(r.Notes, "T25 score was not measured: raise --active or --seconds") {
			t.Errorf("notes: %q", r.Notes)
		}
		if !maps.Equal(met, want) || r.OK == bystanderFails {
			t.Errorf("a bystander fails: %t; got %+v and %+v", bystanderFails, r.Targets, r.Checks)
		}
	}
}

func TestReturnsExcludeOrdinaryPlay(t *testing.T) {
	r := report.New("")
	reportReturns(r, effort{seconds: 20, commands: 900}, effort{seconds: 10, commands: 100}, 100)
	if r.Metrics[0].Value != 7 || r.Metrics[1].Value != 9 {
		t.Errorf("want 7 commands, and 9 with ordinary play: %+v", r.Metrics)
	}
}

func TestBystanders(t *testing.T) {
	joined := time.UnixMilli(1000)
	s := session{since: joined.UnixMilli()}
	if !s.isBystander(joined) || s.isBystander(joined.Add(-time.Second)) {
		t.Error("a player must be a bystander from the end of the first join")
	}
	if s.victim = true; s.isBystander(joined) {
		t.Error("a victim is a bystander")
	}
}

// A request that waits for two seconds is plotted when it was due, not when it ended.
func TestLatencyPlot(t *testing.T) {
	line := timeline{points: []point{{end: 1000, seconds: 1}, {end: 2000, seconds: 2}, {end: 4000, seconds: 4}}}
	saves := population.Samples{}
	saves.Record("save", 1500*time.Millisecond, 2*time.Second, nil)
	saves.Record("save", 4100*time.Millisecond, time.Second, nil)
	p := line.plotLatency("saves", saves, "save")
	if want := "100.0,140.0 200.0,0.0 400.0,70.0 "; p.Line != want {
		t.Errorf("got %q, want %q", p.Line, want)
	}
}

func TestIdentifyReplacesCachedPlayers(t *testing.T) {
	w := new(worker)
	for _, player := range []int{0, len(w.identities), 0, 0} {
		if got, want := w.identify(player), w.user(player); got.id != want || got.text != want.String() {
			t.Errorf("player %d is %+v, want %v", player, got, want)
		}
	}
}
