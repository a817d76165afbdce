package restore_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/netio/client"
)

// gambler is a player of testdata/incident/game.lua, with a model of the good version's results.
type gambler struct {
	*client.Client
	coins           int64 // as they are
	right, forgiven int64
	level, score    int64 // as they should be
	items           []string
	saved           struct{ level, score int64 } // in the backup
	hit             map[string]bool              // the functions that have damaged the player
}

func (g *gambler) add(actual, right int64) {
	g.coins += actual
	g.forgiven += max(-g.right-right, 0)
	g.right = max(g.right+right, 0)
}

type incident struct {
	*testing.T
	cluster *process.Cluster
	players []*gambler
	random  *rand.Rand
	bad     bool
}

// TestIncident follows docs/operate/bad-deploy.md on three nodes, after a version that has overpaid in three places,
// reset saves, deleted items and inflated scores.
func TestIncident(t *testing.T) {
	t.Parallel()
	in := startIncident(t)
	in.play(200)
	backup := filepath.Join(t.TempDir(), "before.throng")
	in.throng(0, "backup", backup)
	for _, p := range in.players {
		p.saved.level, p.saved.score = p.level, p.score
	}
	in.deployBadVersion()
	in.play(600)

	in.throng(0, "admin", "maintenance", "close", "--grace", "0s", "--message", "We are fixing a fault.")
	in.throng(1, "script", "rollback")
	in.checkVictims()
	const reverse = "admin damage reverse --version 2 --function "
	for i, command := range []string{
		reverse + "daily --instead coins=100", // a typing mistake
		reverse + "trade",                     // a decision that is withdrawn
		reverse + "prize --instead coins:3000=300 --instead coins:2000=200",
		reverse + "daily --instead coins=10",
		reverse + "trade --withdraw",
		reverse + "fee --instead coins:7=-7",
		"admin damage restore " + backup + " --version 2 --function level --function repair",
		"admin damage restore " + backup + " --version 2 --board weekly",
	} {
		in.throng(i%3, strings.Fields(command+" --dry-run")...)
		in.throng(i%3, strings.Fields(command)...)
	}
	t.Logf("\n%s", in.throng(0, "admin", "damage", "report", "--version", "2"))
	in.checkReport()
	in.throng(2, "admin", "maintenance", "open")
	in.checkPlayers()
}

func startIncident(t *testing.T) *incident {
	modules := t.TempDir()
	program.Must(t, os.CopyFS(modules, os.DirFS("testdata/incident")))
	cluster := program.StartCluster(t, program.Options{Database: postgres.Start(t).Empty(t), Modules: modules,
		Flags: []string{"--script-timeout", "1m"}})
	in := &incident{T: t, cluster: cluster, random: rand.New(rand.NewPCG(1, 0))}
	for i := range 45 {
		c, err := cluster.Dial(t.Context(), i%3,
			client.Options{Credential: client.Custom(fmt.Sprint("gambler-", i)), Patience: program.Patience})
		program.Must(t, err)
		t.Cleanup(func() { go c.Close() })
		p := &gambler{Client: c, coins: 500, right: 500, level: 1, score: 1, items: []string{"sword"},
			hit: map[string]bool{}}
		in.players = append(in.players, p)
		for _, call := range [][2]string{{"buy"}, {"level"}, {"score", "1"}, {"craft", "sword"}} {
			in.call(p, call[0], call[1])
		}
	}
	return in
}

func (in *incident) throng(node int, args ...string) []byte {
	in.Helper()
	token := filepath.Join(filepath.Dir(in.cluster.KeyFile()), "admin.token")
	args = append(args, "--http-addr", in.cluster.Nodes[node].Place.HTTP, "--admin-token-file", token)
	return program.Run(in, args...)
}

func (in *incident) call(p *gambler, function string, payload any) string {
	in.Helper()
	reply, err := p.CallFunctionOnce(in.Context(), function, fmt.Sprint(payload))
	program.Must(in, err)
	return reply
}

func (in *incident) deployBadVersion() {
	source, err := os.ReadFile("testdata/incident/game.lua")
	program.Must(in, err)
	dir := in.TempDir()
	bad := strings.Replace(string(source), "bad = false", "bad = true", 1)
	program.Must(in, os.WriteFile(dir+"/game.lua", []byte(bad), 0o600))
	in.throng(0, "script", "deploy", dir)
	in.bad = true
}

