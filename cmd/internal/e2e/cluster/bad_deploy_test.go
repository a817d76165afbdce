package cluster_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/client"
)

// dailyModule pays the given reward, and runs further code in the RPC daily.
const dailyModule = `local nk = require("nakama")
local function save(c, collection, key, level)
  nk.storage_write({{collection = collection, key = key, user_id = c.user_id, value = {level = level}}})
end
nk.register_rpc(function(c) nk.wallet_update(c.user_id, {coins = %d}, {}, true) %s end, "daily")
nk.register_rpc(function(c, n) nk.wallet_update(c.user_id, {coins = tonumber(n)}, {}, true) end, "shop")
nk.register_rpc(function(c, n) save(c, "saves", "main", n) end, "play")
nk.register_rpc(function(c, n) save(c, "options", "main", n) end, "configure")
nk.register_rpc(function(c)
  local out = tostring(nk.account_get_id(c.user_id).wallet.coins)
  for _, collection in ipairs({"saves", "options"}) do
    for _, o in ipairs(nk.storage_list(c.user_id, collection, 10)) do out = out .. " " .. o.value.level end
  end
  return out
end, "show")`

// During the bad deploy, each player makes one list of calls. The result has the coins, saves and options.
var badDeployCases = []struct{ calls, want string }{
	{"daily", "20 1"},
	{"daily,shop 500,daily,configure 7", "530 1 7"},
	{"daily,shop -4000", "0 1"},
	{"daily,shop -4000,shop 500", "500 1"},
	{"daily,shop -15", "5 1"},
	{"play 2,shop 500,shop -20", "490 2"},
}

// TestBadDeployRunbook runs the commands of the runbook, and kills a node during the reversal.
func TestBadDeployRunbook(t *testing.T) {
	ctx := t.Context()
	c := startCluster(t, "--database-url", postgres.Start(t).Empty(t), "--shards", "3")
	o := incident{c, t.TempDir(), filepath.Join(filepath.Dir(c.KeyFile()), "admin.token")}
	players := make([]*client.Client, 50*len(badDeployCases))
	o.deploy(10, "")
	server := game.Node{Addr: o.Addrs()[0], Key: o.Key}
	program.Must(t, server.Login("tester-quinn"), load.Each(ctx, len(players), 8, func(i int) (err error) {
		if players[i], err = o.dial(i/7%3, fmt.Sprint("player-", i)); err == nil {
			_, err = o.call(players[i], "daily,play 1")
		}
		return err
	}))
	o.run("throng backup --with-records before.throng")
	o.deploy(10000, `save(c, "saves", "main", "lost") save(c, "saves", "junk", "junk")`)
	program.Must(t, load.Each(ctx, len(players), 8, func(i int) error {
		_, err := o.call(players[i], badDeployCases[i%len(badDeployCases)].calls)
		return err
	}))
	untouched := func() string {
		user := players[len(players)-1].User().String()
		return fmt.Sprint(server.Do(t, `wallet.ledger {"user":"`+user+`"}`),
			server.Do(t, `storage.list {"collection":"saves","owner":"`+user+`"}`))
	}
	before := untouched()

	text, err := os.ReadFile(filepath.Join(program.Root(t), "docs/operate/bad-deploy.md"))
	program.Must(t, err)
	steps, err := page.Parse("bad-deploy.md", string(text))
	program.Must(t, err)
	o.run(steps[0].Text, "the game is closed")
	o.run(steps[1].Text)
	o.run(steps[2].Text)
	o.run(steps[3].Text, "daily", "250")

	interrupted := make(chan error)
	go func() { _, err := o.shell(2, "timeout 15 bash -ec '"+steps[4].Text+"'"); interrupted <- err }()
	list, err := os.ReadFile(o.dir + "/players.csv") // in the order of the reversal
	program.Must(t, err)
	first, last := strings.Fields(string(list))[1], strings.Fields(string(list))[250]
	awaitReversal(t, server, first)
	o.Nodes[2].Kill()
	o.run(steps[4].Text)
	o.run(steps[5].Text, "players who would change: 250", "players changed: 250")
	program.Must(t, o.Nodes[2].Rejoin(ctx))
	t.Logf("the interrupted reversal: %v", <-interrupted)
	o.run(steps[4].Text, "players changed: 0")
	o.run(steps[5].Text, "players changed: 0")

	if _, err := o.dial(2, "player-0"); !errors.Is(err, maintenance.ErrClosed) {
		t.Errorf("a player on the restarted node: %v", err)
	}
	tester, err := o.dial(2, "tester-quinn")
	program.Must(t, err)
	if got, err := o.call(tester, "daily,show"); got != "10" {
		t.Errorf("the tester has %q, %v", got, err)
	}
	o.run(steps[7].Text, "daily", "Forgiven") // this game has no board for step 6
	o.run(steps[8].Text, "the game is open")
	for i, p := range players { // they reconnect by themselves
		c := badDeployCases[i%len(badDeployCases)]
		if got, err := o.call(p, "show"); got != c.want {
			t.Fatalf("after %s: %q, %v, want %q", c.calls, got, err, c.want)
		}
	}
	if after := untouched(); after != before {
		t.Errorf("another player's data has changed from\n%s\nto\n%s", before, after)
	}
	o.run(`curl -s -H "Authorization: Bearer $(cat $THRONG_ADMIN_TOKEN_FILE)" `+
		"$THRONG_HTTP_ADDR/admin/players/history?user_id="+last, "wallet.reverse", "storage.restore")
	for _, action := range []string{"maintenance.close", "modules.rollback", "wallet.reverse", "storage.restore",
		"maintenance.open"} {
		o.run("throng admin audit --action "+action, action+" ")
	}
}

