package support_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// A key that may find and ban players can neither read a login nor add one, so it cannot log in as a player.
func TestModerationKeyCannotLogInAsAPlayer(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t)
	id, key := newPlayer(t, n, "kim"), n.Key(t, "bans", route.PlayersRead, route.PlayersWrite)
	f := fixture{Node: &admintest.Node{Dir: t.TempDir(), Token: key}}
	program.Must(t, os.WriteFile(secret.Admin.In("", f.Dir), []byte(key.Bearer), 0o600))
	f.run(t, "user ban kim --reason spam --expires-in 1h", 0, "is banned")
	f.run(t, "user find custom:custom-kim -o json", 0, `"ban_reason":"spam","ban_until":"2`)
	f.run(t, "user unban -o json "+id.String(), 0, `"identities":[{"provider":"custom","id":""}]`)
	f.run(t, "user find nobody", 1, "there is no player")
	n.Audited(t, audit.OK, "key:bans player.ban kim")

	for status, c := range map[int]program.Caller{403: key, 200: n.Key(t, "logins", route.PlayersLink)} {
		admintest.Expect(t, status, c, game.LinkLogin, &game.AddLoginRequest{
			User: id, Provider: "device", ID: strings.Repeat("a", 16)})
		body := fmt.Sprintf(`{"user": "%v", "identity": {"provider": "device", "id": "another-device"}}`, id)
		expect(t, c.At(n.ClientAddr).Do(t, "POST", "/v2/op/account.link", body).Status, status)
	}
}
