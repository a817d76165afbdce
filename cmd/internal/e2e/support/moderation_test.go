package support_test

import (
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
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// arena is a match whose state refers to itself after the signal "cycle".
const arena = `local function keep(_, _, _, state) return state end
return {match_init = function() return {round = 1}, 10, '{"map":"cave"}' end,
  match_join_attempt = keep, match_join = keep, match_leave = keep, match_loop = keep, match_terminate = keep,
  match_signal = function(_, _, _, state, data)
    state.round = data == "cycle" and state or data
    return state, "got " .. data
  end}`

// TestModeration runs the tests of boards, groups, chat and matches on one node.
func TestModeration(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t, func(c *config.Config) {
		c.Scripts.Dir, c.Resources.ChatEvictAfter = t.TempDir(), 100*time.Millisecond
		program.Must(t, os.WriteFile(filepath.Join(c.Scripts.Dir, "arena.lua"), []byte(arena), 0o600))
	})
	f := fixture{Node: n, staff: n.Staff(t, "mona", route.Support)}
	for name, test := range map[string]func(*testing.T){
		"boards": f.boards, "scores": f.scores, "stripes": f.stripes, "groups": f.groups, "chat": f.chat,
		"matches": f.matches,
	} {
		t.Run(name, test)
	}
}

// backend runs an operation with the server key.
func (f fixture) backend(t *testing.T, op, format string, args ...any) {
	t.Helper()
	key, err := secret.Server.Read(secret.Server.In("", f.Dir))
	program.Must(t, err)
	c := program.Caller{Addr: f.ClientAddr, Bearer: key}
	if r := c.Do(t, http.MethodPost, "/v2/op/"+op, fmt.Sprintf(format, args...)); r.Status != http.StatusOK {
		t.Fatalf("%s: %s", op, r.Body)
	}
}

func board(name string) game.BoardRequest { return game.BoardRequest{Board: name} }

func (f fixture) boards(t *testing.T) {
	for _, bad := range []game.BoardSettings{
		{Sort: "up"}, {Operator: "max"}, {Schedule: "often"}, {KeepSeconds: new(-1)}, {Stripes: -1},
		{Tournament: &game.TournamentRules{}}, {Tournament: &game.TournamentRules{DurationSeconds: 1, End: time.Now()}},
	} {
		bad.Board = "bad"
		admintest.Expect(t, 400, f.Token, game.CreateBoard, &bad)
	}
	q := game.BoardSettings{BoardRequest: board("../daily"), Schedule: "@daily"}
	admintest.Must(t, f.Token, game.CreateBoard, &q)
	admintest.Expect(t, 409, f.Token, game.CreateBoard, &q)
	listed := admintest.Must(t, f.staff, game.ListBoards, &game.BoardsRequest{Prefix: "../"})
	expect(t, *listed.Boards[0].KeepSeconds, int(leaderboard.KeepForever.Seconds()))
	admintest.Must(t, f.Token, game.DeleteBoard, &q.BoardRequest)
	admintest.Expect(t, 404, f.Token, game.DeleteBoard, &q.BoardRequest)
}

