package support_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func TestLookalikeNames(t *testing.T) {
	t.Parallel()
	f, ids := fixture{Node: admintest.Start(t)}, map[string]route.ID{}
	victim := strings.ToUpper(newPlayer(t, f.Node, "victim").String())
	for i, name := range []string{"kim", "'kim", "kim|", "kim\u200b", " kim", "lee", "007", "'007", "=a", "PlayerID",
		"Username", "name:kim", victim} {
		ids[name] = newPlayer(t, f.Node, fmt.Sprint("player", i))
		admintest.Must(t, f.Token, game.UpdatePlayer, &game.UpdatePlayerRequest{User: ids[name], Username: &name})
	}
	for list, want := range map[string]string{
		"kim": "kim", "'kim": "'kim", `"'kim"`: "'kim", "kim|": "kim|", "kim\u200b": "kim\u200b", " kim": " kim",
		"PlayerID": "PlayerID", " lee\u200b": "lee", "'=a": "=a", "007": "007",
		"'lee": "without an account", "lee|": "without an account",
		"'007": "is ambiguous", victim: "is ambiguous", "lee\nUsername\nkim": "is ambiguous",
		"username" + strings.Repeat(",", 1<<20) + "\n": "100000 players", strings.Repeat("a", 25<<20): "100000 players",
	} {
		q := game.GiftRequest{Name: fmt.Sprintf("%.20x", list), Subject: "a", Amounts: map[string]route.Int64{"a": 1}}
		if !strings.Contains(list, "\n") {
			list = "username\n" + list
		}
		q.List = base64.StdEncoding.EncodeToString([]byte(list))
		_, reply := admintest.Send(t, f.Token, game.SendGift, &q)
		if id, paid := ids[want]; paid {
			expect(t, history(t, f.Token, id)[0].Target, id.String()+"/"+q.Name)
		} else {
			contains(t, reply.Body, want)
		}
	}
	f.run(t, "user ban name:kim", 1, "is a player's username")
	f.run(t, "user ban "+victim, 1, "is a player's username")
}

func TestDecisions(t *testing.T) {
	t.Parallel()
	f := fixture{Node: admintest.Start(t)}
	ann, bob := f.player(t, "ann"), f.player(t, "bob")
	room := ann.join(t, "inn", "hello")
	for _, text := range []string{"bad", "worse", "worst"} { // each edit can be reported
		program.Must(t, errorOf(room.Update(t.Context(), 1, text)),
			bob.ReportCreate(t.Context(), report.CreateRequest{Channel: "room:inn", Message: "1", Reason: "insult"}))
	}
	var moderators sync.WaitGroup
	for i := range 8 {
		moderators.Go(func() {
			admintest.Send(t, f.Token, game.ResolveReports,
				&game.ResolveRequest{User: ann.id, Last: 1, Action: "ban", Reason: fmt.Sprint(i)})
		})
	}
	moderators.Wait()
	expect(t, strings.Count(get(t, f.Token, "/admin/note/list?user="+ann.id.String()), "after report 1"), 1)
	f.run(t, "user ban ann --expires-in 1h", 1, "lasts longer")
	f.run(t, "report resolve ann ban --last 2 --expires-in 2h --reason again", 0, "Kept the longer ban")
	contains(t, get(t, f.Token, "/admin/players/account?user_id="+ann.id.String()), `"banned":true`, "!ban_until")
	f.run(t, "report resolve ann ban --last 3 --expires-in 2h --reason appeal --shorten", 0, "Banned until")
	f.run(t, "user ban ann --expires-in 3h", 0, "is banned until")
	f.run(t, "user ban ann --expires-in 1h --shorten", 0, "is banned until")
}
