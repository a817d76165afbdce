package support_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/client"
)

// TestTickets runs the tests of reports, mutes, logins, imports and erasure on one node.
func TestTickets(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t, func(c *config.Config) { c.State[grid.TransactionBytesBound] = 8 << 20 })
	f := fixture{Node: n, staff: n.Staff(t, "sam", route.Support)}
	for name, test := range map[string]func(*testing.T){
		"report and mute": f.reportAndMute, "direct chat": f.directChat, "messages": f.playerMessages,
		"move a login": f.moveLogin, "import": f.importPlayer, "old names": f.oldNames,
		"tournament": f.editTournament, "gift commands": f.giftCommands, "import objects": f.importObjects,
		"remove a ledger entry": f.removeEntry, "export a group": f.exportGroup, "deleted players": f.deletedPlayers,
	} {
		t.Run(name, test)
	}
}

type player struct {
	*client.Client
	id   route.ID
	http program.Caller
}

func (f fixture) player(t *testing.T, name string) player {
	t.Helper()
	var session struct{ Token string }
	r := app(f.Node).Do(t, http.MethodPost, "/v2/account/authenticate/custom?username="+name,
		`{"id":"custom-`+name+`"}`)
	program.Must(t, json.Unmarshal([]byte(r.Body), &session))
	c, err := program.Dial(t.Context(), f.ClientAddr, client.Options{Credential: client.LoginToken(session.Token)})
	program.Must(t, err)
	t.Cleanup(func() { c.Close() })
	return player{c, route.ID(c.User()), program.Caller{Addr: f.ClientAddr, Bearer: session.Token}}
}

func (p player) join(t *testing.T, name string, texts ...string) *client.Room {
	t.Helper()
	room, err := p.Join(t.Context(), name, client.JoinOptions{})
	for i := 0; i < len(texts) && err == nil; i++ {
		_, err = room.Send(t.Context(), texts[i])
	}
	program.Must(t, err)
	return room
}

func get(t *testing.T, c program.Caller, path string) string {
	t.Helper()
	return string(c.Do(t, http.MethodGet, path, "").Body)
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if absent, is := strings.CutPrefix(part, "!"); strings.Contains(text, absent) == is {
			t.Fatalf("want %q in %s", part, text)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func (f fixture) reportAndMute(t *testing.T) {
	ctx, troll, victim := t.Context(), f.player(t, "troll"), f.player(t, "victim")
	victim.join(t, "inn", "good game")
	room := troll.join(t, "inn", "you idiot", "and worse")
	program.Must(t, errorOf(room.Update(ctx, 2, "have a nice day")))
	program.Eventually(t, "staff see the earlier text", func() bool {
		return strings.Contains(get(t, f.staff, "/admin/messages?channel=room:inn"), "you idiot")
	})
	contains(t, get(t, f.Staff(t, "vera", route.Viewer), "/admin/messages?channel=room:inn"), "nice day", "!idiot")
	insult := report.CreateRequest{Channel: "room:inn", Message: "2", Reason: "insult"}
	program.Must(t, victim.ReportCreate(ctx, insult), victim.ReportCreate(ctx, insult),
		errorOf(room.Remove(ctx, 3)))
	insult.Message = "9"
	expect(t, fault.CodeOf(victim.ReportCreate(ctx, insult)), fault.NotFound)
	contains(t, get(t, f.staff, "/admin/report/queue"), `"username":"troll","open":1`)
	evidence := "/admin/report/list?user=" + troll.id.String()
	contains(t, get(t, f.staff, evidence), "good game", `"earlier":["you idiot"]`, "and worse")

	f.run(t, "report list --user troll", 0, "Z  ")
	f.run(t, "report resolve victim ban --last 1 --reason mistake", 1, "there is no report 1")
	f.run(t, "report resolve troll mute --last 1 --expires-in 1h --reason rude", 0, "troll: Muted until")
	f.run(t, "user show troll", 0, "mute ends")
	contains(t, get(t, f.staff, "/admin/players/account?user_id="+troll.id.String()), "mute_reason", "!rude")
	contains(t, get(t, f.staff, "/admin/report/queue"), "!troll")
	f.run(t, "note list --user troll", 0, "after report 1: rude")
	second := f.player(t, "troll").join(t, "inn")
	for _, r := range []*client.Room{room, second} {
		program.Eventually(t, "the mute has arrived", func() bool { return r.Signal(ctx, "psst") != nil })
		for _, err := range []error{errorOf(r.Send(ctx, "again")), errorOf(r.Update(ctx, 2, "again"))} {
			expect(t, fault.Of(err).Reason, "chat.muted")
		}
	}
	admintest.Must(t, f.staff, game.MutePlayer, &game.MuteRequest{User: troll.id, Seconds: new(1), Shorten: true})
	for _, r := range []*client.Room{room, second} {
		program.Eventually(t, "the mute has ended", func() bool { return errorOf(r.Send(ctx, "sorry")) == nil })
	}
	program.Eventually(t, "support sees who did it", func() bool {
		return strings.Contains(get(t, f.staff, "/admin/players/history?user_id="+troll.id.String()),
			`"actor":"staff:sam","action":"player.mute"`)
	})
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: troll.id})
	contains(t, get(t, f.staff, evidence), "you idiot")
	contains(t, get(t, f.staff, "/admin/messages?channel=room:inn"), `"sender_deleted":true`, "!idiot", "!troll")
	contains(t, builtIn(t, victim.http, "report.sent", ""), "insult", "!troll", "!idiot")
}

