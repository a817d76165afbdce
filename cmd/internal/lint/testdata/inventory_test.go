package admintest_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/admin"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/inventory"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/client"
)

const inventoryJS = `function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("sell", (ctx, logger, nk, count) =>
    JSON.stringify(nk.inventoryGrant(ctx.userId, "potion", JSON.parse(count))));
}`

// TestInventory calls the inventory in recipes/feature.md through every API derived from it. TestContributing
// runs it.
func TestInventory(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(dir, "inventory.lua"), []byte(modules["inventory.lua"]), 0o600),
		os.WriteFile(filepath.Join(dir, "index.js"), []byte(inventoryJS), 0o600))
	n := admintest.Start(t, func(c *config.Config) { c.Scripts.Dir = dir })
	player, err := client.Dial(ctx, n.ClientAddr, client.Options{Credential: client.Custom("player-0001")})
	program.Must(t, err)
	defer player.Close()
	user := player.User().String()
	expect := func(what, want string, got ...any) {
		t.Helper()
		if text := strings.Join(strings.Fields(fmt.Sprintln(got...)), " "); !strings.Contains(text, want) {
			t.Errorf("%s: got %s, want %s", what, text, want)
		}
	}
	call := func(name, payload string) string { return fmt.Sprintln(player.CallFunction(ctx, name, payload)) }
	expect("Lua", `[{"by":"","count":2,"name":"potion"}]`, call("daily_reward", ""))
	expect("JavaScript", `{"count":1}`, call("sell", "-1"))
	expect("a rejected change", "OUT_OF_RANGE", call("sell", "-5"))
	expect("a wrong type", "count: want a signed 64-bit integer", call("sell", "1.5"))

	_, err = player.InventoryGrant(ctx, inventory.GrantRequest{User: player.User(), Item: "gold", Count: 1})
	expect("a player's grant", fault.PermissionDenied.String(), err)
	page, err := player.InventoryList(ctx, inventory.ListRequest{})
	expect("the SDK", "[{potion 1 }] <nil>", page.Items, err)

	grant := `{"user": "` + user + `", "item": "sword", "count": "9007199254740993"}`
	expect("a viewer", "wallets.write", n.Staff(t, "vic", route.Viewer).Do(t, "POST", "/admin/inventory/grant", grant,
		"Content-Type: application/json").Body)
	expect("the route", `{"count":"9007199254740993"}`,
		n.Key(t, "shop", route.WalletsWrite).Do(t, "POST", "/admin/inventory/grant", grant).Body)
	n.Audited(t, audit.Refused, "staff:vic inventory.grant "+user)
	entry := n.Audited(t, audit.OK, "key:shop inventory.grant "+user)
	expect("the audit entry", "item=sword count=9007199254740993", entry.Details)
	expect("a forged name", "no such field", n.Token.Do(t, "POST", "/admin/inventory/grant", `{"by": "ann"}`).Body)
	expect("the generic route", "its own route",
		n.Token.Do(t, "POST", "/admin/call?operation=inventory.grant", "\x90").Body)
	expect("a link", fault.Manual, n.Token.Do(t, "POST", "/admin/call?operation=note.list", "\x90").Body)

	run := func(args ...string) string {
		var out strings.Builder
		cmd := admin.New()
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SetArgs(append(args, "--http-addr", n.Token.Addr, "--admin-token-file", secret.Admin.In("", n.Dir)))
		_ = cmd.ExecuteContext(ctx) // the error is in the output
		return out.String()
	}
	expect("the command", "count 3", run("inventory", "grant", "--user", user, "--item", "axe", "--count", "3"))
	expect("a table", "NAME COUNT BY axe 3 token potion 1 - next ",
		run("inventory", "list", "--user", user, "--limit", "2"))
	expect("a wrong flag", "count: want", run("inventory", "grant", "--count", "many"))

	backend := program.DialBackend(t, n.ClientAddr, n.Dir)
	for i := range 100 { // so that the export needs a second page
		_, err := backend.InventoryGrant(ctx,
			inventory.GrantRequest{User: player.User(), Item: fmt.Sprint(i), Count: 1})
		program.Must(t, err)
	}
	exported := func() []inventory.Item {
		var export struct{ Inventory []inventory.Item }
		reply := n.Token.Do(t, "GET", "/admin/players/export?user_id="+user, "")
		if err := json.Unmarshal([]byte(reply.Body), &export); err != nil || reply.Status != 200 {
			t.Fatal(err, reply.Body)
		}
		return export.Inventory
	}
	if all := exported(); len(all) != 103 ||
		all[102] != (inventory.Item{Name: "sword", Count: 1<<53 + 1, By: "key:shop"}) {
		t.Errorf("the export has %v", all)
	}
	expect("the deletion", "200", n.Token.Do(t, "POST", "/admin/players/delete", `{"user_id": "`+user+`"}`).Status)
	if all := exported(); len(all) > 0 {
		t.Errorf("a deleted player still has %v", all)
	}
}