// incident is a cluster, with the operator's directory and token file.
type incident struct {
	*testCluster
	dir, token string
}

func (o incident) shell(node int, script string) (string, error) {
	cmd := exec.CommandContext(o.Context(), "bash", "-ec", script)
	cmd.Dir, cmd.Env = o.dir, append(os.Environ(), "BACKUP=before.throng",
		"THRONG_HTTP_ADDR="+o.Nodes[node].Place.HTTP, "THRONG_ADMIN_TOKEN_FILE="+o.token)
	said, err := cmd.CombinedOutput()
	return string(said), err
}

func (o incident) run(script string, wants ...string) {
	o.Helper()
	said, err := o.shell(0, script)
	o.Logf("%s\n%.400s", script, said)
	for _, want := range append(wants, "") {
		if err != nil || !strings.Contains(said, want) {
			o.Fatalf("%v, want %q in:\n%s", err, want, said)
		}
	}
}

func (o incident) deploy(reward int, code string) {
	from := o.TempDir()
	program.Must(o.T, os.WriteFile(from+"/main.lua", fmt.Appendf(nil, dailyModule, reward, code), 0o600))
	o.run("throng script deploy " + from)
	program.Must(o.T, os.RemoveAll(from))
}

func (o incident) call(p *client.Client, calls string) (reply string, err error) {
	for c := range strings.SplitSeq(calls, ",") {
		name, payload, _ := strings.Cut(c, " ")
		if reply, err = p.CallFunction(o.Context(), name, payload); err != nil {
			break
		}
	}
	return reply, err
}

func (o incident) dial(node int, id string) (*client.Client, error) {
	p, err := client.Dial(o.Context(), strings.Join(o.Addrs(), ","),
		client.Options{Credential: client.Custom(id), Patience: program.Patience, First: o.Addrs()[node%len(o.Nodes)]})
	if err == nil {
		o.Cleanup(func() { p.Close() })
	}
	return p, err
}

// awaitReversal waits until a player's ledger has a reversal. It polls quickly, so that it returns before the other
// players are done.
func awaitReversal(t *testing.T, server game.Node, user string) {
	t.Helper()
	program.AwaitEvery(t, "the reversal begins", time.Millisecond, func() error {
		ledger := fmt.Sprint(server.Do(t, `wallet.ledger {"user":"`+user+`"}`))
		if !strings.Contains(ledger, "reversal") {
			return fmt.Errorf("the player's ledger is %s", ledger)
		}
		return nil
	})
}
