package envelope

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	aMatch   = `0a000000-0000-0000-0000-00000000000b`
	aSession = `00000000-0000-0000-0000-000000000102`
)

// sendOf translates a match_data_send message and decodes the resulting request. It returns nil if there is none.
func sendOf(t testing.TB, text string) *match.SendRequest {
	t.Helper()
	var s Socket
	b, err := s.AppendRequest(nil, []byte(text))
	if err != nil || len(b) == 0 {
		return nil
	}
	f, size, err := wire.Next(b, wire.FrameBytesMax)
	if err != nil || size != len(b) || s.waiting != nil || f.Kind != match.KindSend || f.Flags != wire.NoReply {
		return nil
	}
	in := pack.NewCursor(f.Body)
	var r match.SendRequest
	more := in.Fields(5)
	key, err := grid.ReadStream(&in, nil)
	r.Key, r.OpCode, r.Data = string(key), in.Int(), append([]byte{}, in.Bytes()...)
	for range in.Array() {
		to, _ := grid.ReadSession(&in)
		r.To = append(r.To, to)
	}
	if r.Reliable = in.Bool(); err != nil || in.End(more) != nil {
		t.Fatalf("%s became %x", text, f.Body)
	}
	return &r
}

// TestDataSend checks that every SDK's formatting of match data produces the same NoReply request.
func TestDataSend(t *testing.T) {
	key := matchKey(grid.ID{0: 0x0a, 15: 0x0b})
	to := `{"user_id":"u","session_id":"` + aSession + `","username":"ann","persistence":true}`
	listed := &match.SendRequest{Key: key, OpCode: -7, Data: []byte("hi"), To: []grid.SessionID{0x102}, Reliable: true}
	plain := &match.SendRequest{Key: key, Data: []byte{}}
	for _, x := range []struct {
		send string // the JSON that follows match_id
		want *match.SendRequest
	}{
		{`,"op_code":"-7","data":"aGk=","presences":[TO],"reliable":true}}`, listed},
		{`, "op_code":-7 , "data":"aGk=", "presences":[ TO ], "reliable": true } , "cid":"9" } `, listed},
		{`,"op_code":-7,"data":"aGk\u003d","presences":[TO],"reliable":true}}`, listed},
		{`,"op_code":"-7","data":"aGk=","presences":[TO],"reliable":true,"new":{}}}`, nil},
		{`,"presences":[],"reliable":false}}`, plain},
		{`,"op_code":null,"presences":null}}`, plain},
		{`,"match_id":"ID"}}`, nil},
		{`,"match_id":"abc."}}`, nil},
		{`,"op_code":"9223372036854775808"}}`, nil},
		{`,"data":"a"}}`, nil},
		{`,"presences":[{"session_id":"x"}]}}`, nil},
		{`},"ping":{}}`, nil},
	} {
		text := `{"match_data_send":{"match_id":"ID."` + x.send
		text = strings.NewReplacer("ID", aMatch, "TO", to).Replace(text)
		if got := sendOf(t, text); !reflect.DeepEqual(got, x.want) {
			t.Errorf("%s\ngot  %+v\nwant %+v", text, got, x.want)
		}
	}
}

// TestUnreadableData: malformed match data gets an error.
func TestUnreadableData(t *testing.T) {
	var s Socket
	f := ask(t, &s, `{"cid":"1","match_data_send":{"match_id":"`+aMatch+`.","op_code":"x"}}`)
	want := `{"cid":"1","error":{"code":3,"message":"The message match_data_send cannot be read: ` +
		`op_code is not a 64-bit integer"}}`
	f.Flags = wire.Reply
	if got := s.AppendFrame(nil, f); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func dataEvent(username string) wire.Frame {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: grid.ID{0: 0x0a, 15: 0x0b}, Session: 0x102,
		Sender: grid.ID{15: 1}, OpCode: 1 << 60, Data: []byte("hi"), Reliable: true, Username: username}
	return wire.Frame{Kind: match.KindData, Body: e.Append(nil)}
}

// TestDataPush: pushes have the format that SDKs read, for any username.
func TestDataPush(t *testing.T) {
	for _, name := range []string{"ann", `"Ann\ Ø`, "\xff", ""} {
		quoted, _ := json.Marshal(name)
		want := `{"match_data":{"match_id":"` + aMatch +
			`.","presence":{"user_id":"00000000-0000-0000-0000-000000000001","session_id":"` +
			aSession + `","username":` + string(quoted) +
			`},"op_code":"1152921504606846976","data":"aGk=","reliable":true}}`
		if got := JSON.AppendPush(nil, dataEvent(name)); string(got) != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// TestDataMakesNoGarbage: match data is translated in both directions without allocating.
func TestDataMakesNoGarbage(t *testing.T) {
	text := []byte(`{"match_data_send":{"match_id":"` + aMatch +
		`.","op_code":"1","data":"aGk=","presences":[{"session_id":"` + aSession + `"}]}}`)
	var s Socket
	out, f := make([]byte, 0, 1<<10), dataEvent("ann")
	if n := testing.AllocsPerRun(100, func() {
		if b, err := s.AppendRequest(out, text); err != nil || len(b) == 0 {
			t.Error("there is not a request")
		}
		JSON.AppendPush(out, f)
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

// TestLargeData: oversized match data gets an error, although data normally has no reply.
func TestLargeData(t *testing.T) {
	var s Socket
	of := func(size int) wire.Frame {
		return ask(t, &s, `{"match_data_send":{"match_id":"`+aMatch+`.","op_code":"1","data":"`+
			base64.StdEncoding.EncodeToString(make([]byte, size))+`"}}`)
	}
	f := of(3 * match.DataBytesMax)
	if f.Kind != match.KindSend {
		t.Errorf("the data was rejected before the configured limit is checked: %#x", f.Kind)
	}
	const want = `{"error":{"code":3,"message":"too large"}}`
	got := s.AppendFrame(nil, refused(f, fault.New(fault.InvalidArgument, "too large")))
	if string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := s.AppendFrame(nil, refused(f, fault.New(fault.NotFound, "no match"))); got != nil {
		t.Errorf("got %s, but Nakama silently drops data for a match that has ended", got)
	}
}

// FuzzData compares the fast parser with encoding/json.
func FuzzData(f *testing.F) {
	for _, text := range []string{
		`{"match_data_send":{"match_id":"` + aMatch + `.","op_code":"1","data":"aGk=","presences":[]}}`,
		`{"cid":"1","match_data_send":{"match_id":"","op_code":5,"reliable":true,"presences":[{"session_id":"` +
			aSession + `"}]}}`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var hand dataSend
		var by dataMessage
		if !scanData(text, &hand) {
			return
		}
		got, is := hand.append(nil)
		if !is {
			return
		}
		var members map[string]json.RawMessage
		if err := json.Unmarshal(text, &members); err != nil {
			t.Fatalf("%q is read by hand: %v", text, err)
		}
		if err := json.Unmarshal(members["match_data_send"], &by); err != nil {
			t.Fatalf("%q is read by hand: %v", text, err)
		}
		want, f := by.append(nil)
		if f != nil || !bytes.Equal(got, want) {
			t.Errorf("%q: got %x, want %x, %v", text, got, want, f)
		}
	})
}
