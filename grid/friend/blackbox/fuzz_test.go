package friend_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/pack"
)

// FuzzRequests checks that arbitrary requests never cause an internal error.
func FuzzRequests(f *testing.F) {
	p := newPlayers(f, "ann", "bob", "cat")
	some := users(p.all[1], grid.Caller{User: grid.ID{1}})
	some.Names, some.Metadata, some.Note = []string{"cat"}, "{}", true
	change := some.Append(nil)
	for kind, fields := range map[grid.Kind][]byte{
		friend.KindAdd: change, friend.KindRemove: change, friend.KindBlock: change,
		friend.KindList: (&friend.ListRequest{
			State: new(friend.Sent), Cursor: []byte("\x01xyz"), Among: some.Users}).Append(nil),
		friend.KindOfFriends: (&friend.OfFriendsRequest{Limit: 1, Cursor: []byte("\x93")}).Append(nil),
		friend.KindCount:     (&friend.CountRequest{Users: some.Users}).Append(nil),
	} {
		f.Add(byte(kind-friend.KindAdd), fields)
	}
	f.Fuzz(func(t *testing.T, kind byte, fields []byte) {
		n, in := 0, pack.NewCursor(fields)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		w := p.world(t)
		w.change(t, p.all[1], friend.Add, users(p.all[0]))
		in = pack.NewCursor(fields)
		op := w.ops[friend.KindAdd+grid.Kind(kind)%6]
		_, err := op.Serve(context.Background(), &p.all[0], &in, n, nil)
		switch fault.CodeOf(err) {
		case fault.OK, fault.InvalidArgument, fault.PermissionDenied:
		default:
			t.Errorf("%s %x: %v", op.Name, fields, err)
		}
	})
}
