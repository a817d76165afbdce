package support_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/mail/mailtest"
)

// staffActions has each route that concerns a player. The request is sent once for each result, which must then be
// in Ann's history. Only a role with the scope sees the details. $u stands for Ann's user_id.
var staffActions = []struct{ name, request, results, scope string }{
	{"party.close", `"party_id":"$party"`, "ok", "matches"},
	{"session.end", `$u,"session_id":"$session"`, "ok unchanged", "players"},
	{"player.update", `$u,"location":"Oslo"`, "ok unchanged", "players"},
	{"player.link", `$u,"provider":"device","id":"the-first-phone"`, "ok unchanged", "players"},
	{"player.unlink", `$u,"provider":"device","id":"the-first-phone"`, "ok failed", "players"},
	{"player.link", `$u,"provider":"email","id":"ann@example.com","password":"a password"`, "ok ok", "players"},
	{"recovery.send_reset", `"email":"ANN@example.com"`, "ok", "players"},
	{"recovery.send_verification", `"user":"$ann"`, "ok", "players"},
	{"player.move_login", `"user_id":"$bob","provider":"email","id":"ann@example.com"`, "ok", "players"},
	{"player.mute", `$u,"seconds":600`, "ok", "players"},
	{"player.mute", `$u,"seconds":60`, "failed", "players"},
	{"player.mute", `$u,"seconds":0`, "ok unchanged", "players"},
	{"player.ban", `$u`, "ok unchanged", "players"},
	{"player.unban", `$u`, "ok unchanged", "players"},
	{"player.shadow", `$u`, "ok unchanged", "players"},
	{"player.unshadow", `$u`, "ok unchanged", "players"},
	{"player.logout", `$u`, "ok", "players"},
	{"wallet.update", `$u,"amounts":{"gems":"5"},"request_id":"1"`, "ok unchanged", "wallets"},
	{"wallet.annotate", `$u,"number":"1","metadata":"{}"`, "ok", "wallets"},
	{"wallet.remove_entry", `"user":"$ann","number":"1"`, "ok failed", "wallets"},
	{"purchase.refund", `"transaction_id":"t1","refunded":true`, "ok unchanged", "wallets"},
	{"gift.send", `"name":"g","list":"$list","amounts":{"gems":"5"},"subject":"s"`, "ok unchanged", "wallets"},
	{"gift.stop", `"name":"g"`, "ok", "wallets"},
	{"storage.write", `$u,"collection":"a","key":"b","value":"{}"`, "ok failed", "storage"},
	{"storage.write", `$u,"collection":"a","key":"b","value":"{}","version":"$version"`, "unchanged", "storage"},
	{"storage.delete", `$u,"collection":"a","key":"b","version":"$version"`, "ok failed", "storage"},
	{"storage.import", `"file":"$list"`, "ok", "storage"},
	{"friend.add", `"user_id":"$bob","friend_id":"$ann"`, "ok unchanged", "social"},
	{"friend.remove", `$u,"friend_id":"$bob"`, "ok unchanged", "social"},
	{"friend.block", `$u,"friend_id":"$bob"`, "ok unchanged", "social"},
	{"notification.send", `$u,"subject":"a","code":1,"persistent":true,"request_id":"1"`, "ok unchanged", "social"},
	{"notification.edit", `$u,"id":"$notification","subject":"b","content":"{}"`, "ok unchanged", "social"},
	{"notification.delete", `$u,"id":"$notification"`, "ok unchanged", "social"},
	{"group.set_role", `$u,"group_id":"$group","role":"member"`, "ok unchanged", "social"},
	{"group.delete", `"group_id":"$group"`, "ok", "social"},
	{"message.remove", `"channel":"room:inn","seq":"1"`, "ok unchanged", "social"},
	{"player.remove_messages", `$u,"messages":[{"channel":"room:inn","seq":"2"}]`, "ok unchanged", "social"},
	{"score.set", `"board":"b","owner_id":"$ann","score":"5"`, "ok unchanged", "boards"},
	{"score.remove", `"board":"b","owner_id":"$ann"`, "ok failed", "boards"},
	{"report.resolve", `$u,"last":"1","action":"dismiss","reason":"r"`, "ok failed", "reports"},
	{"note.add", `$u,"text":"a","request_id":"1"`, "ok unchanged", "notes"},
	{"note.remove", `"user":"$ann","id":"$note"`, "ok unchanged", "notes"},
	{"explorer.call", `$u,"endpoint":"ListFriends","body":"{}"`, "ok", "audit"},
	{"player.export", "", "ok", "players"},
	{"player.delete", `$u`, "ok", "players"},
	{"player.import", `"export":$export`, "ok unchanged", "players"},
	{"player.import_preview", `"export":$export`, "unchanged", "players"},
}

