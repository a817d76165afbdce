package match

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	caller = grid.Caller{User: grid.ID{1}, Username: "ann", DisplayName: "Ann",
		Session: 7}
	aMatch = string(grid.AppendKey(nil, grid.StreamMatch, make([]byte, 16)))
	aParty = string(grid.AppendKey(nil, grid.StreamParty, make([]byte, 16)))
)

// prepare returns the stream key, recipients and event that a request produces.
func prepare(r *SendRequest) (key []byte, to grid.Audience, e DataEvent, err error) {
	in := pack.NewCursor(r.Append(nil))
	op := Send.PreparedBy(prepareSend)
	key, body, err := op.Accept(&caller, &in, r.Fields(), nil)
	if err != nil {
		return key, to, e, err
	}
	if to, body, err = grid.CutAudience(body); err == nil {
		in = pack.NewCursor(body)
		e, err = DecodeDataEvent(&in)
	}
	return key, to, e, err
}

// TestSend checks that a data event identifies its sender. The event must go to the listed sessions, or to all other
// players if none are listed.
func TestSend(t *testing.T) {
	for _, r := range []SendRequest{
		{Key: aMatch, OpCode: -1 << 63, Data: []byte("move"), Reliable: true},
		{Key: aParty, Data: make([]byte, DataBytesMax), To: []grid.SessionID{8, 7}},
	} {
		key, to, got, err := prepare(&r)
		want := DataEvent{Kind: grid.StreamKind(r.Key[0]), Session: 7, Sender: caller.User, OpCode: r.OpCode,
			Data: r.Data, Reliable: r.Reliable, Username: "ann"}
		if err != nil || string(key) != r.Key || !reflect.DeepEqual(got, want) || string(got.Key()) != r.Key {
			t.Errorf("at %q %+v, %v; want %+v", key, got, err, want)
		}
		has := func(s grid.SessionID) bool { return to.Has(&grid.Listener{Session: s}) }
		if own := len(r.To) > 0; has(7) != own || !has(8) || has(9) == own {
			t.Errorf("%v are listed, and it is for %x", r.To, to)
		}
	}
}

// TestSendRefuses checks that Send rejects oversized requests, and streams that are not matches or parties.
func TestSendRefuses(t *testing.T) {
	for name, r := range map[string]SendRequest{
		"a room":            {Key: "\x02lobby"},
		"a group":           {Key: string(grid.AppendKey(nil, grid.StreamGroup, make([]byte, 16)))},
		"too much data":     {Key: aMatch, Data: make([]byte, grid.DataBytesDefault+1)},
		"too many sessions": {Key: aMatch, To: make([]grid.SessionID, grid.AudienceMax+1)},
	} {
		if _, _, _, err := prepare(&r); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// FuzzSend checks that any request is either rejected or produces a decodable event.
func FuzzSend(f *testing.F) {
	for _, r := range []SendRequest{{Key: aMatch, OpCode: 5, Data: []byte("x")},
		{Key: aParty, To: []grid.SessionID{1, 2}}} {
		f.Add(5, r.Append(nil))
		f.Add(3, r.Append(nil))
	}
	f.Fuzz(func(t *testing.T, n int, fields []byte) {
		in := pack.NewCursor(fields)
		_, body, err := prepareSend(&caller, &in, n, nil)
		if err != nil {
			return
		}
		_, body, err = grid.CutAudience(body)
		if err != nil {
			t.Fatal(err)
		}
		in = pack.NewCursor(body)
		if e, err := DecodeDataEvent(&in); err != nil || !bytes.Equal(e.Append(nil), body) {
			t.Errorf("%x became %x: %+v, %v", fields, body, e, err)
		}
	})
}

// FuzzData checks that decoded events survive an encoding round trip.
func FuzzData(f *testing.F) {
	e := DataEvent{Kind: grid.StreamMatch, Session: 1, Sender: grid.ID{1}, Data: []byte("x"), Username: "ann"}
	f.Add(e.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := pack.NewCursor(b)
		e, err := DecodeDataEvent(&in)
		if err != nil {
			return
		}
		in = pack.NewCursor(e.Append(nil))
		if again, err := DecodeDataEvent(&in); err != nil || !reflect.DeepEqual(again, e) {
			t.Errorf("%x: %+v became %+v, %v", b, e, again, err)
		}
	})
}
