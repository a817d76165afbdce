package envelope

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// enter sends a message that joins a match, simulating that the given sessions are present. It returns the reply.
func enter(t *testing.T, s *Socket, text string, there ...grid.SessionID) (reply string) {
	t.Helper()
	f := ask(t, s, text)
	if f.Kind == presence.KindCount {
		f.Flags, f.Body = wire.Reply, pack.AppendUint(pack.AppendArray(nil, 1), uint64(len(there)))
		if reply := s.AppendFrame(nil, f); len(reply) > 0 {
			return string(reply)
		}
		f, _, _ = wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
	}
	if f.Kind != session.KindEnter {
		t.Fatalf("%s asks with %+v", text, f)
	}
	in := pack.NewCursor(f.Body)
	in.Array()
	key, err := grid.ReadStream(&in, nil)
	if err != nil {
		t.Fatal(err)
	}
	f.Flags = wire.Reply
	s.AppendFrame(nil, f)
	entered := pack.AppendUint(grid.AppendStream(pack.AppendArray(nil, 2), key), 1)
	s.AppendFrame(nil, wire.Frame{Kind: presence.KindEntered, Body: entered})

	list := pack.AppendArray(pack.AppendUint(pack.AppendArray(nil, 3), uint64(len(there)+1)), len(there)+1)
	for _, other := range append(there, s.session) {
		list = pack.AppendBytes(grid.AppendSession(pack.AppendArray(list, 3), other), bytes.Repeat([]byte{1}, 16))
		list = pack.AppendString(list, "")
	}
	return answer(t, s, presence.KindList, pack.AppendNil(list))
}

// answer replies to the socket's next call and returns the text sent to the client.
func answer(t *testing.T, s *Socket, kind grid.Kind, body []byte) string {
	t.Helper()
	f, _, err := wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
	if err != nil || f.Kind != kind {
		t.Fatalf("the next call is %+v, %v; want one of kind %#04x", f, err, uint16(kind))
	}
	f.Flags, f.Body = wire.Reply, body
	return string(s.AppendFrame(nil, f))
}

// TestMatchJoin checks that an empty match can be joined only with a token. A player who joins a second time must be
// included in the reported match size.
func TestMatchJoin(t *testing.T) {
	tokens := func(token string) (grid.ID, error) {
		if token != "good" {
			return grid.ID{}, errors.New("refused")
		}
		return grid.ID{0: 0x0a, 15: 0x0b}, nil
	}
	for _, x := range []struct {
		text, want string
		there      []grid.SessionID
		again      bool
	}{
		{text: `"match_join":{"match_id":"ID."}`, want: `"error":{"code":4,"message":"Match not found"}`},
		{text: `"match_join":{"match_id":"ID."}`, there: []grid.SessionID{7, 8}, want: `"size":2`},
		{text: `"match_join":{"match_id":"ID."}`, there: []grid.SessionID{7}, again: true, want: `"size":2`},
		{text: `"match_join":{"token":"good"}`, want: `"match":{"match_id":"ID.","self"`},
		{text: `"match_create":{}`, want: `"size":1`},
		{text: `"match_create":{"name":"arena"}`, there: []grid.SessionID{7}, want: `"size":2`},
	} {
		s := Socket{Match: tokens, session: 9}
		if x.again {
			s.streams.put(joined{key: matchKey(grid.ID{0: 0x0a, 15: 0x0b})})
		}
		text, want := strings.ReplaceAll(x.text, "ID", aMatch), strings.ReplaceAll(x.want, "ID", aMatch)
		got := enter(t, &s, `{"cid":"1",`+text+`}`, x.there...)
		if !strings.Contains(got, want) || s.waiting != nil {
			t.Errorf("%s with %v there: got %s, want %s", text, x.there, got, want)
		}
	}
}

// TestNoMatch: invalid match ids fail immediately with Nakama's codes and messages.
func TestNoMatch(t *testing.T) {
	s := Socket{Match: func(string) (grid.ID, error) { return grid.ID{}, errors.New("refused") }}
	for text, want := range map[string]string{
		`"match_join":{}`:                                 `{"code":3,"message":"No match ID or token found"}`,
		`"match_join":{"token":"bad"}`:                    `{"code":3,"message":"Invalid match token"}`,
		`"match_join":{"match_id":"abc."}`:                `{"code":3,"message":"Invalid match ID"}`,
		`"match_join":{"match_id":"` + aMatch + `.node"}`: `{"code":4,"message":"Match not found"}`,
	} {
		f := ask(t, &s, `{"cid":"1",`+text+`}`)
		f.Flags = wire.Reply
		if got := string(s.AppendFrame(nil, f)); got != `{"cid":"1","error":`+want+`}` {
			t.Errorf("%s: got %s", text, got)
		}
	}
}
