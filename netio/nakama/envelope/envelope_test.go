package envelope

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// ask translates a client message and returns the resulting request frame.
func ask(t testing.TB, s *Socket, text string) wire.Frame {
	t.Helper()
	b, err := s.AppendRequest(nil, []byte(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	f, size, err := wire.Next(b, wire.FrameBytesMax)
	if err != nil || size != len(b) {
		t.Fatalf("%s: %x is not a frame: %v", text, b, err)
	}
	return f
}

// refused returns an error reply to request f.
func refused(f wire.Frame, e *fault.Error) wire.Frame {
	f.Flags, f.Body = wire.Reply|wire.Error, e.Append(nil)
	return f
}

// TestReplies checks that each request gets one reply with the request's id (cid), in any order. For an unknown
// message, the client must see the translator's error text instead of the server's.
func TestReplies(t *testing.T) {
	var s Socket
	ping, dance := ask(t, &s, `{"cid":"a","ping":{}}`), ask(t, &s, `{"cid":"b","dance":{}}`)
	silent, late := ask(t, &s, `{"ping":{}}`), ask(t, &s, `{"cid":"d","dance":{}}`)
	ping.Flags, silent.Flags = wire.Reply, wire.Reply
	for _, x := range []struct {
		reply wire.Frame
		want  string
	}{
		{refused(dance, fault.New(fault.Unimplemented, "kind 0x0000 is not a request")),
			`{"cid":"b","error":{"code":1,"message":"This server does not know the message \"dance\"."}}`},
		{ping, `{"cid":"a","pong":{}}`},
		{ping, ""},
		{refused(late, fault.New(fault.ResourceExhausted, "slower")), `{"cid":"d","error":{"message":"slower"}}`},
		{silent, `{"pong":{}}`},
	} {
		if got := s.AppendFrame(nil, x.reply); string(got) != x.want {
			t.Errorf("got %s, want %s", got, x.want)
		}
	}
	if s.waiting != nil {
		t.Errorf("%v is kept", s.waiting)
	}
}

// TestUnknownOutcome checks that if a failed chat write may still have been applied, the client's error says that the
// outcome is unknown.
func TestUnknownOutcome(t *testing.T) {
	e := fault.New(fault.Unavailable, "the shard has no leader")
	e.Retry, e.Unknown = 20*time.Millisecond, true
	var s Socket
	f := ask(t, &s, `{"channel_message_remove":{"channel_id":"2...hall","message_id":"`+
		alias.OfMessage(string(grid.AppendKey(nil, grid.StreamRoom, "hall")), 7)+`"}}`)
	want := `{"error":{"message":"the shard has no leader","context":{"retry_ms":"20","unknown":"true"}}}`
	if got := s.AppendFrame(nil, refused(f, e)); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestLostPush: a later ping completes a join whose confirmation was lost.
func TestLostPush(t *testing.T) {
	var s Socket
	join := ask(t, &s, `{"cid":"1","channel_join":{"target":"hall","type":1}}`)
	join.Flags = wire.Reply
	if text := s.AppendFrame(nil, join); len(text) > 0 {
		t.Errorf("the join is answered too early: %s", text)
	}
	for i := range 3 {
		if i == 2 {
			s.at -= int64(patience)
		}
		ask(t, &s, `{"ping":{}}`)
		f, _, err := wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
		if asks := err == nil && f.Kind == presence.KindList && f.ID == join.ID; asks != (i == 2) {
			t.Errorf("after ping %d comes %+v, %v", i+1, f, err)
		}
	}
}

// TestPushes checks that stream events use the JSON message and field names that Nakama's SDKs expect.
func TestPushes(t *testing.T) {
	user := grid.ID{15: 1}
	who := presence.Member{Session: 0x0102, User: user, Status: "ready",
		Username: "Ada", DisplayName: "Ådå"}
	lobby, status := grid.AppendKey(nil, grid.StreamCustom, "lobby"), grid.StatusKey(nil, user)
	const someone = `{"user_id":"00000000-0000-0000-0000-000000000001",` +
		`"session_id":"00000000-0000-0000-0000-000000000102","username":"Ada","display_name":"Ådå"}`
	changed := func(key []byte, joined, left int) []byte {
		b := grid.AppendStream(pack.AppendArray(nil, 8), key)
		b = pack.AppendArray(pack.AppendUint(b, 5), joined)
		for range joined {
			b = grid.AppendSession(pack.AppendArray(b, 4), who.Session)
			b = pack.AppendString(pack.AppendBytes(b, user[:]), who.Status)
			b = who.Names.AppendLast(b)
		}
		b = pack.AppendArray(b, left)
		for range left {
			b = pack.AppendBytes(grid.AppendSession(pack.AppendArray(b, 3), who.Session), user[:])
			b = who.Names.AppendLast(b)
		}
		b = pack.AppendArray(b, 0)
		for range 3 {
			b = pack.AppendUint(b, 0)
		}
		return b
	}
	signal := grid.AppendSession(grid.AppendStream(pack.AppendArray(nil, 5), lobby), who.Session)
	signal = pack.AppendString(pack.AppendBytes(signal, user[:]), `go "now"`)
	signal = who.Names.AppendLast(signal)
	studio := wire.ServersUser()
	ours := grid.AppendSession(grid.AppendStream(pack.AppendArray(nil, 4), lobby), who.Session)
	ours = pack.AppendString(pack.AppendBytes(ours, studio[:]), "")
	told := func(code int, sender grid.ID) []byte {
		r := notification.SendRequest{Notification: notification.Notification{ID: grid.ID{15: 7}, Subject: "Hi",
			Content: `{"n":1}`, Code: code, Sender: sender, Created: 1_700_000_000_900_000}}
		return append(pack.AppendArray(pack.AppendArray(nil, 1), 1), r.Append(nil)[1:]...)
	}
	for _, x := range []struct {
		kind grid.Kind
		body []byte
		want string
	}{
		{presence.KindChanged, changed(lobby, 1, 0),
			`{"stream_presence_event":{"stream":{"mode":16,"label":"lobby"},"joins":[` + someone + `]}}`},
		{presence.KindChanged, changed(status, 1, 0), `{"status_presence_event":{"joins":[` +
			strings.TrimSuffix(someone, "}") + `,"status":"ready"}]}}`},
		{presence.KindChanged, changed(status, 0, 1), `{"status_presence_event":{"leaves":[` +
			strings.TrimSuffix(someone, "}") + `,"status":""}]}}`},
		{presence.KindChanged, changed(lobby, 0, 0), ""},
		{chat.KindSignaled, signal, `{"stream_data":{"stream":{"mode":16,"label":"lobby"},"sender":` +
			someone + `,"data":"go \"now\"","reliable":true}}`},
		{chat.KindSignaled, ours, `{"stream_data":{"stream":{"mode":16,"label":"lobby"},"data":"","reliable":true}}`},
		{chat.KindSignaled, signal[:9], ""},
		{notification.KindNotified, told(101, grid.ID{}), `{"notifications":{"notifications":[{` +
			`"id":"00000000-0000-0000-0000-000000000007","subject":"Hi","content":"{\"n\":1}","code":101,` +
			`"sender_id":"00000000-0000-0000-0000-000000000000","create_time":"2023-11-14T22:13:20Z"}]}}`},
		{notification.KindNotified, told(-2, user)[:9], ""},
		{wire.KindMissed, []byte{wire.EmptyArray}, ""},
	} {
		if got := JSON.AppendPush(nil, wire.Frame{Kind: x.kind, Body: x.body}); string(got) != x.want {
			t.Errorf("got  %s\nwant %s", got, x.want)
		}
	}
}

// FuzzSocket checks that any client input produces at most one frame, and that a failed request gets exactly one valid
// JSON reply.
func FuzzSocket(f *testing.F) {
	for _, text := range []string{`{"cid":"1","ping":{}}`, `{"cid":1}`, `{"pong":{}}`, `{"a":1,"b":2}`,
		`{"channel_join":{"target":"lobby","type":1}}`, `[`, `null`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var s Socket
		b, err := s.AppendRequest(nil, text)
		if err != nil || len(b) == 0 {
			if s.waiting != nil {
				t.Fatalf("%q: %v waits", text, s.waiting)
			}
			return
		}
		q, size, err := wire.Next(b, wire.FrameBytesMax)
		if err != nil || size != len(b) {
			t.Fatalf("%q: %x is not a frame: %v", text, b, err)
		}
		q = refused(q, fault.New(fault.Internal, "no"))
		if got := s.AppendFrame(nil, q); !json.Valid(got) || s.waiting != nil {
			t.Errorf("%q: got %q, and %v waits", text, got, s.waiting)
		}
	})
}

// TestCamelCase checks that protobuf's camelCase JSON names are accepted.
func TestCamelCase(t *testing.T) {
	var s Socket
	f := ask(t, &s, `{"cid":"1","channelJoin":{"target":"hall","type":1}}`)
	in := pack.NewCursor(f.Body)
	in.Array()
	in.Skip()
	in.Skip()
	key, err := grid.ReadStream(&in, nil)
	if f.Kind != session.KindTrack || err != nil || string(key) != "\x02hall" {
		t.Errorf("%+v is about the stream %q, %v", f, key, err)
	}
	deep := strings.Repeat("[", 9000) + strings.Repeat("]", 9000)
	if got := string(snakeNames([]byte(`{"aB":` + deep + `,"c":"d:E\"F"}`))); got != `{"a_b":`+deep+`,"c":"d:E\"F"}` {
		t.Errorf("a deep text became %.99s", got)
	}
	f = ask(t, &s, `{"cid":"2","statusFollow":{"userIds":["x"]}}`)
	f.Flags = wire.Reply
	if got := string(s.AppendFrame(nil, f)); !strings.Contains(got, "Invalid user identifier") {
		t.Errorf("user ids are not read: %s", got)
	}
}

// TestSlowWrite leaves one write unanswered while the client sends many more. The socket must queue the writes beyond
// the limit (grid.RequestsMax), and send them in order once the first is answered.
func TestSlowWrite(t *testing.T) {
	var s Socket
	leave := `{"party_close":{"party_id":"` + api.PartyID(grid.ID{1}) + `"}}`
	answer := func(f wire.Frame) { s.AppendFrame(nil, wire.Frame{Flags: wire.Reply, ID: f.ID, Body: []byte{0x90}}) }
	slow := ask(t, &s, leave)
	for range grid.RequestsMax - 1 {
		answer(ask(t, &s, leave))
	}
	for range 3 {
		if frames, err := s.AppendRequest(nil, []byte(leave)); err != nil || len(s.AppendNext(frames)) > 0 {
			t.Fatalf("a write beyond the window is sent: %x, %v", frames, err)
		}
	}
	answer(ask(t, &s, `{"ping":{}}`))
	answer(slow)
	frames := s.AppendNext(nil)
	for i := range uint64(3) {
		f, size, err := wire.Next(frames, len(frames))
		in := pack.NewCursor(f.Body)
		in.Array()
		if number, lowest := in.Uint(), in.Uint(); err != nil || number != 65+i || lowest != 65 {
			t.Fatalf("write %d goes on as number %d with lowest %d: %v", i, number, lowest, err)
		}
		frames = frames[size:]
	}
}
