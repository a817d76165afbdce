package envelope

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// encodeMembers encodes presences as the slots do. With known set to 2, they have no status.
func encodeMembers(b []byte, all []presence.Member, known int) []byte {
	b = pack.AppendArray(b, len(all))
	for _, m := range all {
		more := m.Names.Fields()
		if m.Was != "" {
			more = 2
		}
		b = pack.AppendBytes(grid.AppendSession(pack.AppendArray(b, known+more), m.Session), m.User[:])
		if known > 2 {
			b = pack.AppendString(b, m.Status)
		}
		if m.Was == "" {
			b = m.Names.AppendLast(b)
		} else {
			b = pack.AppendString(m.Names.Append(b), m.Was)
		}
	}
	return b
}

func changedFrame(key string, joins, leaves, updates []presence.Member) wire.Frame {
	b := pack.AppendUint(grid.AppendStream(pack.AppendArray(nil, 8), key), 5)
	b = encodeMembers(encodeMembers(encodeMembers(b, joins, 3), leaves, 2), updates, 3)
	return wire.Frame{Kind: presence.KindChanged, Body: append(b, 0, 0, 0)}
}

func listReply(b []byte, all []presence.Member) []byte {
	return pack.AppendNil(encodeMembers(pack.AppendUint(pack.AppendArray(b, 3), 5), all, 3))
}

func followReply(pages ...[]presence.Member) []byte {
	b := pack.AppendArray(nil, len(pages))
	for _, page := range pages {
		b = listReply(b, page)
	}
	return b
}

// replyTo returns the client's reply when the message's last call is answered with body.
func replyTo(text []byte, s *Socket, cid string, m message, body []byte) []byte {
	return s.AppendFrame(text, wire.Frame{Flags: wire.Reply, ID: s.await(&request{cid: cid, message: m}), Body: body})
}

// The hand-written JSON for presences equals the encoding of the envelope's structs.
func TestDirectJSON(t *testing.T) {
	text := rapid.SampledFrom([]string{"", "ann", presence.NotKept, `"<é>\`, "[", "a:", "{", "\xff\n\u2028"})
	members := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) presence.Member {
		return presence.Member{Session: grid.SessionID(rapid.IntRange(1, 3).Draw(t, "session")),
			User:   grid.ID{1, 15: rapid.Byte().Draw(t, "user")},
			Status: text.Draw(t, "status"), Was: text.Draw(t, "was"),
			Username: text.Draw(t, "username"), DisplayName: text.Draw(t, "display name")}
	}), 0, 3)
	keys := rapid.SampledFrom([]string{string(grid.StatusKey(nil, grid.ID{1})), groupKey(grid.ID{2}),
		matchKey(grid.ID{3}), string(grid.AppendKey(nil, grid.StreamRoom, `a "room"`)),
		grid.DirectKey(grid.ID{1}, grid.ID{2})})
	rapid.Check(t, func(t *rapid.T) {
		key, a, b, c := keys.Draw(t, "key"), members.Draw(t, "a"), members.Draw(t, "b"), members.Draw(t, "c")
		f := changedFrame(key, a, b, c)
		if got, want := JSON.AppendPush([]byte("x"), f), JSON.appendStructs([]byte("x"), f); !bytes.Equal(got, want) {
			t.Fatalf("pushed %s, want %s", got, want)
		}
		cid, again, keeps := text.Draw(t, "cid"), rapid.Bool().Draw(t, "again"), rapid.Bool().Draw(t, "keeps")
		replies := func(h *hooking) []byte { // with a hook running, the socket builds the structs
			s := &Socket{User: grid.ID{9}, Username: "me", session: 2, hooking: h}
			got := replyTo(nil, s, cid, &statusFollow{found: true}, followReply(a, b, c))
			join := &channelJoin{Persistence: &keeps,
				key: key, again: again, asked: true}
			return replyTo(got, s, cid, join, listReply(nil, a))
		}
		if got, want := replies(nil), replies(new(hooking)); !bytes.Equal(got, want) {
			t.Fatalf("replied %s, want %s", got, want)
		}
	})
}

// A reply from the shards that is cut short becomes an error, not invalid JSON.
func TestTruncatedStatuses(t *testing.T) {
	body := followReply([]presence.Member{{Session: 1, User: grid.ID{1}}})
	got := replyTo(nil, &Socket{}, "1", &statusFollow{found: true}, body[:len(body)-4])
	if !strings.HasPrefix(string(got), `{"cid":"1","error":{`) {
		t.Errorf("got %s", got)
	}
}

// The allocations for presences in JSON do not depend on how many there are.
func TestAllocationsForPresences(t *testing.T) {
	var all []presence.Member
	for i := range 30 {
		all = append(all, presence.Member{Session: grid.SessionID(i + 1), User: grid.ID{1, byte(i)}, Status: "playing",
			Username: fmt.Sprint("player", i)})
	}
	lobby := string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))
	status := changedFrame(string(grid.StatusKey(nil, grid.ID{1})), all, all, all)
	room := changedFrame(lobby, all, all, nil)
	s, text, online := &Socket{}, make([]byte, 0, 64<<10), followReply(all)
	for name, x := range map[string]struct {
		most float64
		run  func()
	}{
		"status push":  {0, func() { JSON.AppendPush(text, status) }},
		"channel push": {4, func() { JSON.AppendPush(text, room) }},
		"follow reply": {7, func() { replyTo(text, s, "1", &statusFollow{found: true}, online) }},
		"user id":      {0, func() { _, _ = readID("0a000000-0000-0000-0000-00000000000b") }},
		"first stream": {0, func() { s.streams.put(joined{key: lobby}) }},
	} {
		if n := testing.AllocsPerRun(20, x.run); n > x.most {
			t.Errorf("%s: %v allocations, want at most %v", name, n, x.most)
		}
	}
}

func TestJoinedStreams(t *testing.T) {
	keys := rapid.SampledFrom([]string{"a", "ab", "\x00\x01\x00a", strings.Repeat("k", 37), strings.Repeat("k", 257)})
	rapid.Check(t, func(t *rapid.T) {
		var all joinedStreams
		model := map[string]bool{}
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				j := joined{keys.Draw(t, "key"), rapid.Bool().Draw(t, "brief")}
				all.put(j)
				model[j.key] = j.brief
			},
			"remove": func(t *rapid.T) {
				key := keys.Draw(t, "key")
				all.remove(key)
				delete(model, key)
			},
			"": func(t *rapid.T) {
				key := keys.Draw(t, "key")
				j, found := all.find(key)
				if brief, want := model[key]; found != want || j.brief != brief {
					t.Fatalf("found %+v, %v: want brief %v, %v", j, found, brief, want)
				}
			},
		})
	})
}
