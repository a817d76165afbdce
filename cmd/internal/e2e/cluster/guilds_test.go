package cluster_test

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/netio/client"
)

// briefCup is a Lua module that lets the test open a short tournament. After paying a prize to a member of the
// second-placed guild, the module blocks on an HTTP request to the test, so that the test can kill the node in the
// middle of the payout.
const briefCup = `local nk, cup = require("nakama"), require("cup")
nk.register_rpc(function(_, seconds) cup.open("brief", tonumber(seconds)) end, "open")
local update = nk.wallet_update
nk.wallet_update = function(user, changes, ...)
  update(user, changes, ...)
  if changes.coins == 200 then nk.http_request(%q, "GET", {}, nil, 100000) end
end
`

// TestGuildCup plays the guilds example's tournament on three nodes, with bots and a browser player. Just before the
// tournament ends, the test kills the node that leads the tournament's shard. It then kills the node that is paying the
// prizes.
func TestGuildCup(t *testing.T) {
	// Not parallel: beside seven other clusters, the browser misses the example's three-second ping timeout.
	ctx, stop := context.WithTimeout(t.Context(), 3*program.Patience)
	defer stop()
	b, err := browser.Open(ctx, example, "")
	needs.Met(t, err)
	defer b.Close()
	paying, goOn := make(chan struct{}, 8), make(chan struct{})
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		paying <- struct{}{}
		select {
		case <-goOn:
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(web.Close)
	dir := t.TempDir()
	program.Must(t, os.CopyFS(dir, os.DirFS(example+"/guilds/modules")),
		os.WriteFile(filepath.Join(dir, "brief.lua"), fmt.Appendf(nil, briefCup, web.URL), 0o600))
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t), "--script-dir", dir,
		"--script-http-hosts", "127.0.0.1")
	var nodes []string
	for _, n := range o.Nodes {
		nodes = append(nodes, "http://"+n.Place.Client)
	}
	began := time.Now()
	botsSay, botsEnd := startBots(ctx, t, nodes)
	page, err := b.Page(b.URL("guilds/guilds.html?" + url.Values{"node": nodes, "cup": {"brief"}}.Encode()))
	program.Must(t, err)
	eve := cupPlayer{t, page}
	eve.types("#login", "eve")
	eve.types("#found", "Eagles")
	eve.sees("#guild", "You are in Eagles")
	botsSay("three guilds wait for the cup")

	backend, err := o.Dial(ctx, 0, client.Options{})
	program.Must(t, err)
	defer backend.Close()
	// A tournament cannot be closed early, so its length follows how fast this machine has just been.
	_, err = backend.CallFunction(ctx, "open", strconv.Itoa(max(12, int(2*time.Since(began).Seconds()))))
	cup, err2 := backend.Tournament(ctx, tournament.GetRequest{Board: "brief"})
	program.Must(t, err, err2)
	eve.presses("#enter", "Your guild takes part")
	for range 6 { // Eve gets as many attempts as a guild of bots, so that she can reach any rank
		eve.presses("#throw", "You have thrown")
	}
	botsSay("they have thrown, and wait for its end")
	leader := o.leaderOf("board", "brief")
	<-time.After(time.Until(time.Unix(cup.Round.Closes, 0).Add(-200 * time.Millisecond))) // just before the round ends
	leader.Kill()
	t.Logf("node %d leads the tournament, and is killed as that closes", leader.Number())
	o.reviveAll()
	select {
	case <-paying:
	case <-ctx.Done():
		t.Fatal("the callback did not reach the payout")
	}
	payer := o.runsAScript()
	payer.Kill()
	close(goOn)
	t.Logf("node %d is killed in the payout", payer.Number())

	botsEnd()
	rank := o.rankOf("Eagles", payer.Number()%3)
	coins := strconv.Itoa(400 - 100*rank)
	if got, want := eve.sees("#results", "Rank"), fmt.Sprintf("Rank %d: %s coins", rank, coins); got != want {
		t.Errorf("the page says %q, want %q", got, want)
	}
	t.Log("the page says:", eve.sees("#coins", "You have "+coins+" coins"))
}

// rankOf asks a node for the rank of a guild.
func (o *testCluster) rankOf(guild string, node int) (rank int) {
	c, err := o.Dial(o.Context(), node, client.Options{})
	program.Must(o.T, err)
	defer c.Close()
	p, err := c.Page(o.Context(), leaderboard.PageRequest{Board: "brief"})
	program.Must(o.T, err)
	for _, r := range p.Records {
		if r.Username == guild {
			rank = r.Rank
		}
	}
	return rank
}

// startBots starts the guild example's bots. The returned function say waits for their next output line, and end waits
// for them to exit.
func startBots(ctx context.Context, t *testing.T, nodes []string) (say func(string), end func()) {
	bots := exec.CommandContext(ctx, "node", append([]string{example + "/guilds/bots.mjs", "--cup=brief"}, nodes...)...)
	out, err := bots.StdoutPipe()
	bots.Stderr = bots.Stdout
	program.Must(t, err, bots.Start())
	lines := bufio.NewScanner(out)
	say = func(want string) {
		t.Helper()
		if !lines.Scan() || lines.Text() != want {
			t.Fatalf("the bots say %q, want %q", lines.Text(), want)
		}
	}
	return say, func() {
		for lines.Scan() {
			t.Log(lines.Text())
		}
		program.Must(t, bots.Wait())
	}
}

// cupPlayer is a tournament player who uses a browser.
type cupPlayer struct {
	*testing.T
	page *browser.Page
}

func (p cupPlayer) until(format string, args ...any) string {
	p.Helper()
	text, err := p.page.Until(fmt.Sprintf(format, args...), program.Patience)
	if err != nil {
		shown, _ := p.page.Eval("document.body.innerText")
		p.Fatalf("%v: %v; the page shows:\n%s", args, err, shown)
	}
	return text
}

func (p cupPlayer) sees(where, text string) string {
	p.Helper()
	return p.until(`((text) => text.includes(%q) && text)(document.querySelector(%q).innerText)`, text, where)
}

func (p cupPlayer) types(form, text string) {
	p.Helper()
	p.until(`((f) => f.checkVisibility() && (f.querySelector('input').value = %q, f.requestSubmit(), 'typed'))(
		document.querySelector(%q))`, text, form)
}

func (p cupPlayer) presses(button, answer string) {
	p.Helper()
	_, err := p.page.Eval(fmt.Sprintf(
		`document.querySelector('#said').innerText = '', document.querySelector(%q).click(), ''`, button))
	program.Must(p.T, err)
	p.sees("#said", answer)
}
