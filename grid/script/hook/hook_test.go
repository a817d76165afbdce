package hook

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/storage"
)

var (
	ann, bob = grid.ID{1}, grid.ID{2}
	ops      = slot.Ops(new(grid.Services))
)

func arrayOf(q grid.Request) []byte { return q.Append(pack.AppendArray(nil, q.Fields())) }

// running returns hooks that run the given Lua source. The Lua global "t" holds the request, and "out" holds the reply.
func running(t testing.TB, source string, names ...string) call.Hooks {
	t.Helper()
	run := func(request, reply any) (lua.LValue, error) {
		l := lua.NewState(lua.Options{SkipOpenLibs: true})
		defer l.Close()
		l.SetGlobal("t", toLua(l, request))
		l.SetGlobal("out", toLua(l, reply))
		err := l.DoString(source)
		return l.Get(-1), err
	}
	scripts := make(map[string]Script)
	for _, name := range names {
		scripts[strings.ToLower(name)] = Script{
			Before: func(_ context.Context, _ *grid.Caller, request any) (any, error) {
				v, err := run(request, nil)
				if err != nil {
					return nil, fault.New(fault.Aborted, "%v", err)
				}
				return fromLua(v, 0)
			},
			After: func(_ context.Context, _ *grid.Caller, reply, request any) error {
				_, err := run(request, reply)
				return err
			}}
	}
	hooks, err := Join(scripts, ops, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return hooks
}

// allNames returns every name that a hook can be registered for.
func allNames() (names []string) {
	for _, r := range requests() {
		names = append(names, r.name)
	}
	for _, all := range viewsByKind(ops) {
		if name := all[len(all)-1].name; strings.Contains(name, ".") {
			names = append(names, name)
		}
	}
	return names
}

// TestEveryOperation checks that every player request can have a hook, and that the hooks guide lists every Nakama
// request name.
func TestEveryOperation(t *testing.T) {
	hooks := running(t, "", allNames()...)
	for _, op := range ops {
		pick := hooks.Ops[op.Kind]
		if (pick == nil) != op.ServerOnly {
			t.Fatalf("%s: only for servers %v, has a hook %v", op.Name, op.ServerOnly, pick != nil)
		}
		for kind := range byte(grid.StreamCustom + 1) {
			request := grid.AppendStream(pack.AppendArray(nil, 1), append([]byte{kind}, bob[:]...))
			if pick != nil && pick(&grid.Caller{User: ann}, request) == nil {
				t.Errorf("%s has no hook on streams of kind %d", op.Name, kind)
			}
		}
	}
	known := requests()
	for _, v := range views() {
		if known[strings.ToLower(v.name)] == nil || hooks.Ops[v.kind] == nil {
			t.Errorf("kind %#04x is not a player operation, or request %s is unknown", uint16(v.kind), v.name)
		}
	}
	page, err := os.ReadFile("../../../docs/howto/hooks.md")
	for _, r := range known {
		if !bytes.Contains(page, []byte("`"+r.name+"`")) {
			t.Errorf("the page on hooks has no %s: %v", r.name, err)
		}
	}
}

// TestNames checks that registering a hook under an invalid name fails.
func TestNames(t *testing.T) {
	for name, want := range map[string]string{
		"nonsense": "no such request", "board.submit": "register it for WriteLeaderboardRecord",
		"board.create": "players cannot", "apple": "no such request",
		"authenticateapple": "", "getsubscription": "", "pong": "no such request", "wallet.get": "",
	} {
		var said strings.Builder
		if _, err := Join(map[string]Script{name: {}}, ops, slog.New(slog.NewTextHandler(&said, nil))); err != nil {
			said.WriteString(err.Error())
		}
		got := said.String()
		if !strings.Contains(got, want) || want == "" && got != "" || strings.Count(got, "\n") > 1 {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// TestChange checks that a hook's changes reach the binary request, and all other fields are preserved.
func TestChange(t *testing.T) {
	id := func(kind grid.StreamKind, id grid.ID) string { return string(grid.AppendKey(nil, kind, id[:])) }
	game, yes := id(grid.StreamMatch, bob), true
	for _, x := range []struct {
		name      string
		kind      grid.Kind
		source    string
		was, want grid.Request
	}{
		{"WriteLeaderboardRecord", leaderboard.KindWrite,
			`t.record.score = t.record.score .. "1" t.record.operator = 2`,
			&leaderboard.WriteRequest{Board: "a", Owner: ann, Score: 1 << 55, Subscore: 7},
			&leaderboard.WriteRequest{Board: "a", Owner: ann, Score: 10<<55 + 1, Subscore: 7,
				Override: true, Operator: leaderboard.Set}},
		{"WriteLeaderboardRecord", leaderboard.KindSubmit, `t.record.score = 9 t.record.metadata = "{}"`,
			&leaderboard.SubmitRequest{Board: "a"}, &leaderboard.SubmitRequest{Board: "a", Score: 9, Metadata: "{}"}},
		{"ChannelMessageSend", chat.KindSend, `t.channel_message_send.channel_id = "2...hall"`,
			&chat.SendRequest{Key: "\x02lobby", Content: "\xff"}, &chat.SendRequest{Key: "\x02hall", Content: "\xff"}},
		{"ChannelMessageSend", chat.KindSignal, `t.channel_message_send.content = "b"`,
			&chat.SignalRequest{Key: "\x02a", Content: "a", Time: 5},
			&chat.SignalRequest{Key: "\x02a", Content: "b", Time: 5}},
		{"ChannelMessageUpdate", chat.KindUpdate, `t.channel_message_update.content = "b"`,
			&chat.UpdateRequest{Key: "\x02a", Seq: 4, Content: "a"},
			&chat.UpdateRequest{Key: "\x02a", Seq: 4, Content: "b"}},
		{"ChannelJoin", session.KindTrack, `t.channel_join.target = t.channel_join.target .. "-eu"`,
			&session.TrackRequest{Key: "\x02a", Status: "up"}, &session.TrackRequest{Key: "\x02a-eu", Status: "up"}},
		{"ChannelJoin", session.KindEnter, `t.channel_join.type = t.channel_join.type + 1 t.channel_join.hidden = true`,
			&session.TrackRequest{Key: grid.DirectKey(ann, bob)},
			&session.TrackRequest{Key: id(grid.StreamGroup, bob), Hidden: true}},
		{"StatusUpdate", session.KindTrack, `t.status_update.status = nil`,
			&session.TrackRequest{Key: id(grid.StreamStatus, ann), Status: "rude"},
			&session.TrackRequest{Key: id(grid.StreamStatus, ann), Hidden: true}},
		{"StatusFollow", session.KindTrack, `t.status_follow.user_ids[1] = "` + grid.ID{3}.String() + `"`,
			&session.TrackRequest{Key: id(grid.StreamStatus, bob), Hidden: true},
			&session.TrackRequest{Key: id(grid.StreamStatus, grid.ID{3}), Hidden: true}},
		{"MatchDataSend", match.KindSend, `local m = t.match_data_send m.op_code = m.op_code + 1 m.data = "Yg=="
			m.presences[2] = nil`,
			&match.SendRequest{Key: game, OpCode: 1, Data: []byte("a"), To: []grid.SessionID{5, 6}},
			&match.SendRequest{Key: game, OpCode: 2, Data: []byte("b"), To: []grid.SessionID{5}}},
		{"PartyCreate", party.KindCreate, `t.party_create.max_size = 4`,
			&party.SettingsRequest{Party: bob, Size: 9, Label: "a"},
			&party.SettingsRequest{Party: bob, Size: 4, Label: "a"}},
		{"WriteStorageObjects", storage.KindWrite, `t.objects[1].permission_write = 0 t.objects[2] = nil`,
			&storage.WriteRequest{Objects: []storage.Object{
				{Collection: "a", Key: "b", Read: storage.ByNone}, {Key: "c"}}},
			&storage.WriteRequest{Objects: []storage.Object{
				{Collection: "a", Key: "b", Read: storage.ByNone, Write: storage.ByNone}}}},
		{"UpdateGroup", group.KindUpdate, `t.open = true t.name = nil`,
			&group.UpdateRequest{Group: bob, Name: new(string)}, &group.UpdateRequest{Group: bob, Open: &yes}},
		{"UpdateAccount", account.Rename.Kind, `t.username = "b" t.location = "here"`,
			&account.RenameRequest{Name: "a"}, &account.RenameRequest{Name: "b"}},
		{"UpdateAccount", account.DisplayName.Kind, `t.display_name = nil`, &account.RenameRequest{Name: "a"}, nil},
		{"Event", custom.KindPublish, `t.properties.by = t.timestamp`,
			&custom.Request{Name: "a", Properties: map[string]string{"map": "b"}, Timestamp: 1},
			&custom.Request{Name: "a", Properties: map[string]string{"map": "b", "by": "1970-01-01T00:00:00Z"},
				Timestamp: 1}},
		{"chat.signal", chat.KindSignal, `t[1][2] = "b" t[2] = t[2] .. "!"`,
			&chat.SignalRequest{Key: "\x10a", Content: "a", Time: 1 << 60},
			&chat.SignalRequest{Key: "\x10b", Content: "a!", Time: 1 << 60}},
		{"session.list", session.KindList, `t[1] = "` + bob.String() + `"`,
			&session.ListRequest{}, &session.ListRequest{User: bob}},
	} {
		c, request := &grid.Caller{User: ann}, arrayOf(x.was)
		got, err := running(t, x.source+" return t", x.name).Ops[x.kind](c, request).Before(t.Context(), c, request)
		if x.want == nil && err != errFieldRemoved || x.want != nil && !bytes.Equal(got, arrayOf(x.want)) {
			t.Errorf("%s, %s: %x, %v; want %+v", x.name, x.source, got, err, x.want)
		}
	}
}

// TestShapes checks that hooks receive Nakama's canonical JSON, whichever spelling the client used.
func TestShapes(t *testing.T) {
	for _, x := range [][3]string{
		{"WriteLeaderboardRecord",
			`{"leaderboardId":"a","record":{"score":9007199254740993,"subscore":"0","operator":"SET"}}`,
			`{"leaderboard_id":"a","record":{"operator":2,"score":"9007199254740993"}}`},
		{"AuthenticateCustom", `{"account":{"id":"a","vars":{},"more":1},"create":["false"],"username":null}`,
			`{"account":{"id":"a"},"create":false}`},
		{"WriteStorageObjects", `{"objects":[{"key":"a","permissionRead":"0","version":""}]}`,
			`{"objects":[{"key":"a","permission_read":0}]}`},
		{"ListFriends", `{"limit":["1","2"]}`, ""},
		{"ListFriends", `{"limit":1.5}`, ""},
		{"AddFriends", `{"ids":[null]}`, ""},
		{"ChannelJoin", `{"cid":"1","channel_leave":{}}`, ""},
	} {
		v, err := named{request: requests()[strings.ToLower(x[0])]}.show(nil, []byte(x[1]))
		if got, _ := json.Marshal(v); (err == nil) != (x[2] != "") || err == nil && string(got) != x[2] {
			t.Errorf("%s: %s, %v; want %s", x[1], got, err, x[2])
		}
	}
}

// TestWrongReturns checks that an invalid return value from a hook rejects the request on every transport.
func TestWrongReturns(t *testing.T) {
	c := &grid.Caller{User: ann}
	for source, want := range map[string]error{
		"return nil": grid.ErrRefused, "return 5": errReturned, "return false": errReturned,
		"return function() end": errReturned, "t[1], t[2], t[3], t[4], t[5] = t, t, t, t, t return t": errReturned,
	} {
		hooks := running(t, source, allNames()...)
		check := func(name string, h *call.Hook, request []byte) {
			_, err := h.Before(t.Context(), c, request)
			if err != want && !strings.Contains("GetAccount DeleteAccount account.find account.delete", name) {
				t.Errorf("%s, %s: %v", name, source, err)
			}
		}
		for name, h := range hooks.Named {
			check(name, h, []byte(`{"`+name+`":{}}`))
		}
		for _, op := range ops {
			if empty := pack.AppendArray(nil, 0); !op.ServerOnly {
				check(op.Name, hooks.Ops[op.Kind](c, empty), empty)
			}
		}
	}
}

// FuzzRequest passes arbitrary binary requests to hooks. No input may cause a panic, and a request that a hook does not
// modify must keep its encoding.
func FuzzRequest(f *testing.F) {
	f.Add(uint16(leaderboard.KindWrite), arrayOf(&leaderboard.WriteRequest{Board: "arena", Score: 500}))
	f.Add(uint16(session.KindEnter), arrayOf(&session.TrackRequest{Key: grid.DirectKey(ann, bob)}))
	f.Add(uint16(session.KindList), arrayOf(&session.ListRequest{User: ann}))
	f.Add(uint16(storage.KindWrite), arrayOf(&storage.WriteRequest{Objects: make([]storage.Object, 2)}))
	f.Add(uint16(0), []byte(`{"objects":[{"key":"a"}],"record":{"score":"1"}}`))
	hooks, c := running(f, "return t", allNames()...), &grid.Caller{User: ann}
	f.Fuzz(func(t *testing.T, kind uint16, request []byte) {
		pick := hooks.Ops[grid.Kind(kind)]
		if pick == nil {
			for _, r := range requests() {
				_, _ = named{request: r}.show(c, request)
			}
			return
		}
		in := pack.NewCursor(request)
		if !in.IsArray() {
			return
		}
		request = in.Raw()
		got, err := pick(c, request).Before(t.Context(), c, request)
		was, now := pack.NewCursor(request), pack.NewCursor(got)
		if err == nil && (was.Array() != now.Array() || !bytes.Equal(was.Rest(), now.Rest())) {
			t.Errorf("%x, want %x", got, request)
		}
	})
}