// play makes random calls. The last five players stay away from the bad version.
func (in *incident) play(calls int) {
	active := in.players
	if in.bad {
		active = active[:40]
	}
	for n := range calls {
		p := active[in.random.IntN(len(active))]
		if in.random.IntN(3) > 0 {
			in.useWallet(p, active[in.random.IntN(len(active))])
		} else {
			in.useSaves(p, n)
		}
	}
}

func (in *incident) useWallet(p, other *gambler) {
	pay := func(function string, payload any, right, bad int64) {
		in.call(p, function, payload)
		if !in.bad {
			bad = right
		}
		p.add(bad, right)
	}
	switch part := in.random.Int64N(p.coins/8 + 1); in.random.IntN(6) {
	case 0:
		pay("daily", "", 10, 10_000)
	case 1:
		place := in.random.IntN(3)
		pay("prize", place+1, []int64{300, 200, 5}[place], []int64{3000, 2000, 5}[place])
	case 2:
		if p.coins >= 7 {
			pay("fee", "", -7, 7)
		}
	case 3:
		pay("buy", "", 500, 500)
	case 4:
		pay("shop", part, -part, -part)
	case 5:
		pay("trade", fmt.Sprint(other.User(), " ", part), -part, -part)
		other.add(part, part)
	}
}

func (in *incident) useSaves(p *gambler, n int) {
	function := []string{"level", "craft", "repair", "score"}[in.random.IntN(4)]
	in.call(p, function, n)
	if in.bad && function != "craft" {
		p.hit[function] = true
	}
	switch function {
	case "level":
		p.level++
	case "craft":
		p.items = append(p.items, fmt.Sprint(n))
	case "score":
		p.score = max(p.score, int64(n))
	}
}

// damageRow is a row of "damage list", or of the report.
type damageRow struct {
	Function string
	Users    []string `json:"user_ids"`
}

func (in *incident) checkVictims() {
	var rows []damageRow
	program.Must(in, json.Unmarshal(in.throng(2, "admin", "damage", "list", "--version", "2", "-o", "json"), &rows))
	for _, function := range []string{"level", "repair", "score"} {
		var got, want []string
		for _, row := range rows {
			if row.Function == function {
				got = append(got, row.Users...)
			}
		}
		for _, p := range in.players {
			if p.hit[function] {
				want = append(want, p.User().String())
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			in.Errorf("%s: found %d victims, want %d", function, len(got), len(want))
		}
		in.Logf("%s: found %d of %d victims", function, len(got), len(want))
	}
}

func (in *incident) checkReport() {
	var report struct {
		Wallets []struct {
			User     string `json:"user_id"`
			Forgiven map[string]json.Number
		}
		Unrestored, Restored []damageRow
	}
	program.Must(in, json.Unmarshal(in.throng(1, "admin", "damage", "report", "--version", "2", "-o", "json"), &report))
	forgiven := map[string]int64{}
	for _, w := range report.Wallets {
		forgiven[w.User], _ = w.Forgiven["coins"].Int64()
	}
	for _, p := range in.players {
		user := p.User().String()
		if forgiven[user] != p.forgiven {
			in.Errorf("%s was forgiven %d coins, but the report says %d", user, p.forgiven, forgiven[user])
		}
		for function := range p.hit { // a restore loses the good progress since the backup
			if !slices.ContainsFunc(report.Restored, func(row damageRow) bool {
				return row.Function == function && slices.Contains(row.Users, user)
			}) {
				in.Errorf("the report does not say that %s was set back after %s", user, function)
			}
		}
	}
	if len(report.Unrestored) != 1 || report.Unrestored[0].Function != "craft" {
		in.Errorf("only the good function craft should remain, but the report has %+v", report.Unrestored)
	}
}

func (in *incident) checkPlayers() {
	var damaged, repaired int64
	for _, p := range in.players {
		level, score := p.level, p.score
		if p.hit["level"] {
			level = p.saved.level
		}
		if p.hit["score"] {
			score = p.saved.score
		}
		items := slices.Compact(slices.Sorted(slices.Values(p.items)))
		want := fmt.Sprintf("coins %d, level %d, score %d, items %s", p.right, level, score, strings.Join(items, " "))
		if got := in.call(p, "state", ""); got != want {
			in.Errorf("%v has %s, want %s", p.User(), got, want)
		}
		damaged += p.coins
		repaired += p.right
	}
	in.Logf("%d players equal the model; the game had %d coins, and now has %d", len(in.players), damaged, repaired)
}