func (f fixture) scores(t *testing.T) {
	id := newPlayer(t, f.Node, "sid")
	all := []game.BoardSettings{{Operator: "best"}, {Operator: "decr"}, {Operator: "incr", Authoritative: true},
		{Sort: "ascending", Tournament: &game.TournamentRules{
			DurationSeconds: 9999, MaxAttempts: 1, JoinRequired: true}}}
	for i, b := range all {
		b.Board = fmt.Sprint("b", i)
		admintest.Must(t, f.Token, game.CreateBoard, &b)
		q := game.SetScoreRequest{BoardRequest: b.BoardRequest, Owner: id,
			Subscore: new(route.Int64(7)), Metadata: hugeValue}
		admintest.Expect(t, 400, f.staff, game.SetScore, &q)
		for _, score := range []route.Int64{1<<63 - 1, -5, huge} {
			q.Score = &score
			admintest.Must(t, f.staff, game.SetScore, &q)
			q.Subscore, q.Metadata = nil, ""
			page := admintest.Must(t, f.staff, game.ListScores, &game.ScoresRequest{BoardRequest: b.BoardRequest})
			s := page.Scores[0]
			expect(t, fmt.Sprint(s.Username, s.Score, s.Subscore, s.Metadata), fmt.Sprint("sid", score, 7, hugeValue))
		}
		q.Period = new(1000)
		admintest.Expect(t, 404, f.staff, game.SetScore, &q)
	}
	q := game.PlayerPageRequest{User: id, Limit: 3}
	q.Cursor = admintest.Must(t, f.staff, game.PlayerScores, &q).Cursor
	rest := admintest.Must(t, f.staff, game.PlayerScores, &q)
	expect(t, rest.Scores[0].Board+rest.Cursor, "b3")

	f.run(t, "score set b0 sid 1.5", 2, "not a 64-bit integer")
	f.run(t, "score list b0 -o json", 0, `"score":"9007199254740993"`)
	f.backend(t, "account.shadow", `{"user":"%v","shadowed":true}`, id)
	f.run(t, "score set b0 sid 4242", 0, "is now 4242")
	f.run(t, "score player sid", 0, "4242")
	f.run(t, "score list b0 -o json", 0, `{"scores":[]}`)
	own := game.ScoresRequest{BoardRequest: board("b0"), Owner: id}
	expect(t, admintest.Must(t, f.staff, game.ListScores, &own).Scores[0].Score, 4242)
	f.run(t, "score remove b0 sid", 1, "Permanently remove")
	f.run(t, "score remove b0 sid --yes", 0, "is removed")
	f.run(t, "score remove b0 sid --yes", 1, "has no score")
	expect(t, len(admintest.Must(t, f.staff, game.ListScores, &own).Scores), 0)
	f.Audited(t, audit.OK, "score.remove sid old_score=4242")
}

func (f fixture) stripes(t *testing.T) {
	b := board("striped")
	admintest.Must(t, f.Token, game.CreateBoard, &game.BoardSettings{BoardRequest: b, Stripes: 4})
	for i := range byte(9) {
		q := game.SetScoreRequest{BoardRequest: b, Owner: route.ID{1, i},
			Score: new(route.Int64(100))}
		program.Eventually(t, "the stripe exists", func() bool {
			_, r := admintest.Send(t, f.staff, game.SetScore, &q)
			return r.Status == http.StatusOK
		})
		*q.Score = route.Int64(i)
		if admintest.Must(t, f.staff, game.SetScore, &q); i%2 == 1 {
			admintest.Must(t, f.staff, game.RemoveScore, &q.ScoreRequest)
		}
	}
	q, got := game.ScoresRequest{BoardRequest: b, Limit: 3}, ""
	for range 2 {
		page := admintest.Must(t, f.staff, game.ListScores, &q)
		for _, s := range page.Scores {
			got += fmt.Sprint(s.Score)
		}
		q.Cursor = page.Cursor
	}
	expect(t, got+q.Cursor, "86420")
}

func (f fixture) groups(t *testing.T) {
	founder, other := newPlayer(t, f.Node, "gus"), newPlayer(t, f.Node, "gwen")
	g := game.GroupRequest{Group: route.ID{7}}
	f.backend(t, "group.create", `{"id":"%v","user":"%v","name":"100%% Guild"}`, g.Group, founder)
	for _, text := range []string{"", "100% g", g.Group.String()} {
		expect(t, len(admintest.Must(t, f.staff, game.SearchGroups, &game.GroupSearchRequest{Query: text}).Groups), 1)
	}
	for _, step := range []struct {
		who    route.ID
		role   string
		status int
	}{
		{founder, "none", 400}, {founder, "member", 400}, {other, "king", 400}, {other, "banned", 404},
		{other, "admin", 200}, {other, "banned", 200}, {other, "member", 400}, {other, "none", 200},
		{other, "superadmin", 200}, {founder, "none", 200},
	} {
		admintest.Expect(t, step.status, f.staff, game.SetGroupRole,
			&game.GroupRoleRequest{GroupRequest: g, User: step.who, Role: step.role})
	}
	members := admintest.Must(t, f.staff, game.ListMembers, &game.MembersRequest{GroupRequest: g}).Memberships
	expect(t, fmt.Sprintln(len(members), members[0].Name, members[0].Role), "1 gwen superadmin\n")

	edit := game.UpdateGroupRequest{GroupRequest: g, Metadata: new(hugeValue), OldMetadata: new("{}")}
	admintest.Must(t, f.staff, game.UpdateGroup, &edit)
	admintest.Expect(t, 409, f.staff, game.UpdateGroup, &edit)
	expect(t, admintest.Must(t, f.staff, game.GetGroup, &g).Metadata, hugeValue)
	admintest.Must(t, f.staff, game.DeleteGroup, &g)
	admintest.Expect(t, 404, f.staff, game.DeleteGroup, &g)
	f.Audited(t, audit.OK, "group.delete Guild")
}

