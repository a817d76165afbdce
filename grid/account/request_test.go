package account

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// FuzzRequests checks that accepted requests and replies survive an encoding round trip.
func FuzzRequests(f *testing.F) {
	f.Add((&FindRequest{Identity: Identity{"custom", "player-0001"}}).Append(nil))
	f.Add((&BanRequest{grid.ID{1}, true, "spam", 9, true}).Append(nil))
	f.Add((&RenameRequest{grid.ID{1}, "ann"}).Append(nil))
	f.Add((&LinkRequest{grid.ID{1}, Identity{"email", "ann@example.com"}, "correct horse"}).Append(nil))
	f.Add((&UnlinkRequest{Identity: Identity{Provider: "custom"}}).Append(nil))
	f.Add(appendFindReply(nil, FindReply{grid.ID{1}, grid.Names{Username: "ann", DisplayName: "Ann"}, 5, true,
		[]Identity{{"custom", "player-0001"}}, true, "spam", 9, 8, 7}))
	f.Fuzz(func(t *testing.T, b []byte) {
		n, in := 0, pack.NewCursor(b)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		checkRead(t, b, n, readFind)
		checkRead(t, b, n, readBan)
		checkRead(t, b, n, readShadow)
		checkRead(t, b, n, readDelete)
		checkRead(t, b, n, readLogout)
		checkRead(t, b, n, readRename)
		checkRead(t, b, n, readLink)
		checkRead(t, b, n, readUnlink)
		in = pack.NewCursor(b)
		if r, err := decodeFindReply(&in); err == nil {
			in = pack.NewCursor(appendFindReply(nil, r))
			if again, err := decodeFindReply(&in); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("%+v comes back as %+v, %v", r, again, err)
			}
		}
	})
}

func checkRead[R grid.Request](t *testing.T, b []byte, n int, read func(*pack.Cursor, int) (R, error)) {
	t.Helper()
	in := pack.NewCursor(b)
	r, err := read(&in, n)
	if err != nil {
		if fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%x: %v", b, err)
		}
		return
	}
	in = pack.NewCursor(r.Append(nil))
	if again, err := read(&in, r.Fields()); err != nil || !reflect.DeepEqual(again, r) {
		t.Errorf("%+v comes back as %+v, %v", r, again, err)
	}
}