func (f fixture) directChat(t *testing.T) {
	ada, bob, eve := f.player(t, "ada"), f.player(t, "bob"), f.player(t, "eve")
	channel := grid.StreamText([]byte(grid.DirectKey(ada.User(), bob.User())))
	chat, err := bob.JoinDirect(t.Context(), ada.User(), client.JoinOptions{})
	program.Must(t, err)
	program.Must(t, errorOf(chat.Send(t.Context(), `{"text":"private words"}`)))
	f.backend(t, "chat.send", `{"stream":%q,"content":"{\"text\":\"hello\"}"}`, channel)
	f.backend(t, "friend.block", `{"user":%q,"users":[%q]}`, bob.id, ada.id)
	ids := strings.Split(channel, ":")
	history := fmt.Sprintf("/v2/channel/4.%s.%s.?limit=10", ids[1], ids[2])
	contains(t, get(t, ada.http, history), "private words")
	contains(t, get(t, eve.http, history), "Channel not found")
	request := fmt.Sprintf(`{"channel":%q,"message":"1","reason":"threat"}`, channel)
	contains(t, builtIn(t, eve.http, "report.create", "%s", request), "403", "who can read a channel")
	expect(t, builtIn(t, ada.http, "report.create", "%s", request), "200 {}")

	admintest.Must(t, f.staff, game.LinkLogin, &game.AddLoginRequest{Password: "a password",
		User: bob.id, Provider: "email", ID: "bob@example.com"})
	observer := f.Staff(t, "otto", route.Observer)
	for path, secret := range map[string]string{
		"/admin/messages?channel=" + channel:                      "private words",
		"/admin/channels?kind=direct":                             "hello",
		"/admin/channels/get?channel=" + channel:                  "hello",
		"/admin/players/messages?user_id=" + bob.id.String():      "private words",
		"/admin/players/account?user_id=" + bob.id.String():       "bob@example.com",
		"/admin/players?q=bob@example.com":                        bob.id.String(),
		"/admin/players/find?provider=email&id=bob%40example.com": bob.id.String(),
	} {
		program.Eventually(t, path+" shows it", // a new channel is listed once it is archived
			func() bool { return strings.Contains(get(t, f.staff, path), secret) })
		contains(t, get(t, observer, path), "!"+secret)
	}
	contains(t, get(t, f.Key(t, "older", route.SocialRead), "/admin/messages?channel="+channel), "private words")
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: bob.id})
	contains(t, get(t, ada.http, history), "hello", "!private words")
}