// impersonal lists the audited routes for game data that change no particular player.
const impersonal = `notification.broadcast notification.withdraw group.update group.export board.create board.delete
	tournament.create tournament.edit import.resets match.signal gift.preview maintenance.close maintenance.open
	maintenance.require wallet.find storage.find player.resolve retention.set wallet.review storage.touches
	storage.review gift.find match.end match.settle match.discard unsettled.retry unsettled.discard`

func TestEveryActionIsInTheHistory(t *testing.T) {
	t.Parallel()
	smtp := mailtest.Start(t, "smtp")
	f := fixture{Node: admintest.Start(t, func(c *config.Config) {
		c.Mail = config.Mail{URL: smtp.URL, PasswordFile: smtp.PasswordFile, CAFile: smtp.CAFile, From: "a@example.com"}
	})}
	ann, values := f.busyPlayer(t)
	readers, covered, export := map[string]program.Caller{}, strings.Fields(impersonal), ""
	for s := range strings.FieldsSeq("notes players wallets storage social boards matches reports audit") {
		readers[s] = f.Key(t, s, route.NotesRead, route.Scope(s+".read"))
	}
	for _, a := range staffActions {
		to := admin.Routes[slices.IndexFunc(admin.Routes, func(r *route.Route) bool { return r.Name == a.name })]
		covered = append(covered, a.name)
		for result := range strings.FieldsSeq(a.results) {
			before := len(history(t, f.Token, ann))
			body := strings.Replace(values.Replace(a.request), "$export", fmt.Sprintf("%q", export), 1)
			reply := f.Token.Do(t, to.Method(), to.Path()+"?user_id="+ann.String(), "{"+body+"}")
			if to.Export && !to.Changes {
				export = reply.Body
			}
			if all := history(t, f.Token, ann); len(all) != before+1 || all[0].Result != result {
				t.Errorf("%s, answered with %s, is not recorded once as %s: %v", a.name, reply.Body, result, all[:1])
			}
		}
		for scope, reader := range readers {
			e := history(t, reader, ann)[0]
			if (e.Target+e.Details != "") != (scope == a.scope || scope == "audit" || a.scope == "notes") {
				t.Errorf("%s.read shows %+v", scope, e)
			}
		}
	}
	covered = append(covered, "wallet.reverse", "storage.restore") // TestBadDeployRunbook checks these
	covered = append(covered, "score.restore")                     // TestRestoreOnlyTouched checks this
	for _, r := range game.Routes {
		if (r.Changes || r.Export || r.Method() != http.MethodGet) && !slices.Contains(covered, r.Name) {
			t.Errorf("add %s to staffActions, or to impersonal", r.Name)
		}
	}
}

// history returns a player's history, once all results are stored.
func history(t *testing.T, c program.Caller, id route.ID) (all []game.StaffAction) {
	program.Eventually(t, "the results are stored", func() bool {
		all = admintest.Must(t, c, game.PlayerHistory,
			&game.PlayerPageRequest{User: id, Limit: route.PageMax}).Actions
		return len(all) == 0 || all[0].Result != "unknown"
	})
	return all
}

