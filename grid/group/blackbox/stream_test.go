package group_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// TestStream checks that an added member can join the group's stream, and that a kicked member is removed from it.
func TestStream(t *testing.T) {
	s, backend := slottest.New(), grid.Caller{User: grid.ID{9}, Server: true}
	calls := s.Client()
	accounts := account.Client{Calls: calls}
	login := func(name string, conn uint64) grid.Caller {
		t.Helper()
		x, _, err := accounts.Login(t.Context(), account.Registration{
			Provider: account.Custom, ID: name, Name: name}, true)
		if err != nil {
			t.Fatal(err)
		}
		open := session.OpenRequest{User: x.User, Origin: grid.OriginOf(1, 1), Conn: conn}
		in := pack.NewCursor(s.Command(t, grid.SlotOf(x.User[:]), session.KindOpen, &open))
		r, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		return grid.Caller{User: x.User, Names: x.Names,
			Session: r.Session, Origin: open.Origin, Conn: conn}
	}
	ann, bob := login("player-ann", 1), login("player-bob", 2)
	created, err := call.Do(t.Context(), calls, ann, group.Create, &group.CreateRequest{Name: "Owls"})
	if err != nil {
		t.Fatal(err)
	}
	id := created.Group.ID
	key := grid.AppendKey(nil, grid.StreamGroup, id[:])
	enter := func() fault.Code {
		_, err := call.Do(t.Context(), calls, bob, session.Enter, &session.TrackRequest{Key: string(key)})
		return fault.CodeOf(err)
	}
	act := func(op grid.Operation[*group.UsersRequest, group.Done]) {
		t.Helper()
		_, err := call.Do(t.Context(), calls, ann, op, &group.UsersRequest{Group: id, Users: []grid.ID{bob.User}})
		if err != nil {
			t.Fatal(err)
		}
	}
	there := func(want int) {
		t.Helper()
		r, err := call.Do(t.Context(), calls, backend, presence.Count, &presence.CountRequest{Key: key})
		if err != nil || r.Count != want {
			t.Errorf("%d are on the stream, want %d (%v)", r.Count, want, err)
		}
	}
	if code := enter(); code != fault.InvalidArgument {
		t.Errorf("a stranger enters: %v", code)
	}
	there(0)
	act(group.Add)
	if code := enter(); code != fault.OK {
		t.Errorf("a member enters: %v", code)
	}
	there(1)
	act(group.Kick)
	there(0)
	if code := enter(); code != fault.InvalidArgument {
		t.Errorf("a kicked player enters: %v", code)
	}
}