func (f fixture) playerMessages(t *testing.T) {
	p := f.player(t, "talker")
	for i := range 9 {
		p.join(t, fmt.Sprint("talk", i%3), fmt.Sprintf(`{"n":%d,"text":"%s"}`, i, []string{`\u0414\u0443`, "a"}[i%2])).
			Leave(t.Context())
	}
	var found []game.MessageRequest
	numbers := func(q game.PlayerMessagesRequest) (all string) {
		q.User, q.Limit, found = p.id, 2, nil
		for more := true; more; more = q.Cursor != "" {
			page := admintest.Must(t, f.staff, game.PlayerMessages, &q)
			for _, m := range page.Messages {
				all, found = all+(m.Content + "     -")[5:6], append(found, m.MessageRequest)
			}
			q.Cursor = page.Cursor
		}
		return all
	}
	expect(t, numbers(game.PlayerMessagesRequest{NewestFirst: true}), "876543210")
	expect(t, numbers(game.PlayerMessagesRequest{Channel: "talk1"}), "147")
	expect(t, numbers(game.PlayerMessagesRequest{Since: time.Now().Add(time.Hour)}), "")
	expect(t, numbers(game.PlayerMessagesRequest{Text: "ДУ"}), "02468")
	admintest.Expect(t, 400, f.staff, game.RemoveMessages,
		&game.RemoveMessagesRequest{User: route.ID{1}, Messages: found})
	admintest.Must(t, f.staff, game.RemoveMessages, &game.RemoveMessagesRequest{User: p.id, Messages: found})
	expect(t, numbers(game.PlayerMessagesRequest{}), "-1-3-5-7-")
}

func (f fixture) moveLogin(t *testing.T) {
	veteran, empty := f.player(t, "veteran"), f.player(t, "empty")
	phone := game.PlayerLoginRequest{User: veteran.id, Provider: "custom", ID: "custom-empty"}
	_, refusal := admintest.Send(t, f.staff, game.LinkLogin, &game.AddLoginRequest{PlayerLoginRequest: phone})
	contains(t, string(refusal.Body), empty.id.String())
	expect(t, admintest.Must(t, f.staff, game.MoveLogin, &phone).From, empty.id)
	expect(t, admintest.Must(t, f.staff, game.MoveLogin, &phone).From, route.ID{})
	expect(t, empty.http.Do(t, http.MethodGet, "/v2/account", "").Status, 401)
	expect(t, f.player(t, "empty").id, veteran.id)

	withEmail(t, f.Node, "mover", "a password")
	f.run(t, "user move-login veteran --login email:Mover@example.com", 0, "has the login")
	_, moved := withEmail(t, f.Node, "mover", "a password")
	contains(t, get(t, moved, "/v2/account"), veteran.id.String())
	for _, step := range [][2]string{{"MOVER@example.com", "password"}, {"thief@example.com", "address"}} {
		address, change := step[0], step[1]
		admintest.Must(t, f.staff, game.LinkLogin, &game.AddLoginRequest{Password: "a password",
			User: veteran.id, Provider: "email", ID: address})
		f.Audited(t, audit.OK, veteran.id.String()+" change="+change)
	}
}

