package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/client"
)

// duelModule is a match whose ended pays both players. It has the condition under which that throws in between. The RPC
// ledger returns the caller's payments.
const duelModule = `import { defineMatch, serve } from "throng";
const duel = defineMatch({
  maxPlayers: 2,
  state: () => ({ seated: [] as string[] }),
  join: (match, player) => void match.state.seated.push(player.id),
  share: (state) => ({ seated: state.seated.length }),
  messages: { finish: (match) => match.end("over") },
  ended(match, reason) {
    const [first, second] = match.state.seated;
    match.nk.walletUpdate(first, { coins: 10 }, { reason }, true);
    if (%s) throw new Error("no prize\x1b[2J\n<b>for you");
    match.nk.walletUpdate(second, { coins: 5 }, { reason }, true);
  },
});
export const InitModule = serve({ duel }, (ctx, logger, nk, initializer) => {
  initializer.registerRpc("ledger", (ctx, logger, nk) =>
    nk.walletLedgerList(ctx.userId).items.map((e) => e.changeset.coins + " " + e.metadata.reason).join());
});`

// duels is a cluster that runs duelModule. Its players and commands use the first node, which is never killed.
type duels struct{ incident }

func startDuels(t *testing.T, database string) duels {
	c := startCluster(t, "--database-url", database, "--shards", "3")
	return duels{incident{c, t.TempDir(), filepath.Join(filepath.Dir(c.KeyFile()), "admin.token")}}
}

func (o duels) deployThrowingIf(condition string) {
	dir := o.TempDir()
	program.Must(o.T, os.WriteFile(dir+"/main.ts", fmt.Appendf(nil, duelModule, condition), 0o600))
	o.run("throng script deploy " + dir)
}

// duel is one match of duelModule.
type duel struct {
	id      string
	players []*client.Client
	seats   []*client.Match
}

func (o duels) start(code string) (d duel) {
	o.Helper()
	for i := range 2 {
		player, err := o.dial(0, fmt.Sprint("player-", code, i))
		program.Must(o.T, err)
		seat, err := player.Play(o.Context(), "duel", client.PlayOptions{Code: code})
		program.Must(o.T, err)
		program.Eventually(o.T, "the player is seated", func() bool {
			return string(seat.Shared().JSON()) == fmt.Sprintf(`{"seated":%d}`, i+1)
		})
		d.id = match.Name(seat.ID())
		d.players = append(d.players, player)
		d.seats = append(d.seats, seat)
	}
	return d
}

// finish ends a match, and returns once it has closed for its players.
func (o duels) finish(d duel) {
	o.Helper()
	program.Must(o.T, d.seats[0].SendMessage(o.Context(), "finish", nil))
	ctx, cancel := context.WithTimeout(o.Context(), program.Patience)
	defer cancel()
	for _, seat := range d.seats {
		var err error
		for err == nil {
			_, err = seat.Next(ctx)
		}
		if seat.Result() != "over" {
			o.Fatalf("the match has closed with %v and the result %q", err, seat.Result())
		}
	}
}

func (o duels) awaitLedgers(d duel, want ...string) {
	o.Helper()
	for i, player := range d.players {
		program.Await(o.T, "the player is paid", func() error {
			got, err := o.call(player, "ledger")
			if err != nil || got != want[i] {
				return fmt.Errorf("player %d has %q, %v; want %q", i, got, err, want[i])
			}
			return nil
		})
	}
}

// awaitUnsettled reads the list in pages of one match.
func (o duels) awaitUnsettled(want ...duel) {
	o.Helper()
	var ids []string
	for _, d := range want {
		ids = append(ids, d.id)
	}
	slices.Sort(ids)
	program.AwaitEvery(o.T, "the list of unsettled matches", time.Second, func() error {
		var got []string
		for cursor, more := "", true; more; more = cursor != "" {
			said, err := o.Nodes[0].Admin(o.Context(),
				"unsettled", "list", "--limit", "1", "--cursor", cursor, "-o", "json")
			if err != nil {
				return err
			}
			var page game.UnsettledList
			program.Must(o.T, json.Unmarshal(said, &page))
			for _, m := range page.Work {
				got = append(got, m.ID)
			}
			cursor = page.Cursor
		}
		if !slices.Equal(got, ids) {
			return fmt.Errorf("got %v, want %v", got, ids)
		}
		return nil
	})
}

// busyNode returns a node other than the first on which a gauge is above zero, or nil.
func (o duels) busyNode(gauge string) *process.Node {
	for _, n := range o.Nodes[1:] {
		if program.Scrape(o, n.Place.HTTP).Values[gauge] > 0 {
			return n
		}
	}
	return nil
}

// startElsewhere starts at least the given number of matches, and returns a node that hosts one and may be killed.
func (o duels) startElsewhere(count int) (all []duel, host *process.Node) {
	// At first, one node leads all shards.
	program.AwaitEvery(o.T, "another node hosts a match", time.Second, func() error {
		all = append(all, o.start(fmt.Sprint("duel", len(all))))
		host = o.busyNode("throng_matches_running")
		if len(all) < count || host == nil {
			return fmt.Errorf("%d matches are not enough", len(all))
		}
		return nil
	})
	return all, host
}

