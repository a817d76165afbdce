package group

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

var sample = stored{Group{ID: grid.ID{1}, Creator: grid.ID{2}, Name: "Owls", Open: true, Members: 3, Most: 9,
	Description: "by night", Language: "no", Metadata: "{}", Created: 4, Updated: 5}, 6, 7, false}

// reread checks that a decodable request survives an encoding round trip.
func reread[Q grid.Request](
	t *testing.T, fields []byte, n int, read func(*pack.Cursor, int) (Q, error),
) (r Q, ok bool) {
	t.Helper()
	in := pack.NewCursor(fields)
	r, err := read(&in, n)
	if err != nil {
		if fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%x: %v", fields, err)
		}
		return r, false
	}
	in = pack.NewCursor(r.Append(nil))
	if again, err := read(&in, r.Fields()); err != nil || !reflect.DeepEqual(again, r) {
		t.Errorf("%+v comes back as %+v, %v", r, again, err)
	}
	return r, true
}

// FuzzRequests checks that arbitrary requests never cause an internal error, and that valid list requests can be
// served.
func FuzzRequests(f *testing.F) {
	some := UsersRequest{grid.ID{1}, []grid.ID{{2}}}
	for _, r := range []grid.Request{
		&CreateRequest{ID: grid.ID{1}, Name: "Owls", Most: 3},
		&UpdateRequest{Group: grid.ID{1}, Name: new("Owls"), Metadata: new("{}"), Open: new(true)},
		&DeleteRequest{grid.ID{1}}, &OneRequest{Group: grid.ID{1}}, &some,
		&RankRequest{some.Group, some.Users, Admin, false},
		&ListRequest{Name: "ow%", Limit: 3}, &ListRequest{From: grid.ID{1}},
		&ListRequest{Language: "no", Open: new(false), Members: 5},
		&GetRequest{[]grid.ID{{1}}}, &MembersRequest{Group: grid.ID{1}, State: Banned}, &PlacesRequest{Limit: 1},
	} {
		f.Add(r.Append(nil))
	}
	f.Fuzz(func(t *testing.T, fields []byte) {
		n, in := 0, pack.NewCursor(fields)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		reread(t, fields, n, readCreate)
		reread(t, fields, n, readUpdate)
		reread(t, fields, n, readDelete)
		reread(t, fields, n, readOne)
		reread(t, fields, n, readUsers)
		reread(t, fields, n, readRank)
		reread(t, fields, n, readGet)
		store, err := memory.New(Feature.Tables...)
		if err != nil {
			t.Fatal(err)
		}
		from, player := reader{store}, &grid.Caller{User: grid.ID{1}}
		var errs [3]error
		if r, ok := reread(t, fields, n, readList); ok {
			_, errs[0] = from.list(t.Context(), player, r)
		}
		if r, ok := reread(t, fields, n, readMembers); ok {
			_, errs[1] = from.members(t.Context(), player, r)
		}
		if r, ok := reread(t, fields, n, readPlaces); ok {
			_, errs[2] = from.places(t.Context(), player, r)
		}
		for _, err := range errs {
			if err != nil && fault.CodeOf(err) != fault.InvalidArgument {
				t.Errorf("%x was accepted: %v", fields, err)
			}
		}
	})
}

// FuzzDocument checks that decoding never panics, and that decoded documents survive an encoding round trip.
func FuzzDocument(f *testing.F) {
	f.Add(sample.appendDocument(nil))
	f.Add([]byte{0x81, 0xa1, 'x', 0xc0})
	f.Fuzz(func(t *testing.T, doc []byte) {
		var g, again stored
		if g.decodeDocument(doc) != nil {
			return
		}
		if err := again.decodeDocument(g.appendDocument(nil)); err != nil || again != g {
			t.Fatalf("%+v comes back as %+v, %v", g, again, err)
		}
	})
}

// TestRow checks that groups and memberships survive conversion to rows and back.
func TestRow(t *testing.T) {
	row := sample.row()
	if err := Groups.CheckRow(row); err != nil {
		t.Fatal(err)
	}
	if g, err := parseStored(row); err != nil || g != sample {
		t.Errorf("%+v comes back as %+v, %v", sample, g, err)
	}
	s := membership{Standing{grid.ID{1}, Banned, 5}, grid.ID{2}}
	again := membershipOf(&record.Row{Key: s.key(), Columns: []record.Value{stateValue(s.State), record.Int(s.Since)}})
	if again != s {
		t.Errorf("%+v comes back as %+v", s, again)
	}
}

// FuzzReplies checks that decoded replies survive an encoding round trip.
func FuzzReplies(f *testing.F) {
	f.Add(appendCreateReply(nil, CreateReply{sample.Group}))
	f.Add(appendDeleteReply(nil, DeleteReply{true}))
	f.Add(appendListReply(nil, ListReply{[]Group{sample.Group}, []byte("next")}))
	f.Add(appendMembersReply(nil, MembersReply{[]Standing{{grid.ID{1}, Admin, 5}}, nil}))
	f.Add(appendPlacesReply(nil, PlacesReply{[]Place{{sample.Group, Member, 5}}, nil}))
	f.Fuzz(func(t *testing.T, reply []byte) {
		again(t, reply, decodeCreateReply, appendCreateReply)
		again(t, reply, decodeDeleteReply, appendDeleteReply)
		again(t, reply, decodeListReply, appendListReply)
		again(t, reply, decodeMembersReply, appendMembersReply)
		again(t, reply, decodePlacesReply, appendPlacesReply)
		again(t, reply, decodeDone, appendDone)
	})
}

func again[R any](t *testing.T, reply []byte, decode func(*pack.Cursor) (R, error), write func([]byte, R) []byte) {
	t.Helper()
	in := pack.NewCursor(reply)
	r, err := decode(&in)
	if err != nil {
		return
	}
	in = pack.NewCursor(write(nil, r))
	if again, err := decode(&in); err != nil || !reflect.DeepEqual(again, r) {
		t.Errorf("%+v comes back as %+v, %v", r, again, err)
	}
}