func (f fixture) chat(t *testing.T) {
	const count = chat.TailMessages + 1 // the first message is only in the archive
	for i := range count {
		f.backend(t, "chat.send", `{"stream":"room:a:1","content":"%d"}`, i+1)
	}
	direct := grid.DirectKey(grid.ID(newPlayer(t, f.Node, "dee")), grid.ID{0xff, 0xff})
	for _, channel := range []string{"room:a:2", "room:b", grid.StreamText([]byte(direct))} {
		f.backend(t, "chat.send", `{"stream":%q,"content":"hi"}`, channel)
	}
	titles := func(kind, prefix string) (all string) {
		for q := (game.ChannelsRequest{Kind: kind, Prefix: prefix, Limit: 1}); ; {
			page := admintest.Must(t, f.staff, game.ListChannels, &q)
			for _, c := range page.Channels {
				all += c.Title + ";"
			}
			if q.Cursor = page.Cursor; q.Cursor == "" {
				return all
			}
		}
	}
	program.Eventually(t, "the channels are listed", func() bool {
		return titles("room", "") == "a:1;a:2;b;" && strings.HasPrefix(titles("direct", ""), "dee and ")
	})
	expect(t, titles("room", "a"), "a:1;a:2;")

	room := game.ChannelRequest{Channel: "room:a:1"}
	for seq, status := range map[uint64]int{0: 404, 1: 200, count: 200, count + 1: 404} {
		admintest.Expect(t, status, f.staff, game.RemoveMessage, &game.MessageRequest{ChannelRequest: room, Seq: seq})
	}
	q := game.MessagesRequest{ChannelRequest: room}
	for next := uint64(count); next > 0; {
		page := admintest.Must(t, f.staff, game.ListMessages, &q)
		for _, m := range page.Messages {
			expect(t, m.Seq, next)
			expect(t, m.Removed && m.Content == "", next == 1 || next == count)
			next--
		}
		q.Cursor = page.Cursor
		expect(t, q.Cursor == "", next == 0)
	}
	for _, bad := range []string{"lobby", "room:", "group:x", "direct:"} {
		admintest.Expect(t, 400, f.staff, game.GetChannel, &game.ChannelRequest{Channel: bad})
	}
}

func (f fixture) matches(t *testing.T) {
	f.backend(t, "match.create", `{"module":"arena"}`)
	var list game.MatchList
	program.Eventually(t, "the match is listed", func() bool {
		list = admintest.Must(t, f.staff, game.ListMatches, &game.MatchesRequest{Query: "+label.map:cave"})
		return len(list.Matches) == 1
	})
	id := list.Matches[0].ID
	f.run(t, "match list --query "+id, 0, "arena")
	f.run(t, "match show -o json "+id, 0, `"tick_rate":10},"players":[]`)
	f.run(t, "match signal "+id+" cycle", 0, "got cycle")
	f.run(t, "match state "+id, 1, "as JSON") // the match survives this error
	f.run(t, "match signal "+id+" last -o json", 0, `{"data":"got last"}`)
	f.run(t, "match state "+id, 0, `{"round":"last"}`)
	for text, status := range map[string]int{"x": 400, grid.ID{1}.String(): 404, "00000000" + id[8:]: 404} {
		admintest.Expect(t, status, f.staff, game.GetMatch, &game.MatchRequest{Match: text})
		admintest.Expect(t, status, f.staff, game.GetMatchState, &game.MatchRequest{Match: text})
	}
}
