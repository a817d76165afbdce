package party

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

// requests returns a sample request of each kind.
func requests() map[grid.Kind]grid.Request {
	settings := &SettingsRequest{partyID(0), Settings{true, true, 4, "größe"}}
	one, about := &Request{partyID(0)}, &MemberRequest{partyID(0), sessionOf(1)}
	return map[grid.Kind]grid.Request{KindCreate: settings, KindJoin: one, KindLeave: one, KindAccept: about,
		KindRemove: about, KindPromote: about, KindUpdate: settings, KindClose: one, KindGet: one}
}

// sample returns a world whose party has members, a join request and sessions that are leaving.
func sample() *world {
	w := newWorld()
	for _, x := range []struct {
		by   int
		kind grid.Kind
		r    grid.Request
	}{
		{0, KindCreate, &SettingsRequest{partyID(0), Settings{Open: true, Size: 4}}},
		{1, KindJoin, &Request{partyID(0)}}, {2, KindJoin, &Request{partyID(0)}},
		{2, KindLeave, &Request{partyID(0)}}, {2, KindJoin, &Request{partyID(0)}},
		{0, KindRemove, &MemberRequest{partyID(0), sessionOf(1)}},
		{0, KindUpdate, &SettingsRequest{partyID(0), Settings{Label: "größe"}}},
		{3, KindJoin, &Request{partyID(0)}},
		{4, KindCreate, &SettingsRequest{partyID(1), Settings{}}},
	} {
		if _, err := w.do(caller(x.by), x.kind, x.r); err != nil {
			panic(err)
		}
	}
	return w
}

// FuzzRequests serves arbitrary client requests.
func FuzzRequests(f *testing.F) {
	for kind, r := range requests() {
		f.Add(uint16(kind), r.Append(nil), r.Fields())
	}
	f.Fuzz(func(t *testing.T, kind uint16, fields []byte, n int) {
		w := sample()
		reply, err := w.do(caller(0), grid.Kind(kind), raw{fields, max(n, 0)})
		if err != nil {
			return
		}
		decode := func(in *pack.Cursor) error { _, err := grid.DecodeNothing(in); return err }
		switch grid.Kind(kind) {
		case KindJoin:
			decode = func(in *pack.Cursor) error { _, err := decodeJoinReply(in); return err }
		case KindGet:
			decode = func(in *pack.Cursor) error { _, err := Decode(in); return err }
		}
		in := pack.NewCursor(reply)
		if err := decode(&in); err != nil {
			t.Fatalf("the reply %x: %v", reply, err)
		}
		gridtest.Recode(t, DecodeState, w.Parties)
	})
}

// raw is a request with pre-encoded fields.
type raw struct {
	b []byte
	n int
}

func (r raw) Fields() int            { return r.n }
func (r raw) Append(b []byte) []byte { return append(b, r.b...) }

// FuzzApply applies arbitrary commands.
func FuzzApply(f *testing.F) {
	by := commandOf(caller(0), partyID(0))
	for kind, r := range requests() {
		switch r := r.(type) {
		case *SettingsRequest:
			f.Add(uint16(kind), appendSettingsCommand(nil, settingsCommand{by, r.Settings}))
		case *MemberRequest:
			f.Add(uint16(kind), appendMemberCommand(nil, memberCommand{by, r.Session}))
		default:
			f.Add(uint16(kind), appendCommand(nil, by))
		}
	}
	f.Add(uint16(KindTake), appendCommand(nil, commandOf(caller(5), partyID(0))))
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		w := sample()
		before := gridtest.Encode(w.Parties)
		out, err := w.Apply(w.turn(), grid.Kind(kind), body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, func(in *pack.Cursor) error { in.Skip(); return in.Err() })
		if err != nil && string(gridtest.Encode(w.Parties)) != string(before) {
			t.Fatal("an error has changed something")
		}
		gridtest.Recode(t, DecodeState, w.Parties)
		out, err = w.Query(grid.Kind(kind), body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, func(in *pack.Cursor) error { _, err := Decode(in); return err })
	})
}

// FuzzEvents decodes arbitrary pushes.
func FuzzEvents(f *testing.F) {
	w := sample()
	for _, p := range w.pushed {
		f.Add(p.body)
	}
	one := partyID(0)
	f.Add(pack.AppendUint(appendID(pack.AppendArray(nil, 2), one), uint64(Declined)))
	f.Fuzz(func(_ *testing.T, b []byte) {
		for _, decode := range []func(*pack.Cursor) error{
			func(in *pack.Cursor) error { _, err := Decode(in); return err },
			func(in *pack.Cursor) error { _, err := DecodeUpdatedEvent(in); return err },
			func(in *pack.Cursor) error { _, err := DecodeMemberEvent(in); return err },
			func(in *pack.Cursor) error { _, err := DecodeEndedEvent(in); return err },
			func(in *pack.Cursor) error { _, err := decodeJoinReply(in); return err },
		} {
			in := pack.NewCursor(b)
			_ = decode(&in)
		}
	})
}

// FuzzDecode decodes arbitrary snapshots.
func FuzzDecode(f *testing.F) {
	use := func(_ *testing.T, s *Parties) {
		w := newWorld()
		w.Parties = s
		for i := range sessions {
			_, _ = w.do(caller(i), KindJoin, &Request{partyID(0)})
			_, _ = w.do(caller(i), KindLeave, &Request{partyID(0)})
		}
	}
	gridtest.FuzzDecode(f, DecodeState, use, New(), sample().Parties)
}
