package friend

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// again checks that a decodable reply survives an encoding round trip.
func again[R any](
	t *testing.T, reply []byte, decode func(*pack.Cursor) (R, error), encode func([]byte, R) []byte,
) {
	t.Helper()
	in := pack.NewCursor(reply)
	r, err := decode(&in)
	if err != nil {
		return
	}
	in = pack.NewCursor(encode(nil, r))
	if got, err := decode(&in); err != nil || !reflect.DeepEqual(got, r) {
		t.Errorf("%+v comes back as %+v, %v", r, got, err)
	}
}

// FuzzReplies checks that decoded replies survive an encoding round trip.
func FuzzReplies(f *testing.F) {
	f.Add(appendListReply(nil, ListReply{[]Entry{{grid.ID{1}, Sent, 5, "{}"}, {User: grid.ID{2}}}, []byte{1}}))
	f.Add(appendOfFriendsReply(nil, OfFriendsReply{All: []Acquaintance{{grid.ID{1}, grid.ID{2}}}}))
	f.Add(appendCountReply(nil, CountReply{[]int{1, 2}}))
	f.Fuzz(func(t *testing.T, reply []byte) {
		again(t, reply, decodeListReply, appendListReply)
		again(t, reply, decodeOfFriendsReply, appendOfFriendsReply)
		again(t, reply, decodeCountReply, appendCountReply)
	})
}

// FuzzDocument checks that decoding arbitrary documents never panics.
func FuzzDocument(f *testing.F) {
	f.Add([]byte{0x81, 0xa4, 't', 'o', 'l', 'd', 0xc4, 1, 7})
	f.Add([]byte{0x81, 0xa8, 'm', 'e', 't', 'a', 'd', 'a', 't', 'a', 0xa2, '{', '}'})
	f.Fuzz(func(t *testing.T, doc []byte) {
		row := &record.Row{Key: []record.Value{record.UUID(grid.ID{1}), record.UUID(grid.ID{2})},
			Columns: []record.Value{record.Uint(uint64(Received)), record.Int(5)}, Doc: doc}
		if s, err := parseSide(row); err == nil && (s.state != Received || s.other != grid.ID{2}) {
			t.Errorf("read as %+v", s)
		}
	})
}
