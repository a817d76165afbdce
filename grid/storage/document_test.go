package storage

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// FuzzDocument checks that decoding an arbitrary stored object never panics. Valid objects must survive an encoding
// round trip.
func FuzzDocument(f *testing.F) {
	f.Add((&stored{value: []byte("{}"), version: []byte("ab"), read: ByAll, write: ByNone}).appendDocument(nil))
	f.Add([]byte{0x81, 0xa1, 'x', 0xc0})
	f.Fuzz(func(t *testing.T, doc []byte) {
		var s, again stored
		if s.decodeDocument(doc) != nil || s.read == invalidAccess || s.write == invalidAccess {
			return
		}
		b := s.appendDocument(nil)
		if err := again.decodeDocument(b); err != nil || !bytes.Equal(again.appendDocument(nil), b) {
			t.Fatalf("%+v comes back as %+v, %v", s, again, err)
		}
	})
}

// FuzzReplies checks that decoded replies survive an encoding round trip.
func FuzzReplies(f *testing.F) {
	o := Object{Collection: "saves", Key: "slot1", Owner: grid.ID{1}, Value: "{}", Version: "ab", Created: 7}
	f.Add(appendReadReply(nil, ReadReply{[]Object{o, o}}))
	f.Add(AppendListReply(nil, ListReply{[]Object{o}, []byte("next")}))
	f.Add(appendAck([]byte{0x91, 0x91}, Ack{"ab", 7, 8}))
	f.Fuzz(func(t *testing.T, reply []byte) {
		for _, decode := range []func(*pack.Cursor) (any, error){
			func(in *pack.Cursor) (any, error) { return decodeWriteReply(in) },
			func(in *pack.Cursor) (any, error) { return decodeDeleteReply(in) },
		} {
			in := pack.NewCursor(reply)
			_, _ = decode(&in)
		}
		in := pack.NewCursor(reply)
		r, err := decodeListReply(&in)
		if err != nil || slices.ContainsFunc(r.Objects, func(o Object) bool {
			return o.Read == invalidAccess || o.Write == invalidAccess
		}) {
			return
		}
		in = pack.NewCursor(AppendListReply(nil, r))
		if again, err := decodeListReply(&in); err != nil || !reflect.DeepEqual(again, r) {
			t.Errorf("%+v comes back as %+v, %v", r, again, err)
		}
	})
}
