package cluster_test

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/docs/examples/nakama-js/tictactoe/bot"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

// TestTicTacToe plays the tic-tac-toe example against its bot, using Nakama's client in Chromium. Between two turns,
// both players disconnect and the node that leads the match's shard is killed.
func TestTicTacToe(t *testing.T) {
	t.Parallel()
	program.Run(t, "script", "test", example+"/tictactoe/modules")
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t),
		"--script-dir", example+"/tictactoe/modules")
	g := &ticTacToe{testCluster: o}

	bots, stop := g.bot()
	quit := g.open()
	g.do(`document.querySelector('#challenge input').value = 'bot'`)
	g.do(`document.querySelector('#challenge button').click()`)
	g.takes(5, ".........")
	g.sees("O...X....")
	list, err := bots.TurnMatches(t.Context(), turn.ListRequest{})
	program.Must(t, err)
	id, ada := list.Matches[0].Match, list.Matches[0].Players[0]
	g.takes(1, "O...X....")
	g.reads("#said", "take a free cell")
	there, err := bots.JoinMatch(t.Context(), id)
	program.Must(t, err)
	if err := there.Send(t.Context(), 1, []byte("{}")); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player sends data past the rules: %v", err)
	}
	stop()
	g.takes(9, "O...X....")
	g.sees("O...X...X")
	quit()
	program.Eventually(t, "nobody is connected", func() bool {
		connections := 0.0
		for _, n := range o.Nodes {
			m, _ := n.Metrics(t.Context())
			connections += m["throng_connections"]
		}
		return connections == 0
	})

	leader := o.leaderOf("slot", fmt.Sprint(grid.SlotOf(match.Key(id))))
	leader.Kill()
	t.Logf("both have disconnected, and node %d is killed, which led the match", leader.Number())

	bots, stop = g.bot()
	defer stop()
	watched, err := bots.WatchTurnMatch(t.Context(), id)
	program.Must(t, err)
	g.open()
	g.reads("#news", "It is your turn")
	g.reads("#matches", "bot: It is your turn")
	g.do(`document.querySelector('#matches button').click()`)
	g.takes(3, "OO..X...X")
	g.takes(7, "OOX.XO..X")
	g.reads("#status", "You have won")
	ctx, cancel := context.WithTimeout(t.Context(), program.Patience)
	defer cancel()
	for e := (client.Event{}); !strings.Contains(e.View.Data, `"lost"`); {
		e, err = watched.Next(ctx)
		if program.Must(t, err); strings.Contains(e.View.Data, `"you":"X"`) {
			t.Errorf("the bot is shown what is for Ada: %s", e.View.Data)
		}
	}
	backend, err := o.Dial(t.Context(), leader.Number()%3, client.Options{})
	program.Must(t, err)
	defer backend.Close()
	program.Eventually(t, "the winner is paid", func() bool {
		page, _ := backend.Ledger(t.Context(), wallet.LedgerRequest{User: ada})
		return len(page.Entries) == 1 && page.Entries[0].Amounts["coins"] == 10
	})
}

type ticTacToe struct {
	*testCluster
	page *browser.Page // the browser page of the player Ada
}

// bot runs the example's bot until stop is called.
func (g *ticTacToe) bot() (_ *client.Client, stop func()) {
	ctx, cancel := context.WithCancel(g.Context())
	ready, ended := make(chan *client.Client, 1), make(chan error, 1)
	go func() {
		ended <- bot.Run(ctx, strings.Join(g.Addrs(), ","), "bot", func(c *client.Client) { ready <- c })
	}()
	stop = func() {
		cancel()
		program.Must(g.T, <-ended)
	}
	select {
	case c := <-ready:
		return c, stop
	case err := <-ended:
		g.Fatal(err)
		return nil, stop
	}
}

// open loads Ada's page in a browser that runs until quit is called or the test ends.
func (g *ticTacToe) open() (quit func()) {
	b, err := browser.Open(context.WithoutCancel(g.Context()), example, "")
	needs.Met(g.T, err)
	quit = sync.OnceFunc(b.Close)
	g.Cleanup(quit)
	asked := url.Values{"name": {"ada"}}
	for _, addr := range g.Addrs() {
		asked.Add("node", "http://"+addr)
	}
	g.page, err = b.Page(b.URL("tictactoe/tictactoe.html?" + asked.Encode()))
	program.Must(g.T, err)
	g.reads("#place", "ada is at")
	return quit
}

func (g *ticTacToe) do(script string) {
	g.Helper()
	_, err := g.page.Eval(script + "; ''")
	program.Must(g.T, err)
}

func (g *ticTacToe) until(condition string) {
	g.Helper()
	if _, err := g.page.Until(condition+" && 'yes'", program.Patience); err != nil {
		shown, _ := g.page.Eval("document.body.innerText")
		g.Fatalf("%s: %v; the page shows:\n%s", condition, err, shown)
	}
}

func (g *ticTacToe) reads(where, text string) {
	g.Helper()
	g.until(fmt.Sprintf("document.querySelector(%q).innerText.includes(%q)", where, text))
}

func (g *ticTacToe) sees(board string) {
	g.Helper()
	g.until(fmt.Sprintf("[...document.querySelector('#board').children].map((c) => c.innerText || '.').join('') === %q",
		board))
}

// takes waits until the page shows the given board position, and then clicks a cell.
func (g *ticTacToe) takes(cell int, board string) {
	g.Helper()
	g.sees(board)
	g.do(fmt.Sprintf("document.querySelector('#board').children[%d].click()", cell-1))
}
