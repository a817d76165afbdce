package support_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid"
)

const webShopModule = `
local nk = require("nakama")
local function rpc(name, f) nk.register_rpc(function(_, text) f(nk.json_decode(text)) return "{}" end, name) end
local function bag(user, item) return {collection = "inv", key = "bag", user_id = user, value = {item = item}} end
nk.register_purchase_provider({name = "web", code = 100, notification_endpoint_id = "0123456789abcdef0123456789abcdef",
  validate_purchase = function(_, q) return {{transaction_id = q.order, product_id = q.item}} end,
  handle_notification = function(_, order) return {{type = "REFUNDED", purchase = {transaction_id = order}}} end})
nk.register_purchase_notification(function(_, p)
  if p.product_id ~= "ignored" then nk.storage_delete({bag(p.user_id)}) end
  nk.wallet_update(p.user_id, {refunds = 1}, {}, true)
end)
rpc("buy", function(q)
  for _, p in ipairs(nk.purchase_validate("web", q.user, q, false).validated_purchases) do
    nk.purchase_grant(p, {}, {bag(q.user, q.item)})
  end
end)
rpc("bad", function(q)
  if q.item == "" then nk.storage_delete({bag(q.user)}) else nk.storage_write({bag(q.user, q.item)}) end
end)`

func TestRestoreNamesPurchasesAndRefunds(t *testing.T) {
	t.Parallel()
	dir, backup := t.TempDir(), t.TempDir()+"/backup"
	program.Must(t, os.WriteFile(filepath.Join(dir, "game.lua"), []byte(webShopModule), 0o600))
	s := game.Serve(t, "throng", t.TempDir(), "--script-dir", dir)
	id := func(name string) string { return grid.UserID("custom", name).String() }
	play := func(function, name, item string) {
		program.Must(t, s.Login(name))
		s.Do(t, fmt.Sprintf(`function.call {"name":%q,"payload":%q}`, function,
			fmt.Sprintf(`{"user":%q,"item":%q,"order":%q}`, id(name), item, name+item)))
	}
	refund := func(name, item string) {
		reply, err := program.API(s.Addr, "").Try(t.Context(), http.MethodPost,
			"/v2/console/web/notifications/0123456789abcdef0123456789abcdef", name+item)
		program.Must(t, err)
		contains(t, reply.String(), "200")
		program.Eventually(t, "the callback runs", func() bool {
			return strings.Contains(s.Admin(t, "wallet", "ledger", name), "refunds")
		})
	}
	play("buy", "earlier", "hat")
	play("buy", "refunded", "hat")
	play("buy", "unnoticed", "ignored")
	s.Admin(t, "backup", backup)

	play("buy", "deleted", "skin")
	play("buy", "overwritten", "cape")
	play("buy", "boughtagain", "ring")
	play("buy", "moneyback", "skin")
	for _, name := range []string{"earlier", "refunded", "unnoticed", "deleted", "boughtagain", "moneyback"} {
		play("bad", name, "")
	}
	play("bad", "overwritten", "junk")
	play("buy", "boughtagain", "boots")
	refund("refunded", "hat")
	refund("unnoticed", "ignored")
	refund("moneyback", "skin")

	reverse := []string{"damage", "reverse", "--function", "purchase_notification_custom", "--version", "1",
		"--dry-run"}
	contains(t, s.Admin(t, reverse...), "players who would change: 3")
	s.Admin(t, "wallet", "update", "refunded", "coins=1", "--reason", "test")
	for currency, want := range map[string]string{"coin": `has had the currency "coin"`, "coins": "!warning"} {
		args := slices.Concat([]string{"admin"}, reverse, []string{"--instead", "refunds=" + currency}, s.AdminFlags())
		said, err := exec.Command("throng", args...).CombinedOutput()
		program.Must(t, err)
		contains(t, string(said), want)
	}

	lost := func(name, product string) string {
		return id(name) + ": a purchase (" + product + ") granted inv/bag after the backup, and the code wrote to " +
			"it later; it is NOT REPAIRED"
	}
	refunded := id("refunded") + ": a store's refund or notification (hat) changed inv/bag; "
	named := []string{lost("deleted", "skin"), lost("overwritten", "cape"), lost("boughtagain", "ring"),
		refunded + "it is kept", "!" + id("earlier") + ":", "!" + id("moneyback") + ":"}
	restore := []string{"damage", "restore", backup, "--function", "bad"}
	report := []string{"damage", "report", "--function", "bad"}
	contains(t, s.Admin(t, append(restore, "--dry-run")...), named...)
	said := s.Admin(t, restore...)
	contains(t, said, named...)
	contains(t, said, "2 objects written", id("unnoticed")+": check whether the restore brings back refunded goods")
	said = s.Admin(t, report...)
	contains(t, said, named...)
	contains(t, strings.Join(strings.Fields(said), " "), "bad 1 inv 4 Restored")

	contains(t, s.Admin(t, append(restore, "--overwrite-purchases")...), "1 object written",
		refunded+"the restore undoes")
	contains(t, s.Admin(t, report...), lost("deleted", "skin"), lost("overwritten", "cape"),
		refunded+"the restore undoes")
}
