package support_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func TestRestore(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t)
	fixture{Node: n, staff: n.Token}.restores(t)
}

func TestRestoreWithDatabase(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database")
	}
	t.Parallel()
	url := postgres.Start(t).Empty(t)
	n := admintest.Start(t, func(c *config.Config) { c.Node.DatabaseURL = url })
	f := fixture{Node: n, staff: n.Token}
	f.restores(t)
}

func (f fixture) restores(t *testing.T) {
	t.Run("stored bytes", f.restoreBytes)
	t.Run("gifts", f.restoreGifts)
	t.Run("at once", f.restoreAtOnce)
	t.Run("the wrong export first", f.restoreWrongExport)
	t.Run("from another server", f.restoreForeign)
}

func (f fixture) export(t *testing.T, user route.ID) string {
	return get(t, f.staff, "/admin/players/export?user_id="+user.String())
}

// importFile imports a file, and checks that the preview has announced the result.
func (f fixture) importFile(t *testing.T, q game.ImportPlayerRequest) game.ImportedPlayer {
	t.Helper()
	preview := admintest.Must(t, f.staff, game.PreviewImport, &q)
	result := admintest.Must(t, f.staff, game.ImportPlayer, &q)
	expect(t, fmt.Sprint(result), fmt.Sprint(preview))
	return result
}

func (f fixture) deleteAndImport(t *testing.T, user route.ID, file string) string {
	t.Helper()
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: user})
	return fmt.Sprint(f.importFile(t, game.ImportPlayerRequest{Export: file}))
}

func (f fixture) restoreBytes(t *testing.T) {
	p := f.player(t, "hoarder")
	for i, value := range []string{`{"a":"<&>"}`, `{"a":"\u003c\\u003c"}`, "{ \"a\" :\r\n\t1.0 }\n",
		"{\"a\":\"\u2028\u202e\"}"} {
		f.backend(t, "storage.write", `{"objects":[{"collection":"c","key":"%d","owner":%q,"value":%q}]}`,
			i, p.id, value)
	}
	file, exact := f.export(t, p.id), regexp.MustCompile(`,"version":[^}]*`)
	older := exact.ReplaceAllString(file, "")
	expect(t, len(f.importFile(t, game.ImportPlayerRequest{Export: older}).Changes), 0)
	contains(t, f.deleteAndImport(t, p.id, file), `write the object "3"`, "!version")
	expect(t, fmt.Sprint(exact.FindAllString(f.export(t, p.id), -1)), fmt.Sprint(exact.FindAllString(file, -1)))
	contains(t, f.deleteAndImport(t, p.id, older), "too old")
}

func (f fixture) restoreGifts(t *testing.T) {
	p := f.player(t, "winner")
	send := func(name string) {
		f.backend(t, "gift.send", `{"name":%q,"amounts":{%[1]q:1},"subject":"Hi","users":[%q]}`, name, p.id)
	}
	paid := func(name string) {
		program.Eventually(t, "the gift is paid", func() bool {
			has, _ := p.Wallet(t.Context(), p.User())
			return has[name] > 0
		})
	}
	send("early")
	paid("early")
	f.backend(t, "account.ban", `{"user":%q,"banned":true}`, p.id) // ends the session
	f.backend(t, "account.ban", `{"user":%q,"banned":false}`, p.id)
	p.Close()
	send("waiting")
	file := f.export(t, p.id)
	f.deleteAndImport(t, p.id, file)
	f.deleteAndImport(t, p.id, file)
	p = f.player(t, "winner")
	paid("waiting")
	contains(t, f.export(t, p.id), `"wallet":{"early":1,"waiting":1}`)
}

func (f fixture) restoreAtOnce(t *testing.T) {
	p := f.player(t, "twin")
	f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":5}}]}`, p.id)
	q := game.ImportPlayerRequest{Export: f.export(t, p.id)}
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: p.id})
	for range 3 {
		var imports sync.WaitGroup
		for range 4 {
			imports.Go(func() { admintest.Send(t, f.staff, game.ImportPlayer, &q) })
		}
		imports.Wait()
		contains(t, f.export(t, p.id), `"wallet":{"gems":5}`, `"username":"twin"`, "custom-twin")
		f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":-5}}]}`, p.id)
	}
}

func (f fixture) restoreForeign(t *testing.T) {
	user, other := route.ID(grid.UserID("email", "far@example.com")), f.player(t, "local")
	const verified = `"verified":"2020-01-02T03:04:05Z"`
	file := fmt.Sprintf(`{"user":%q,"username":"far","banned":true,"ban_reason":"fraud",%s,"profile":{},"objects":[],
		"identities":[{"provider":"email","id":"far@example.com"}],"friends":[{"user":%q,"state":"friend"}]}`,
		user, verified, other.id)
	contains(t, fmt.Sprint(f.importFile(t, game.ImportPlayerRequest{Export: file}).Skipped), other.id.String())
	f.deleteAndImport(t, user, file)
	contains(t, f.export(t, user), verified, `"ban_reason":"fraud"`, "far@example.com", "!"+other.id.String())
}

func (f fixture) restoreWrongExport(t *testing.T) {
	p := f.player(t, "mover")
	f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":5}}]}`, p.id)
	older := f.export(t, p.id)
	program.Must(t, p.Link(t.Context(), p.User(), account.Identity{Provider: "custom", ID: "a-later-id"}, ""))
	newer := f.export(t, p.id)
	admintest.Must(t, f.staff, game.LogOutPlayer, &game.PlayerRequest{User: p.id}) // or the name stays reserved
	contains(t, f.deleteAndImport(t, p.id, older), "has no login", "the ledger (1 in the export): never restored")
	admintest.Expect(t, 400, f.staff, game.PreviewImport, &game.ImportPlayerRequest{
		Export: strings.Replace(newer, `"gems":5`, strings.Repeat(`"a":1,`, wallet.CurrenciesMax)+`"b":1`, 1)})
	contains(t, fmt.Sprint(f.importFile(t, game.ImportPlayerRequest{Export: newer})), "!has no login")
	contains(t, f.export(t, p.id), "a-later-id")
}
