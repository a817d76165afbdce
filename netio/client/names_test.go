package client

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/presence"
)

// TestNames checks that players see each other's usernames, including after a rename. Earlier messages keep the old
// name, and other players cannot take that name immediately.
func TestNames(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ctx, accounts := within(t), account.Client{Calls: n.calls}
	for id, name := range map[string]string{"player-ada": "Ada", "player-bob": "Bob"} {
		_, _, err := accounts.Login(ctx, account.Registration{
			Provider: "custom", ID: id, Name: name}, true)
		if err != nil {
			t.Fatal(err)
		}
	}
	ada, bob := connect(t, n.addr, Custom("player-ada")), connect(t, n.addr, Custom("player-bob"))
	b := must[*Room](t)(bob.Join(ctx, "lobby", JoinOptions{}))
	a := must[*Room](t)(ada.Join(ctx, "lobby", JoinOptions{Status: "Bob"}))
	for e := next(t, b.Stream, PresenceChanged).Presence; ; e = next(t, b.Stream, PresenceChanged).Presence {
		if len(e.Joined) > 0 && e.Joined[len(e.Joined)-1].Username == "Ada" {
			break
		}
	}
	if err := a.Signal(ctx, "typing"); err != nil {
		t.Fatal(err)
	}
	if s := next(t, b.Stream, Signaled).Signal; s.Username != "Ada" {
		t.Errorf("the signal of %q", s.Username)
	}
	say := func() grid.Names {
		t.Helper()
		if _, err := a.Send(ctx, "hello"); err != nil {
			t.Fatal(err)
		}
		return next(t, b.Stream, MessageSent).Message.Names
	}
	if name := say(); name != (grid.Names{Username: "Ada"}) {
		t.Errorf("a message of %q", name)
	}

	studio := connect(t, n.addr, ServerKey(testKey))
	must[leaderboard.CreateReply](t)(studio.CreateBoard(ctx, leaderboard.CreateRequest{Board: "weekly"}))
	record := scoreOf(t, ada, bob)
	if r := record(); r.Names != (grid.Names{Username: "Ada"}) {
		t.Errorf("the board says %+v", r)
	}

	if err := ada.Rename(ctx, grid.ID{}, "Eve"); err != nil {
		t.Fatal(err)
	}
	called := func(who grid.Names) {
		t.Helper()
		if r := record(); r.Names != who {
			t.Errorf("now that she is %q, the board says %+v", who, r)
		}
		e := next(t, b.Stream, PresenceChanged).Presence
		if len(e.Updated) != 1 || e.Updated[0].Names != who || e.Updated[0].Status != "Bob" {
			t.Errorf("now that she is %q, %+v", who, e)
		}
		if now := say(); now != who {
			t.Errorf("a message of %q, who is %q", now, who)
		}
		all := must[presence.ListReply](t)(b.Presences(ctx, ada.Session()-1, 1))
		if len(all.Members) != 1 || all.Members[0].Names != who {
			t.Errorf("in the room are %+v", all)
		}
	}
	called(grid.Names{Username: "Eve"})
	for _, name := range []string{"Ådå 🎮", ""} {
		if err := ada.SetDisplayName(ctx, grid.ID{}, name); err != nil {
			t.Fatal(err)
		}
		called(grid.Names{Username: "Eve", DisplayName: name})
	}
	if _, err := a.Update(ctx, 1, "hello all"); err != nil {
		t.Fatal(err)
	}
	if m := next(t, b.Stream, MessageChanged).Message; m.Username != "Ada" {
		t.Errorf("the changed message is of %q", m.Username)
	}
	if err := accounts.Rename(ctx, bob.User(), "Ada"); fault.CodeOf(err) != fault.AlreadyExists {
		t.Errorf("another gets the name at once: %v", err)
	}
}

// TestNameOfAnother: a score submitted by a backend carries the player's name.
func TestNameOfAnother(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ctx, studio := within(t), connect(t, n.addr, ServerKey(testKey))
	accounts := account.Client{Calls: n.calls}
	_, _, err := accounts.Login(ctx, account.Registration{
		Provider: "custom", ID: "player-ada", Name: "Ada"}, true)
	if err != nil {
		t.Fatal(err)
	}
	ada := connect(t, n.addr, Custom("player-ada"))
	must[leaderboard.CreateReply](t)(studio.CreateBoard(ctx, leaderboard.CreateRequest{Board: "weekly"}))
	must[leaderboard.SubmitReply](t)(studio.Submit(ctx, leaderboard.SubmitRequest{
		Board: "weekly", Owner: ada.User(), Score: 7}))
	top := must[leaderboard.PageReply](t)(ada.Page(ctx, leaderboard.PageRequest{Board: "weekly"}))
	if len(top.Records) != 1 || top.Records[0].Names != (grid.Names{Username: "Ada"}) {
		t.Errorf("the board says %+v", top)
	}
}

// scoreOf returns a function that submits a score with one client and reads the record back with the other.
func scoreOf(t *testing.T, player, reader *Client) func() leaderboard.Record {
	t.Helper()
	score := int64(0)
	return func() leaderboard.Record {
		t.Helper()
		score++
		r := leaderboard.SubmitRequest{Board: "weekly", Score: score}
		must[leaderboard.SubmitReply](t)(player.Submit(t.Context(), r))
		top := must[leaderboard.PageReply](t)(reader.Page(t.Context(), leaderboard.PageRequest{Board: "weekly"}))
		if len(top.Records) != 1 || top.Records[0].Score != score {
			t.Fatalf("the board has %+v", top)
		}
		return top.Records[0]
	}
}
