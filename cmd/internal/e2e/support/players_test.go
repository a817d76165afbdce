package support_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/social/socialtest"
)

func TestMain(m *testing.M) { program.Main(m) }

// fixture is a node with a logged-in member of the support staff.
type fixture struct {
	*admintest.Node
	staff     program.Caller
	providers *socialtest.Server
}

// TestSupport runs the tests that can share a node. Each one uses its own players.
func TestSupport(t *testing.T) {
	t.Parallel()
	providers := socialtest.New(t)
	n := admintest.Start(t, func(c *config.Config) {
		c.Providers.MockURL, c.Social.AppleClientIDs = providers.URL, []string{socialtest.App}
		c.Social.Issuers = []string{"x " + socialtest.Issuer + " " + socialtest.App}
	})
	f := fixture{n, n.Staff(t, "sam", route.Support), providers}
	for name, test := range map[string]func(*testing.T){
		"search": f.search, "account": f.account, "sessions": f.sessions, "friends": f.friends,
		"wallet": f.wallet, "storage": f.storage, "notifications": f.notifications, "purchases": f.purchases,
		"data commands": f.dataCommands, "user commands": f.userCommands, "social ids": f.socialIDs,
	} {
		t.Run(name, test)
	}
}

func logIn(t *testing.T, n *admintest.Node, name string) error {
	c, err := program.Dial(t.Context(), n.ClientAddr, client.Options{Credential: client.Custom("custom-" + name)})
	if err == nil {
		t.Cleanup(func() { c.Close() })
	}
	return err
}

// newPlayer creates an account with the custom id "custom-NAME".
func newPlayer(t *testing.T, n *admintest.Node, name string) route.ID {
	t.Helper()
	program.LoginAs(t, n.ClientAddr, "custom-"+name, name)
	return route.ID(grid.UserID(account.Custom, "custom-"+name))
}