func (f fixture) importPlayer(t *testing.T) {
	p, friend := f.player(t, "regret"), f.player(t, "loyal")
	f.backend(t, "board.create", `{"board":"undo"}`)
	f.backend(t, "board.write", `{"board":"undo","owner":%q,"score":7}`, p.id)
	f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":9007199254740993}}]}`, p.id)
	f.backend(t, "storage.write", `{"objects":[{"collection":"a","key":"b","owner":%q,"value":"{\"z\":1,\"a\":\"<\"}",
		"read":"all","write":"owner"}]}`, p.id)
	f.backend(t, "friend.add", `{"user":%q,"users":[%q]}`, p.id, friend.id)
	f.backend(t, "friend.add", `{"user":%q,"users":[%q]}`, friend.id, p.id)
	f.backend(t, "group.create", `{"id":%q,"user":%q,"name":"Loyal","open":true}`, grid.ID{9}, friend.id)
	f.backend(t, "group.join", `{"group":%q,"user":%q}`, grid.ID{9}, p.id)
	program.Must(t, p.SetDisplayName(t.Context(), p.User(), "Regret"))
	export := get(t, f.staff, "/admin/players/export?user_id="+p.id.String())
	restored := func() {
		t.Helper()
		now := get(t, f.staff, "/admin/players/export?user_id="+p.id.String())
		contains(t, now, `"username":"regret","display_name":"Regret"`, `"wallet":{"gems":9007199254740993`,
			`"value":{"z":1,"a":"`, `"read":"all","write":"owner"`, `"state":"friend"`, `"state":"member"`,
			`"board":"undo","score":7`, "!junk")
		expect(t, f.player(t, "regret").id, p.id)
	}

	f.backend(t, "wallet.update", `{"changes":[{"user":%q,"amounts":{"gems":-5}}]}`, p.id)
	f.backend(t, "storage.write", `{"objects":[{"collection":"junk","key":"b","owner":%q,"value":"{}"}]}`, p.id)
	for _, bad := range []string{export[:len(export)/2], "{}", "null"} {
		admintest.Expect(t, 400, f.staff, game.ImportPlayer, &game.ImportPlayerRequest{Export: bad})
	}
	file := filepath.Join(t.TempDir(), "export.json")
	program.Must(t, os.WriteFile(file, []byte(export), 0o600))
	f.run(t, "user import --dry-run "+file, 0, `change: delete the object "b" in "junk"`)
	f.run(t, "user import "+file, 0, "is restored")
	restored()

	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: p.id})
	// This attempt fails after it has recreated the account.
	admintest.Expect(t, 400, f.staff, game.ImportPlayer,
		&game.ImportPlayerRequest{Export: strings.Replace(export, `"read":"all"`, `"read":"?"`, 1)})
	result := admintest.Must(t, f.staff, game.ImportPlayer, &game.ImportPlayerRequest{Export: export})
	contains(t, fmt.Sprint(result.Recreated, result.Skipped), "true [the ledger (1 in", "!changed")
	restored()
	expect(t, p.http.Do(t, http.MethodGet, "/v2/account", "").Status, 401)
}

func (f fixture) oldNames(t *testing.T) {
	ctx, rude, other := t.Context(), f.player(t, "first_name"), f.player(t, "bystander")
	for _, name := range []string{"named", "labelled"} {
		f.backend(t, "board.create", `{"board":%q,"stripes":2}`, name)
	}
	program.Must(t, errorOf(rude.Submit(ctx, leaderboard.SubmitRequest{Board: "named", Score: 1})))
	f.backend(t, "board.write", `{"board":"labelled","owner":%q,"username":"[clan] label","score":1}`, rude.id)
	f.backend(t, "friend.add", `{"user":%q,"users":[%q]}`, rude.id, other.id)
	seen := func() string {
		return get(t, other.http, "/v2/leaderboard/named?limit=1") + get(t, other.http, "/v2/notification?limit=9") +
			get(t, other.http, "/v2/leaderboard/labelled?limit=1")
	}
	program.Must(t, rude.Rename(ctx, rude.User(), "second_name"))
	program.Eventually(t, "the old name is gone", func() bool { return !strings.Contains(seen(), "first_name") })
	contains(t, seen(), `"username":"second_name"`, "second_name wants to add", "[clan] label")
	contains(t, get(t, f.staff, "/admin/scores?board=labelled"), `"shown_as":"[clan] label"`)
	admintest.Must(t, f.staff, game.UpdatePlayer, &game.UpdatePlayerRequest{User: rude.id, Username: new("third_name")})
	contains(t, seen(), "third_name", "!second_name", "!clan")

	program.Must(t, other.ReportCreate(ctx, report.CreateRequest{User: rude.User(), Reason: "name"}))
	decision := game.ResolveRequest{User: rude.id, Last: 1, Action: "rename", Reason: "rude"}
	admintest.Expect(t, 403, f.Key(t, "closer", route.ReportsWrite), game.ResolveReports, &decision)
	admintest.Must(t, f.staff, game.ResolveReports, &decision)
	contains(t, seen(), "!third_name")
	decision.Action = "ban"
	f.run(t, "report resolve "+rude.id.String()+" ban --last 1 --reason late", 1, "report 1 is already closed")
	program.Must(t, other.ReportCreate(ctx, report.CreateRequest{User: rude.User(), Reason: "cheating"}))
	decision.Last = 2
	admintest.Must(t, f.staff, game.ResolveReports, &decision)
	contains(t, get(t, f.staff, "/admin/scores?board=named"), `"banned":true`)
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: rude.id})
	contains(t, seen(), "!"+rude.id.String(), "!wants to add")
}

