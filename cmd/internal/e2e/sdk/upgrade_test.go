package sdk_test

import (
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

// moveEvery leaves CPU time for the nodes' restarts, but lets many moves fall into each of them.
const moveEvery = 100 * time.Millisecond

// contestant is a player in a match of testdata/upgrade.
type contestant struct {
	*player
	session string
	moves   atomic.Int64 // acknowledged
}

// run makes moves until stop is raised. The match answers with its count of the player's moves, so a move that was lost
// or applied twice shows in the next answer.
func (p *contestant) run(stop signal) {
	for n := int64(1); stop.Err() == nil; n++ {
		a := p.start("ask", "move", "null").wait()
		if count, _, _ := strings.Cut(a.Value, " "); number(count) != n {
			p.t.Errorf("%s: move %d got %q and %+v", p.d.name, n, a.Value, a.Error)
			return
		}
		p.moves.Store(n)
		time.Sleep(moveEvery)
	}
}

// upgrade is a cluster with durable matches, each of which has one player of each SDK.
type upgrade struct {
	*testing.T
	cluster *process.Cluster
	players []*contestant
}

// testUpgradeUnderPlay upgrades three nodes of the release in root, rolls them back, upgrades them again and finalises.
// Players on that release's SDKs make moves all the time.
func testUpgradeUnderPlay(t *testing.T, root string, with []sdk) {
	t.Parallel()
	old, err := program.Build(root, program.Link)
	program.Must(t, err)
	u := startUpgrade(t, old, with)
	stop := newSignal(t)
	var playing sync.WaitGroup
	defer playing.Wait()
	defer stop.raise()
	for _, p := range u.players {
		playing.Go(func() { p.run(stop) })
	}
	u.check("started")
	u.roll("upgraded", program.Path(t))
	u.roll("rolled back", old)
	u.roll("upgraded again", program.Path(t))
	u.adminSays(fmt.Sprintf("raised from %d to ", program.LastRelease), "finalise", "--dry-run")
	u.adminSays("from now on", "finalise")
	u.check("finalised")
	stop.raise()
	playing.Wait()
	for i := 0; i < len(u.players); i += len(with) {
		u.players[i].do("ask", "finish", "null")
	}
	u.checkEndings()

	n := u.cluster.Nodes[2]
	program.Must(t, n.Stop(t.Context()))
	n.Use(old)
	err = n.Start(t.Context())
	if err == nil || !strings.Contains(err.Error(), "feature level ") {
		t.Fatalf("the last release after finalising: %v", err)
	}
	t.Logf("the last release refuses to start: %v", err)
}

func startUpgrade(t *testing.T, old string, with []sdk) *upgrade {
	var drivers []*driver
	for _, s := range with {
		drivers = append(drivers, s.start(t))
	}
	// Only the nodes get the old program, so the admin commands are the current ones.
	c := program.NewCluster(t, program.Options{Database: postgres.Start(t).Empty(t), Modules: "testdata/upgrade",
		Flags: []string{"--script-timeout", "1m", "--session-grace", "10m"}})
	for _, n := range c.Nodes {
		n.Use(old)
	}
	program.Must(t, c.Start(t.Context()))
	u := &upgrade{T: t, cluster: c}
	for range c.Nodes {
		code := unique()
		for _, d := range drivers {
			p := d.logIn(t, login{timeout: 2 * program.Patience}, c.Addrs()...)
			p.do("join", "play", "table", code)
			u.players = append(u.players, &contestant{player: p, session: p.do("session")})
		}
	}
	return u
}

// roll restarts the nodes one at a time with another program.
func (u *upgrade) roll(what, to string) {
	for _, n := range u.cluster.Nodes {
		program.Must(u.T, n.Stop(u.Context()))
		n.Use(to)
		program.Must(u.T, n.Rejoin(u.Context()))
		u.check(fmt.Sprintf("node %d %s", n.Number(), what))
	}
}

// check waits until every player has made more moves in the same session, and compares the replicas.
func (u *upgrade) check(step string) {
	var moves int64
	for _, p := range u.players {
		want := p.moves.Load() + 3
		p.await(func() bool { return u.Failed() || p.moves.Load() >= want },
			func() string { return fmt.Sprintf("%s: %s gets no answers", step, p.d.name) })
		p.gets(p.session, "session")
		p.sees("match close")
		moves += p.moves.Load()
	}
	u.compareReplicas()
	if u.Failed() {
		u.Fatalf("failed at the step %q", step)
	}
	u.Logf("%s: %d players in their seats, %d moves acknowledged, equal digests", step, len(u.players), moves)
}

func (u *upgrade) compareReplicas() {
	program.Await(u, "all replicas are back", func() error { return u.cluster.Replicated(u.Context()) })
	const groups = 4 // three shards and the meta group
	said := u.adminSays(" at ", "shards", "--digests")
	if strings.Contains(said, "DIFFER") || strings.Count(said, " at ") != groups {
		u.Errorf("the replicas differ, or some digests are missing:\n%s", said)
	}
}

func (u *upgrade) adminSays(want string, args ...string) string {
	out, err := u.cluster.Nodes[0].Admin(u.Context(), args...)
	if !strings.Contains(string(out), want) {
		u.Fatalf("admin %q does not say %q: %v\n%s", args, want, err, out)
	}
	return string(out)
}

// checkEndings checks that the matches have ended, and that each move and each prize is in a wallet once.
func (u *upgrade) checkEndings() {
	backend, err := u.cluster.Dial(u.Context(), 0, client.Options{Patience: program.Patience})
	program.Must(u.T, err)
	defer backend.Close()
	for _, p := range u.players {
		p.sees("ended match ", "match.finished over")
	}
	// A match that still runs could pay again.
	program.Eventually(u, "no match runs", func() bool {
		for _, n := range u.cluster.Nodes {
			if m, err := n.Metrics(u.Context()); err != nil || m["throng_matches_running"] > 0 {
				return false
			}
		}
		return true
	})
	for _, p := range u.players {
		got, err := backend.Wallet(u.Context(), id(p.user))
		program.Must(u.T, err)
		if want := (wallet.Amounts{"moves": p.moves.Load(), "coins": p.moves.Load()}); !maps.Equal(got, want) {
			u.Errorf("%s: the wallet has %v, want %v", p.d.name, got, want)
		}
		reconnects := len(p.events("state connected"))
		u.Logf("%s: %d moves, %d reconnects, wallet %v", p.d.name, p.moves.Load(), reconnects, got)
	}
	u.compareReplicas()
}
