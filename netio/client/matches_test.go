package client

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// TestMatch checks that match data arrives in order, at all other players or only at the named recipients. Players who
// have left receive nothing.
func TestMatch(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ctx := t.Context()
	var players [3]*Client
	var in [3]*Match
	for i := range players {
		players[i] = connect(t, n.addr, Custom("player-000"+string(rune('1'+i))))
		var err error
		if i == 0 {
			in[0], err = players[0].CreateMatch(ctx)
		} else {
			in[i], err = players[i].JoinMatch(ctx, in[0].ID())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	send := func(code int64, data string, to ...grid.SessionID) {
		t.Helper()
		if err := in[0].Send(ctx, code, []byte(data), to...); err != nil {
			t.Fatal(err)
		}
	}
	heard := func(i int, code int64, data string) {
		t.Helper()
		e := next(t, in[i].Stream, DataReceived).Data
		if e.OpCode != code || string(e.Data) != data || e.Session != players[0].Session() ||
			e.Sender != players[0].User() {
			t.Errorf("player %d got %+v, want %d %q", i, e, code, data)
		}
	}
	send(9, "nobody", []grid.SessionID{}...)
	if err := in[0].SendTo(ctx, nil, 9, []byte("nobody")); err != nil {
		t.Fatal(err)
	}
	send(1, "all")
	send(2, "one", players[2].Session())
	send(3, "own", players[0].Session())
	send(4, "")
	heard(0, 3, "own")
	heard(1, 1, "all")
	heard(1, 4, "")
	heard(2, 1, "all")
	heard(2, 2, "one")
	heard(2, 4, "")

	if err := in[2].Leave(ctx); err != nil {
		t.Fatal(err)
	}
	if err := in[2].Send(ctx, 5, nil); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("who has left sends: %v", err)
	}
	if count, err := in[0].Count(ctx); err != nil || count != 2 {
		t.Errorf("%d are left, %v", count, err)
	}
}

// TestMatchGoesOn checks that the client rejoins a match after losing its session.
func TestMatchGoesOn(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, l := onLine(t, n, "player-0001")
	bob, studio := connect(t, n.addr, Custom("player-0002")), connect(t, n.addr, ServerKey(testKey))
	ctx, first := within(t), ann.Session()
	a := must[*Match](t)(ann.CreateMatch(ctx))
	b := must[*Match](t)(bob.JoinMatch(ctx, a.ID()))
	l.cut(true)
	end := must[session.EndReply](t)(studio.EndSession(ctx, session.EndRequest{Session: first, User: ann.User()}))
	if !end.Ended {
		t.Fatal("there was no session to end")
	}
	l.up()
	for back := false; !back; {
		for _, m := range next(t, b.Stream, PresenceChanged).Presence.Joined {
			back = back || m.User == ann.User() && m.Session != first
		}
	}
	if err := a.Send(ctx, 1, []byte("back")); err != nil {
		t.Fatal(err)
	}
	if e := next(t, b.Stream, DataReceived); string(e.Data.Data) != "back" {
		t.Errorf("got %+v", e)
	}
}