func (f fixture) editTournament(t *testing.T) {
	p, end := f.player(t, "entrant"), time.Now().Add(time.Hour).Truncate(time.Second)
	for stripes, name := range map[int]string{0: "cup", 3: "wide"} {
		admintest.Must(t, f.staff, game.CreateTournament,
			&game.BoardSettings{BoardRequest: board(name), Stripes: stripes,
				Tournament: &game.TournamentRules{Title: "Typo", End: end}})
		score := game.SetScoreRequest{BoardRequest: board(name), Owner: p.id,
			Score: new(route.Int64(2369))}
		admintest.Must(t, f.staff, game.SetScore, &score)
		f.run(t, "tournament edit --end 5 --board "+name, 2, "must end in the future")
		later := end.Add(time.Hour)
		f.run(t, fmt.Sprint("tournament edit --title Cup --board ", name, " --end ", later.Unix()), 0, "")
		b := admintest.Must(t, f.staff, game.GetBoard, new(board(name)))
		expect(t, fmt.Sprint(b.Tournament.Title, b.Closes.Unix(), b.Current), fmt.Sprint("Cup", later.Unix(),
			game.BoardPeriod{End: int(later.Unix()), Scores: 1}))
		program.Eventually(t, "the list has the new end", func() bool {
			all := get(t, p.http, fmt.Sprint("/v2/tournament?limit=10&end_time=", end.Unix()+1))
			return !strings.Contains(all, name) && strings.Contains(get(t, p.http, "/v2/tournament?limit=10"), name)
		})

		score.Score, score.OldScore = new(route.Int64(9000)), score.Score
		admintest.Must(t, f.staff, game.SetScore, &score)
		score.Score = new(route.Int64(2400))
		_, refusal := admintest.Send(t, f.staff, game.SetScore, &score)
		contains(t, string(refusal.Body), "has changed")
		contains(t, get(t, p.http, "/v2/tournament/"+name+"?limit=1"), `"score":"9000"`)
	}
	admintest.Must(t, f.staff, game.CreateTournament, &game.BoardSettings{BoardRequest: board("brief"),
		Tournament: &game.TournamentRules{End: end.Add(9 * time.Hour), DurationSeconds: 3600}})
	f.run(t, fmt.Sprint("tournament edit --board brief --end ", end.Add(5*time.Hour).Unix()), 0, "")
	expect(t, admintest.Must(t, f.staff, game.GetBoard, new(board("brief"))).Tournament.DurationSeconds, 3600)
	admintest.Expect(t, 400, f.staff, game.CreateTournament, &game.BoardSettings{BoardRequest: board("plain")})
}

func (f fixture) giftCommands(t *testing.T) {
	listed, other := f.player(t, "listed"), f.player(t, "unlisted")
	file := filepath.Join(t.TempDir(), "list.csv")
	program.Must(t, os.WriteFile(file, []byte("Rank;Username\r\n1;listed\r\n2;nobody\r\n3;listed\r\n"), 0o600))
	send := "gift send prize --amount crowns=3 --subject Well-done --list " + file
	f.run(t, send+" --dry-run", 0, "would be sent to 1 player\nread from \"Username\"\n"+
		"1 listed again, 1 unknown\nline 3: \"nobody\"")
	f.run(t, send+" --dry-run --amount gems=0", 2, "above 0")
	f.run(t, send+" --amount crowns=4", 2, "twice")
	f.run(t, send, 1, "nothing was sent")
	f.run(t, send+" --everyone", 2, "choose either")
	contains(t, get(t, listed.http, "/v2/account"), "!crowns")
	f.run(t, send+" --skip-unknown", 0, "sent to 1 player")
	f.Audited(t, audit.OK, "gift.send prize players=1")
	f.run(t, send+" --skip-unknown", 0, "already sent")
	contains(t, get(t, listed.http, "/v2/account"), `crowns\": 3`)
	contains(t, get(t, other.http, "/v2/account"), "!crowns")
	f.run(t, "gift stop --name prize", 0, "true")
}
