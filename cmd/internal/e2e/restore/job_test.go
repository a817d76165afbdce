package restore_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// payout is a Lua module whose job updates a wallet and a leaderboard, blocks on an HTTP request, and then updates both
// again.
const payout = `
local nk = require("nakama")
nk.register_turn_based({
  init = function(context, match) return {}, match.players[1] end,
  move = function(context, match) return match.state end,
  view = function() return {} end,
  ended = function(context, match)
    for _, amount in ipairs({1, 10}) do
      nk.leaderboard_record_write("wins", match.players[1], "", amount)
      nk.wallet_update(match.players[1], {coins = amount})
      nk.http_request(%q, "GET", {}, nil, 60000)
    end
  end,
}, "duel")
nk.register_rpc(function()
  nk.leaderboard_create("wins", false, "desc", "incr")
  local ada, bob = nk.authenticate_custom("player-ada"), nk.authenticate_custom("player-bob")
  nk.turn_match_play(nk.turn_match_create("duel", {ada, bob}), ada, 1, "move")
  return ada
end, "play")`

// TestRunningJob takes a backup while a payout job is half done. After the restore, the job must finish without paying
// twice.
func TestRunningJob(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	backedUp := make(chan struct{})
	shop := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		select {
		case <-backedUp:
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(shop.Close)
	flags := []string{"--script-http-hosts", "127.0.0.1", "--script-http-private"}
	pg, modules, file := postgres.StartLocal(t), t.TempDir(), filepath.Join(t.TempDir(), "today.throng")
	program.Must(t, os.WriteFile(filepath.Join(modules, "payout.lua"), fmt.Appendf(nil, payout, shop.URL), 0o600))
	var ada any
	var dump string
	step(t, "back up", func(t *testing.T) {
		url := pg.Create(t)
		s := serve(t, t.TempDir(), url, append(flags, "--script-dir", modules)...)
		ada = s.Do(t, `function.call {"name":"play"}`)["payload"]
		program.Eventually(t, "the job is half done", func() bool { return calls.Load() > 0 })
		s.Admin(t, "backup", file)
		dump = pg.Copy(t, url)
		close(backedUp)
		program.Eventually(t, "the original job is done", func() bool { return calls.Load() == 2 })
	})

	s := serve(t, game.Restore(t, file), dump, flags...)
	program.Eventually(t, "the restored job is done", func() bool { return calls.Load() >= 4 })
	for call, want := range map[string]string{
		fmt.Sprintf(`wallet.get {"user":%q}`, ada): "coins:11]",
		`board.page {"board":"wins"}`:              " score:11 ",
	} {
		if got := fmt.Sprint(s.Do(t, call)); !strings.Contains(got, want) {
			t.Errorf("%s = %s, want %s", call, got, want)
		}
	}
}