// busyPlayer creates Ann and her data, and returns the values for the requests in staffActions.
func (f fixture) busyPlayer(t *testing.T) (route.ID, *strings.Replacer) {
	ann, bob := f.player(t, "ann"), newPlayer(t, f.Node, "bob")
	ann.join(t, "inn", "one", "two")
	p, err := ann.CreateParty(t.Context(), party.Settings{Size: 2})
	program.Must(t, err)
	f.backend(t, "board.create", `{"board":"b"}`)
	f.backend(t, "group.create", `{"id":%q,"user":%q,"name":"Owls"}`, grid.ID{9}, bob)
	f.backend(t, "report.create", `{"user":%q,"reason":"spam"}`, ann.id)
	f.backend(t, "purchase.record", `{"purchases":[{"transaction":"t1","user":%q}]}`, ann.id)
	empty := admintest.Must(t, f.Token, game.WriteObject,
		&game.WriteObjectRequest{Collection: "a", Key: "b", Value: "{}"})
	list := fmt.Appendf(nil, "collection,key,user_id,value,permission_read,permission_write\na,b,%v,{},1,1", ann.id)
	return ann.id, strings.NewReplacer("$u", fmt.Sprintf(`"user_id":%q`, ann.id), "$ann", ann.id.String(),
		"$bob", bob.String(), "$party", p.ID().String(), "$session", fmt.Sprint(uint64(ann.Session())),
		"$group", grid.ID{9}.String(), "$version", empty.Version, "$list", base64.StdEncoding.EncodeToString(list),
		"$notification", grid.ClientID(grid.ID{}, []byte("1")).String(),
		"$note", grid.ClientID(ann.User(), []byte("1")).String())
}

func TestOperationsAreInTheHistory(t *testing.T) {
	t.Parallel()
	f := fixture{Node: admintest.Start(t)}
	ann, bob, pay := f.player(t, "ann"), newPlayer(t, f.Node, "bob"), new(wallet.UpdateRequest)
	for name := range strings.FieldsSeq("a b c d e f g h i j k l m n o ann") { // more than a target holds
		pay.Changes = append(pay.Changes,
			wallet.Change{User: grid.ID(newPlayer(t, f.Node, name)), Amounts: wallet.Amounts{"gems": 1}})
	}
	call := func(name, result string, q grid.Request) {
		f.Token.Do(t, http.MethodPost, "/admin/call?operation="+name,
			string(q.Append(pack.AppendArray(nil, q.Fields()))))
		e := history(t, f.Token, ann.id)[0]
		expect(t, e.Action+" "+e.Result, name+" "+result)
	}
	call("wallet.update", "ok", pay)
	call("account.shadow", "unchanged", &account.ShadowRequest{User: ann.User()})
	call("account.move_login", "ok", &account.MoveLoginRequest{User: grid.ID(bob),
		Identity: account.Identity{Provider: "custom", ID: "custom-ann"}})
	for _, name := range []string{ann.id.String(), "a user_id=" + ann.id.String() + " b"} {
		admintest.Must(t, f.Token, game.UpdatePlayer, &game.UpdatePlayerRequest{User: bob, Username: &name})
	}
	expect(t, len(history(t, f.Token, ann.id)), 3)
}

func TestNoPageBypassesAScope(t *testing.T) {
	t.Parallel()
	f := fixture{Node: admintest.Start(t)}
	ann, bob, mo := f.player(t, "ann"), f.player(t, "bob"), f.Staff(t, "mo", route.Developer)
	channel := grid.StreamText([]byte(grid.DirectKey(ann.User(), bob.User())))
	direct, err := ann.JoinDirect(t.Context(), bob.User(), client.JoinOptions{})
	program.Must(t, err)
	program.Must(t, errorOf(direct.Send(t.Context(), `{"a":"private words"}`)), errorOf(direct.Send(t.Context(), "{}")),
		bob.ReportCreate(t.Context(), report.CreateRequest{Channel: channel, Message: "1", Reason: "threat"}))
	admintest.Must(t, mo, game.RemoveMessage,
		&game.MessageRequest{Channel: channel, Seq: 2})
	for _, not := range []string{"", "!"} {
		for path, secret := range map[string]string{"report/list?user": "private words",
			"players/export?user_id": "private words", "sessions?user_id": channel, "players/history?user_id": channel,
		} {
			contains(t, get(t, mo, "/admin/"+path+"="+ann.id.String()), not+secret)
		}
		body := `{"channel_id":"4.` + strings.ReplaceAll(channel[len("direct:"):], ":", ".") + `.","limit":9}`
		contains(t, mo.Do(t, http.MethodPost, "/admin/explorer",
			fmt.Sprintf(`{"endpoint":"ListChannelMessages","body":%q}`, body)).Body, not+"private words")
		f.run(t, "staff update mo --scopes players.read,players.export,social.read,notes.read,reports.read,"+
			"functions.call", 0, "mo")
	}
	admintest.Must(t, f.Token, game.DeletePlayer, &game.PlayerRequest{User: ann.id})
	contains(t, get(t, mo, "/admin/players/deleted?q=127.0.0"), "!ann")
}