func (o duels) fails(script string, wants ...string) {
	o.Helper()
	said, err := o.shell(0, script)
	for _, want := range wants {
		if err == nil || !strings.Contains(said, want) {
			o.Errorf("%s: %v, want a failure with %q in:\n%s", script, err, want, said)
		}
	}
}

// wantPayments checks how many players the damage list has for a version.
func (o duels) wantPayments(version, players int) {
	o.Helper()
	o.run(fmt.Sprintf("throng admin damage list --version %d --function match:duel --out paid%[1]d.csv", version))
	list, err := os.ReadFile(fmt.Sprintf("%s/paid%d.csv", o.dir, version))
	program.Must(o.T, err)
	if got := strings.Count(string(list), "\n") - 1; got != players { // without the header
		o.Errorf("version %d has paid %d players, want %d", version, got, players)
	}
}

func TestOperatorSettlesMatches(t *testing.T) {
	t.Parallel()
	o := startDuels(t, postgres.Start(t).Empty(t))
	o.deployThrowingIf(`reason !== "stopped"`)
	all, _ := o.startElsewhere(3)
	for _, d := range all {
		o.finish(d)
	}
	named, discarded, rest := all[0], all[1], all[2:]

	stopped := o.start("stopped")
	o.fails("throng admin unsettled retry "+stopped.id, "is still running")
	o.run("throng admin match end "+stopped.id, "matches ended: 1")
	o.awaitLedgers(stopped, "10 stopped", "5 stopped")
	o.fails("throng admin unsettled retry", "either ids or --all")
	o.fails("throng admin match list --unsettled --version 1", "cannot be combined")

	const gauge = `throng_unsettled{kind="match"}`
	program.Eventually(t, "a match is unsettled", func() bool { return o.busyNode(gauge) != nil })
	o.awaitUnsettled(all...)
	host := o.busyNode(gauge)
	host.Kill()
	o.fails("throng admin unsettled list", "have not reported") // until the node counts as dead
	o.awaitUnsettled(all...)
	program.Must(t, host.Rejoin(t.Context()))
	o.awaitUnsettled(all...)

	const escaped = `no prize\x1b[2J\n<b>for you`
	o.run("throng admin unsettled list", named.id, "duel", "finished", escaped)
	o.run("throng admin match show "+named.id, escaped, `"seated":["`+named.players[0].User().String())
	o.says(0, "unsettled", "check")
	o.run("throng admin status", "throng admin unsettled list")
	o.fails("throng admin match end "+named.id, "see 'throng admin unsettled list'")
	o.fails("throng admin unsettled retry --all", escaped, "settled: 0")
	o.fails("throng admin unsettled discard "+named.id+" "+stopped.id, "no such")
	o.run("throng admin unsettled discard --all --dry-run", fmt.Sprint("would be discarded: ", len(all)))
	o.awaitUnsettled(all...)
	o.awaitLedgers(named, "10 finished", "")

	o.deployThrowingIf("false")
	o.run("throng admin unsettled retry "+named.id+" "+named.id, "settled: 1")
	o.run("throng admin match settle --discard "+discarded.id, "discarded: 1")
	o.run("throng admin unsettled retry --all", fmt.Sprint("settled: ", len(rest)))
	o.awaitUnsettled()
	for _, d := range append(rest, named) {
		o.awaitLedgers(d, "10 finished", "5 finished")
	}
	o.awaitLedgers(discarded, "10 finished", "")
	o.run("throng admin audit --action unsettled.retry", named.id)
	o.run("throng admin audit --action match.discard", discarded.id)
	if said, _ := o.shell(0, "throng admin status"); strings.Contains(said, "unsettled") {
		t.Errorf("the warning remains: %s", said)
	}
	// Each payment belongs to the version that has made it. The stopped match has paid twice.
	o.wantPayments(1, len(all)+2)
	o.wantPayments(2, len(all)-1)
}

func TestMatchEndsDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	for name, killsHost := range map[string]bool{"the node stays": false, "the node is killed": true} {
		t.Run(name, func(t *testing.T) { endDuringOutage(t, killsHost) })
	}
}

func endDuringOutage(t *testing.T, killsHost bool) {
	proxy, through := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	proxy.Up(t)
	o := startDuels(t, through)
	o.deployThrowingIf("false")
	all, host := o.startElsewhere(1)
	proxy.Down()
	for _, d := range all {
		began := time.Now()
		o.finish(d)
		took := time.Since(began)
		t.Log("the match has closed after", took)
		if took > 5*time.Second { // it takes one, and the rest is for a busy machine
			t.Error("the players have waited for the database")
		}
	}
	alive := slices.Clone(o.Nodes)
	if killsHost {
		host.Kill()
		alive = slices.DeleteFunc(alive, func(n *process.Node) bool { return n == host })
	}
	hosted := func() (count int) {
		for _, n := range alive {
			count += int(program.Scrape(t, n.Place.HTTP).Values["throng_matches_running"])
		}
		return count
	}
	program.Eventually(t, "the live nodes have all matches", func() bool { return hosted() == len(all) })
	proxy.Up(t)
	program.Eventually(t, "no match can pay again", func() bool { return hosted() == 0 })
	for _, d := range all {
		o.awaitLedgers(d, "10 finished", "5 finished")
	}
}