func expect[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

// found returns all results of a search, which it fetches one name at a time.
func found(t *testing.T, c program.Caller, text string) (results string) {
	t.Helper()
	q := game.PlayerSearchRequest{Query: text, Limit: 1}
	for {
		page := admintest.Must(t, c, game.SearchPlayers, &q)
		for _, p := range page.Players {
			results += p.Username + " by " + p.Matched + ";"
		}
		if q.Cursor = page.Cursor; q.Cursor == "" {
			return results
		}
	}
}

func (f fixture) search(t *testing.T) {
	id := newPlayer(t, f.Node, "Zora")
	newPlayer(t, f.Node, "zoe")
	newPlayer(t, f.Node, "phone-of-zora") // poses as Zora's device
	for _, l := range [][3]string{{"device", "phone-of-zora"}, {"email", "z@example.com", "new password"}} {
		admintest.Must(t, f.staff, game.LinkLogin, &game.AddLoginRequest{Password: l[2],
			User: id, Provider: l[0], ID: l[1]})
	}
	for text, want := range map[string]string{
		"ZO": "zoe by name;Zora by name;phone-of-zora by name;", " Z@Example.com ": "Zora by email;",
		"custom-Zora": "Zora by custom;", "device:phone-of-zora": "Zora by device;",
		"phone-of-zora":              "Zora by device;phone-of-zora by name;",
		strings.ToUpper(id.String()): "Zora by user id;",
		route.ID{}.String():          "", "%": "", strings.Repeat("x", 600): "",
	} {
		expect(t, found(t, f.staff, text), want)
	}
	expect(t, f.Audited(t, audit.OK, "player.link Zora email").Details, "provider=email player=Zora change=address")
	admintest.Expect(t, 400, f.staff, game.SearchPlayers, &game.PlayerSearchRequest{Cursor: "?"})
}

func (f fixture) socialIDs(t *testing.T) {
	for path, body := range map[string]string{
		"apple?username=pip":  `{"token":"` + f.providers.IDToken("https://appleid.apple.com", "4711", nil) + `"}`,
		"custom?username=odo": `{"id":"` + f.providers.IDToken(socialtest.Issuer, "4711", nil) + `"}`,
	} {
		player := program.API(f.ClientAddr, "")
		expect(t, player.Do(t, http.MethodPost, "/v2/account/authenticate/"+path, body).Status, http.StatusOK)
	}
	expect(t, found(t, f.staff, "4711"), "odo by oidc-x;pip by apple;")
}

func (f fixture) account(t *testing.T) {
	id := newPlayer(t, f.Node, "ada")
	newPlayer(t, f.Node, "taken")
	update := func(status int, q game.UpdatePlayerRequest) {
		t.Helper()
		q.User = id
		admintest.Expect(t, status, f.staff, game.UpdatePlayer, &q)
	}
	update(200, game.UpdatePlayerRequest{DisplayName: new("Ada"), Location: new("Oslo")})
	update(200, game.UpdatePlayerRequest{Metadata: new(hugeValue), OldMetadata: "{}"})
	update(409, game.UpdatePlayerRequest{Metadata: new("{}"), OldMetadata: "{}"})
	update(409, game.UpdatePlayerRequest{Username: new("taken"), Location: new("Rome")})
	update(400, game.UpdatePlayerRequest{Username: new("free"), Metadata: new("[]")})
	p := admintest.Must(t, f.staff, game.GetPlayer, &game.PlayerRequest{User: id})
	expect(t, [...]string{p.Username, p.DisplayName, p.Profile.Location, p.Profile.Metadata},
		[...]string{"ada", "Ada", "Oslo", hugeValue})

	last := game.PlayerLoginRequest{User: id, Provider: "custom", ID: "custom-ada"}
	admintest.Expect(t, 400, f.staff, game.UnlinkLogin, &last)
	admintest.Must(t, f.staff, game.LinkLogin, &game.AddLoginRequest{
		User: id, Provider: "device", ID: "phone-of-ada"})
	for c, want := range map[program.Caller]string{
		f.staff:                         "[{custom custom-ada} {device phone-of-ada}]",
		f.Staff(t, "vic", route.Viewer): "[{custom } {device }]",
	} {
		expect(t, fmt.Sprint(admintest.Must(t, c, game.GetPlayer, &game.PlayerRequest{User: id}).Logins), want)
	}
	admintest.Must(t, f.staff, game.UnlinkLogin, &last)
	admintest.Expect(t, 404, f.staff, game.UnlinkLogin, &last)
}

func (f fixture) sessions(t *testing.T) {
	q := game.PlayerPageRequest{User: newPlayer(t, f.Node, "sue"), Limit: 1}
	program.Must(t, logIn(t, f.Node, "sue"), logIn(t, f.Node, "sue"))
	first := admintest.Must(t, f.staff, game.ListSessions, &q)
	q.Cursor = first.Cursor
	second := admintest.Must(t, f.staff, game.ListSessions, &q)
	expect(t, second.Cursor, "")
	q.Cursor = ""
	admintest.Must(t, f.staff, game.EndSession, &game.EndSessionRequest{User: q.User,
		Session: fmt.Sprintf("%016x", first.Sessions[0].ID)}) // as the TypeScript SDK shows it
	expect(t, admintest.Must(t, f.staff, game.ListSessions, &q).Sessions[0].ID, second.Sessions[0].ID)
	admintest.Must(t, f.staff, game.LogOutPlayer, &game.PlayerRequest{User: q.User})
	for _, s := range admintest.Must(t, f.staff, game.ListSessions, &q).Sessions { // clients may reconnect
		expect(t, s.ID > second.Sessions[0].ID, true)
	}
}

func (f fixture) friends(t *testing.T) {
	q := game.FriendRequest{User: newPlayer(t, f.Node, "fay"), Friend: newPlayer(t, f.Node, "finn")}
	admintest.Must(t, f.staff, game.BlockFriend, &q)
	admintest.Expect(t, 400, f.staff, game.AddFriend, &q)
	admintest.Must(t, f.staff, game.RemoveFriend, &q)
	admintest.Must(t, f.staff, game.AddFriend, &q)
	entry := admintest.Must(t, f.staff, game.ListFriends, &game.PlayerPageRequest{User: q.Friend}).Friends[0]
	expect(t, entry.Username+" "+entry.State, "fay friend")
	admintest.Expect(t, 404, f.staff, game.AddFriend, &game.FriendRequest{User: q.User, Friend: route.ID{1}})
}

func TestBanEndsAfterRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	inDir := func(c *config.Config) { c.Node.DataDir = dir }
	t.Run("before", func(t *testing.T) {
		n := admintest.Start(t, inDir)
		q := game.BanRequest{User: newPlayer(t, n, "long"), Reason: "aimbot", Until: time.Unix(0, 0)}
		admintest.Expect(t, 400, n.Token, game.BanPlayer, &q)
		q.Until = time.Now().Add(time.Hour)
		admintest.Must(t, n.Token, game.BanPlayer, &q)
		q.User = newPlayer(t, n, "short")
		program.Eventually(t, "a short ban is accepted before its end", func() bool {
			q.Until = time.Now().Add(time.Second)
			_, a := admintest.Send(t, n.Token, game.BanPlayer, &q)
			return a.Status == http.StatusOK
		})
	})
	n := admintest.Start(t, inDir)
	program.Eventually(t, "the short ban ends", func() bool {
		// A search only reads, so it cannot be what makes the slot run its timer.
		page := admintest.Must(t, n.Token, game.SearchPlayers, &game.PlayerSearchRequest{})
		expect(t, page.Players[0].BanReason, "aimbot")
		return !page.Players[1].Banned
	})
	program.Must(t, logIn(t, n, "short"))
	expect(t, fault.CodeOf(logIn(t, n, "long")), fault.PermissionDenied)
}
