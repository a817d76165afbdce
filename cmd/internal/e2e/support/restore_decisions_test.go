package support_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid"
)

// TestRestoreExplainsLosses checks the text for the operator, and the cases that TestDamageRestoreModel does not draw.
func TestRestoreExplainsLosses(t *testing.T) {
	t.Parallel()
	dir, backup := t.TempDir(), t.TempDir()+"/backup"
	module := shopModule + `
		nk.leaderboard_create("yearly", true, "desc", "set", "0 0 1 1 *")
		rpc("yearly", function(q) nk.leaderboard_record_write("yearly", q.user, "", q.n) end)
		rpc("bad_yearly", function(q) nk.leaderboard_record_delete("yearly", q.user) end)
		rpc("bad_fund", function(q) nk.wallet_update(q.user, {coins = q.n}, {}, true) end)
		rpc("fee", charge)
		rpc("buy_unrecorded", function(q) nk.wallet_update(q.user, {coins = -q.n}, {}, false) write(q) end)`
	program.Must(t, os.WriteFile(filepath.Join(dir, "game.lua"), []byte(module), 0o600))
	s := game.Serve(t, "throng", t.TempDir(), "--script-dir", dir)
	id := func(name string) string { return grid.UserID("custom", name).String() }
	play := func(function, name, key string, n int) {
		program.Must(t, s.Login(name))
		s.Do(t, fmt.Sprintf(`function.call {"name":%q,"payload":%q}`, function,
			fmt.Sprintf(`{"user":%q,"key":%q,"n":%d}`, id(name), key, n)))
	}
	play("good", "cheater", "score", 999999)
	play("good", "shadowed", "score", 888888)
	play("fund", "shopper", "", 100)
	s.Admin(t, "backup", backup)

	s.Admin(t, "score", "remove", "top", "cheater", "--yes")
	play("bad_write", "cheater", "score", 500)
	s.Admin(t, "user", "shadow", "shadowed")
	play("bad_delete", "shadowed", "score", 0)
	play("yearly", "corrected", "", 777777)
	s.Admin(t, "score", "set", "yearly", "corrected", "70")
	play("bad_yearly", "corrected", "", 0)
	play("bad_fund", "shopper", "", 1000)
	play("fee", "shopper", "", 10)
	play("buy_at_once", "shopper", "sword", 400)
	play("bad_write", "shopper", "sword", 1)
	play("fund", "unrecorded", "", 100)
	play("buy_unrecorded", "unrecorded", "sword", 30)
	play("bad_write", "unrecorded", "sword", 1)
	s.Admin(t, "damage", "reverse", "--function", "bad_fund", "--version", "1")

	faulty := []string{"--function", "bad_write", "--function", "bad_delete", "--function", "bad_yearly"}
	said := s.Admin(t, append([]string{"damage", "restore", backup, "--collection", "items", "--board", "top",
		"--board", "yearly"}, faulty...)...)
	t.Log(said)
	const goods = "takes back what was bought: items/sword, 90 coins still spent (buy_at_once, version 1)"
	refund := "throng admin wallet update " + id("shopper") + " coins=90 "
	contains(t, said, "top 500 -> none", "yearly none -> 70", "staff changed the score on top (score.remove at",
		"stays shadow-banned", goods, refund, "10 coins still spent (fee, version 1)",
		id("unrecorded")+": check for goods that were bought with currency")
	contains(t, s.Admin(t, "score", "list", "top"), "!999999", "!888888")
	contains(t, s.Admin(t, "score", "player", "shadowed"), "888888")

	report := append([]string{"damage", "report"}, faulty...)
	contains(t, s.Admin(t, report...), goods, refund, "staff changed the score on yearly (at 2")
	s.Admin(t, "wallet", "update", "shopper", "coins=90", "--reason", "restored goods")
	contains(t, s.Admin(t, report...), goods, "have credited 90 coins", "!"+refund)
}
