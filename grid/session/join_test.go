package session

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// A backend adds all of a player's sessions to a stream, and then removes one session. The gateways of connected
// sessions must be notified. Querying a session must return its current streams.
func TestServerMovesSessions(t *testing.T) {
	w := newWorld()
	first := w.open(t, OpenRequest{User: alice, Origin: gateway, Conn: 1, Secret: secret(0)})
	second := w.open(t, OpenRequest{User: alice, Origin: gateway2, Conn: 2, Secret: secret(1)})
	w.detachConn(t, gateway2, 2, 1000*1_000_000)
	server := caller(person(9), 3, gateway, 4)
	server.Server = true
	moved := func(kind grid.Kind, r message, sessions int, pushes ...string) {
		t.Helper()
		got, err := ask(w, server, kind, r, DecodeJoinReply)
		want(t, "move", err, fault.OK)
		if got.Sessions != sessions || !slices.Equal(w.pushed(), pushes) {
			t.Fatalf("%d sessions, pushed %q, want %d, %q", got.Sessions, w.pushed(), sessions, pushes)
		}
	}
	push := func(on byte) string {
		return pushOf(grid.Address{Session: first, Origin: gateway, Conn: 1}, KindMoved,
			[]byte{0x92, 0x92, 2, 0xa1, 'a', 0xc2 + on})
	}
	on := func(want ...string) {
		t.Helper()
		out, err := w.Query(KindBound, bodyOf(&ConfirmRequest{alice, first, gateway, 1}), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := gridtest.Whole(out, DecodeBoundReply); got.Why != Bound || !slices.Equal(got.Keys, want) {
			t.Fatalf("%+v, want %q", got, want)
		}
	}
	on()
	moved(KindJoin, &JoinRequest{User: alice, Key: room("a")}, 2, push(1))
	on(room("a"))
	// Both sessions are already on the stream, so no push is expected.
	moved(KindJoin, &JoinRequest{User: alice, Key: room("a"), Status: "new"}, 2)
	moved(KindLeave, &LeaveRequest{alice, first, room("a")}, 1, push(0))
	on()
	// This removes the second session. It is disconnected, so no push is expected.
	moved(KindLeave, &LeaveRequest{User: alice, Key: room("a")}, 1)
	_, err := ask(w, server, KindLeave, &LeaveRequest{alice, second + 1, room("a")}, DecodeJoinReply)
	want(t, "a session that is not there", err, fault.NotFound)
}

func TestUnfollowsAreRemembered(t *testing.T) {
	w := newWorld()
	id := w.open(t, OpenRequest{User: alice, Origin: gateway, Conn: 1, Secret: secret(0)})
	turn := &grid.Turn{Stamp: 1000 * 1_000_000, FeatureLevel: unfollowLevel - 1}
	unfollow := func() {
		turn.Stamp++
		_, err := w.Apply(turn, KindLeave, LeaveCommand(alice, id, string(grid.StatusKey(nil, person(9)))), nil)
		want(t, "unfollow", err, fault.OK)
	}
	listed := func() []Unfollow {
		s := gridtest.Recode(t, Decode, w.Sessions)
		out, _ := s.Query(KindBound, bodyOf(&ConfirmRequest{alice, id, gateway, 1}), nil)
		return gridtest.Whole(out, DecodeBoundReply).Unfollows
	}
	unfollow()
	if got := listed(); len(got) != 0 {
		t.Errorf("the last release's level remembers %v", got)
	}
	turn.FeatureLevel = unfollowLevel
	for range UnfollowsPerSlotMax + 1 {
		unfollow()
	}
	if got := listed(); len(got) != UnfollowsPerSlotMax || got[len(got)-1] != (Unfollow{person(9), turn.Stamp}) {
		t.Errorf("%d unfollows are listed", len(got))
	}
	turn.Stamp += seatLife.Microseconds()
	if w.Due() > turn.Stamp {
		t.Error("the unfollows are not due")
	}
	w.Tick(turn)
	if got := listed(); len(got) != 0 {
		t.Errorf("%d unfollows have not expired", len(got))
	}
}
