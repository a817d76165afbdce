// Package revocation_test crosses every credential and connection of a player with every action that revokes.
package revocation_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func TestMain(m *testing.M) { program.Main(m) }

// class is a set of credentials that end together. The manual has the same table, in docs/howto/players.md.
type class uint

const (
	loginToken     class = 1 << iota // the session token of one login over HTTP
	loginRenewal                     // everything that continues that login
	otherToken                       // the tokens of all other logins
	connection                       // open sockets
	password                         // and the codes that were sent while it was set
	device                           // one linked device
	linked                           // the other linked logins
	accountService                   // the game's own JWTs

	tokens     = loginToken | loginRenewal | otherToken
	everything = ^class(0)
)

var actions = []struct {
	name string
	ends class
	do   func(p *player)
}{
	{"nothing", 0, func(*player) {}},
	{"logout of a login", loginToken | loginRenewal, func(p *player) { p.logOut(p.login.Token, p.login.Refresh) }},
	{"logout of a session token", loginToken | loginRenewal, func(p *player) { p.logOut(p.login.Token, "") }},
	{"logout of a refresh token", loginRenewal, func(p *player) { p.logOut("", p.login.Refresh) }},
	{"logout everywhere", tokens, func(p *player) { p.logOut("", "") }},
	{"logout by a backend", tokens, func(p *player) { p.must(p.backend().LogoutAll(p.Context(), p.user)) }},
	{"logout by a script", tokens, func(p *player) { p.post(p.login.Token, "rpc/logout?unwrap", "{}") }},
	{"logout by staff", tokens | connection, func(p *player) { staff(p, game.LogOutPlayer) }},
	{"reset", tokens | connection | password, func(p *player) {
		p.must(p.backend().RecoveryReset(p.Context(),
			recovery.ResetRequest{Email: p.email(), Code: p.code(), Password: "a new password"}))
	}},
	{"reclaim", tokens | connection | password, func(p *player) { p.reclaim(false) }},
	{"reclaim and unlink", everything &^ accountService, func(p *player) { p.reclaim(true) }},
	{"new password", password, func(p *player) {
		p.post(p.login.Token, "account/link/email", `{"email":%q,"password":"a new password"}`, p.email())
	}},
	{"unlink", device, func(p *player) { p.post(p.login.Token, "account/unlink/device", `{"id":%q}`, p.name) }},
	{"moved login", tokens | connection | device, (*player).moveDevice},
	{"ban", everything, (*player).ban},
	{"lifted ban", tokens | connection, func(p *player) { p.ban(); staff(p, game.UnbanPlayer) }},
	{"unban without a ban", 0, func(p *player) { p.must(p.backend().Unban(p.Context(), p.user)) }},
	{"moved login during a ban", tokens | connection | device, func(p *player) {
		p.ban()
		p.moveDevice()
		staff(p, game.UnbanPlayer)
	}},
	{"deletion", everything, func(p *player) { staff(p, game.DeletePlayer) }},
	{"restored deletion", tokens | connection | password, func(p *player) {
		file := p.node().Token.Do(p.T, http.MethodGet, "/admin/players/export?user_id="+p.user.String(), "")
		staff(p, game.DeletePlayer)
		admintest.Must(p.T, p.node().Token, game.ImportPlayer, &game.ImportPlayerRequest{Export: file.Body})
	}},
}

func staff[R any](p *player, to route.Typed[game.PlayerRequest, R]) {
	admintest.Must(p.T, p.node().Token, to, &game.PlayerRequest{User: route.ID(p.user)})
}

func (p *player) ban() { p.must(p.backend().Ban(p.Context(), p.user)) }

func (p *player) logOut(token, refresh string) {
	p.post(p.login.Token, "session/logout", `{"token":%q,"refresh_token":%q}`, token, refresh)
}

func (p *player) reclaim(unlink bool) {
	reply, err := p.backend().RecoveryReclaim(p.Context(),
		recovery.ReclaimRequest{Email: p.email(), Code: p.code(), Password: "a new password", Unlink: unlink})
	if err != nil || !slices.Contains(reply.Logins, account.Identity{Provider: account.Device, ID: p.name}) {
		p.Fatalf("got %v, %v; want a list with the device", reply, err)
	}
}

func (p *player) moveDevice() {
	heir := p.hello("custom", "heir-of-"+p.name, nil)
	_, err := p.backend().AccountMoveLogin(p.Context(),
		account.MoveLoginRequest{User: heir.User, Identity: account.Identity{Provider: account.Device, ID: p.name}})
	p.must(err)
}

// TestRevocation gets all credentials on one node, acts on the next, and tries the credentials on the third.
func TestRevocation(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", nodes), func(t *testing.T) {
			t.Parallel()
			w := start(t, nodes)
			for i, a := range actions {
				t.Run(a.name, func(t *testing.T) {
					p := w.signUp(t, i)
					var works []func() bool
					for _, c := range credentials {
						works = append(works, c.get(p))
					}
					p.at++
					a.do(p)
					p.at++
					for j, c := range credentials {
						want := a.ends&c.class == 0
						if c.class == connection && !want { // a push closes it
							program.Eventually(t, c.name+" is closed", func() bool { return !works[j]() })
						} else if got := works[j](); got != want {
							t.Errorf("%s works: %v, want %v", c.name, got, want)
						}
					}
				})
			}
			t.Logf("%d credentials and connections, %d actions", len(credentials), len(actions))
		})
	}
}

// TestEveryCredentialIsListed finds the ways to authenticate: the providers of hello, the HTTP API's logins, the
// operations that need no login, and the methods of package credential that verify a text.
func TestEveryCredentialIsListed(t *testing.T) {
	var kinds []string
	for dir, pattern := range map[string]string{
		"wire":       `(Provider)(\w+) += "`,
		"credential": `func \(\w+ \*?([A-Z]\w*)\) ([A-Z]\w*)\([^)]* string\b[^)]*\) \(`,
	} {
		files, _ := filepath.Glob(filepath.Join(program.Root(t), "netio", dir, "*.go"))
		for _, file := range files {
			source, err := os.ReadFile(file)
			program.Must(t, err)
			for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(source), -1) {
				kinds = append(kinds, m[1]+"."+m[2])
			}
		}
	}
	for _, m := range nakama.Methods {
		if m.Login {
			kinds = append(kinds, m.Name)
		}
	}
	for _, op := range slot.Ops(new(grid.Services)) {
		if op.Expose&grid.Guest != 0 {
			kinds = append(kinds, op.Name)
		}
	}
	listed := []string{"Provider.Server", "Matches.Match", "recovery.send_reset"} // these identify no player
	for _, c := range credentials {
		listed = append(listed, strings.Fields(c.covers)...)
	}
	for _, kind := range slices.Concat(kinds, listed) {
		if !slices.Contains(listed, kind) {
			t.Errorf("%s is a new kind of credential: give it a grid.Grant, and add it to the table", kind)
		} else if !slices.Contains(kinds, kind) {
			t.Errorf("the table covers %s, which was not found", kind)
		}
	}
}
