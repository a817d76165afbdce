package friend_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// TestStream checks that a block removes two players on different nodes from their direct message stream, and that
// neither can rejoin through any node.
func TestStream(t *testing.T) {
	shards := slottest.New()
	two := newPlayersOn(t, shards, "player-ann", "player-bob").all
	nodes := []grid.Calls{shards.Client(), shards.Client()}
	key := grid.DirectKey(two[0].User, two[1].User)
	for i := range two {
		open := session.OpenRequest{User: two[i].User, Origin: grid.OriginOf(uint32(i+1), 1), Conn: 1}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(open.User[:]), session.KindOpen, &open))
		r, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		two[i].Address = grid.Address{Session: r.Session, Origin: open.Origin, Conn: 1}
	}
	enter := func(want fault.Code) {
		t.Helper()
		for i := range two {
			_, err := call.Do(t.Context(), nodes[i], two[i], session.Enter, &session.TrackRequest{Key: key})
			if code := fault.CodeOf(err); code != want {
				t.Errorf("player %d enters by node %d: %v, want %v", i, i, err, want)
			}
		}
	}
	there := func(want int) {
		t.Helper()
		r, err := call.Do(t.Context(), nodes[0], backend, presence.Count, &presence.CountRequest{Key: []byte(key)})
		if err != nil || r.Count != want {
			t.Errorf("%d are on the stream, want %d (%v)", r.Count, want, err)
		}
	}
	change := func(op grid.Operation[*friend.ChangeRequest, friend.ChangeReply]) {
		t.Helper()
		r := friend.ChangeRequest{Users: []grid.ID{two[1].User}}
		if _, err := call.Do(t.Context(), nodes[0], two[0], op, &r); err != nil {
			t.Fatal(err)
		}
	}
	enter(fault.OK)
	there(2)
	change(friend.Block)
	there(0)
	enter(fault.InvalidArgument)
	there(0)
	change(friend.Remove)
	enter(fault.OK)
	there(2)
}
