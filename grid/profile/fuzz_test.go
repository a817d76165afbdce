package profile

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

var sample = Profile{"https://example.com/a.png", "no", "Oslo", "Europe/Oslo", "{}", 7}

// FuzzRequests checks that arbitrary requests never cause an internal error.
func FuzzRequests(f *testing.F) {
	f.Add((&GetRequest{[]grid.ID{{1}}, []string{"ann"}}).Append(nil))
	f.Add((&UpdateRequest{User: grid.ID{1}, Location: new("Oslo"), Metadata: new("{}")}).Append(nil))
	f.Fuzz(func(t *testing.T, fields []byte) {
		n, in := 0, pack.NewCursor(fields)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		in = pack.NewCursor(fields)
		if _, err := readGet(&in, n); fault.CodeOf(err) > fault.InvalidArgument {
			t.Errorf("%x: %v", fields, err)
		}
		_ = new(MergeRequest).read(new(pack.NewCursor(fields)), n)
		in = pack.NewCursor(fields)
		_, body, err := prepareUpdate(&grid.Caller{User: grid.ID{9}, Server: true}, &in, n, nil)
		if err != nil {
			if fault.CodeOf(err) != fault.InvalidArgument {
				t.Errorf("%x: %v", fields, err)
			}
			return
		}
		store, err := memory.New(Table)
		if err != nil {
			t.Fatal(err)
		}
		err = store.Update(t.Context(), func(tx record.Tx) error {
			_, err := update(tx, 1, body, nil)
			return err
		})
		if err != nil {
			t.Errorf("%x was taken: %v", fields, err)
		}
	})
}

// FuzzDocument checks that decoding an arbitrary stored profile never panics. Valid profiles must survive an encoding
// round trip.
func FuzzDocument(f *testing.F) {
	f.Add(sample.appendDocument(nil))
	f.Add([]byte{0x81, 0xa1, 'x', 0xc0})
	f.Fuzz(func(t *testing.T, doc []byte) {
		var p, again Profile
		if p.decodeDocument(doc) != nil {
			return
		}
		if err := again.decodeDocument(p.appendDocument(nil)); err != nil || again != p {
			t.Fatalf("%+v comes back as %+v, %v", p, again, err)
		}
	})
}

// FuzzReplies checks that decoded replies survive an encoding round trip.
func FuzzReplies(f *testing.F) {
	f.Add(appendGetReply(nil, GetReply{[]User{
		{grid.ID{1}, grid.Names{Username: "ann", DisplayName: "Ann"}, 5, sample, account.SocialIDs{Steam: "7"}},
		{ID: grid.ID{2}}}}))
	f.Fuzz(func(t *testing.T, reply []byte) {
		in := pack.NewCursor(reply)
		_, _ = decodeUpdateReply(&in)
		in = pack.NewCursor(reply)
		r, err := decodeGetReply(&in)
		if err != nil {
			return
		}
		in = pack.NewCursor(appendGetReply(nil, r))
		if again, err := decodeGetReply(&in); err != nil || !reflect.DeepEqual(again, r) {
			t.Errorf("%+v comes back as %+v, %v", r, again, err)
		}
	})
}
