package chat

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// TestNotes checks that system messages such as "user joined" appear in the history, survive a restore, and can be
// changed only by a backend.
func TestNotes(t *testing.T) {
	c := New()
	group := string(grid.AppendKey(nil, grid.StreamGroup, make([]byte, 16)))
	ann := grid.Names{Username: "ann"}
	for _, n := range []Note{NoteJoined, NoteKicked} {
		body := NoteCommand(group, n, player.User, ann, false)
		turn := &grid.Turn{Stamp: int64(n), Members: everyone{}, FeatureLevel: 2}
		if _, err := c.Apply(turn, KindSend, body, nil); err != nil {
			t.Fatal(err)
		}
	}
	c, err := gridtest.Restore(Decode, gridtest.Encode(c))
	if err != nil {
		t.Fatal(err)
	}
	read := func() []Message {
		t.Helper()
		h, err := ask(c, nil, KindHistory, &HistoryRequest{Key: group}, DecodeHistoryReply)
		if err != nil || len(h.Messages) != 2 {
			t.Fatalf("%+v, %v", h, err)
		}
		return h.Messages
	}
	want := Message{Seq: 1, Time: 3, Sender: player.User, Session: noSession, Note: NoteJoined, Names: ann}
	if got := read(); got[0] != want || got[1].Note != NoteKicked {
		t.Errorf("%+v", got)
	}
	for _, r := range []struct {
		who  *grid.Caller
		want fault.Code
	}{{&player, fault.PermissionDenied}, {&server, fault.OK}} {
		_, err := do(c, nil, r.who, KindUpdate, 9, &UpdateRequest{Key: group, Seq: 1, Content: "x"}, DecodeChangeReply)
		if fault.CodeOf(err) != r.want {
			t.Errorf("update by a server %v: %v", r.who.Server, err)
		}
		_, err = do(c, nil, r.who, KindRemove, 9, &RemoveRequest{Key: group, Seq: 2}, DecodeChangeReply)
		if fault.CodeOf(err) != r.want {
			t.Errorf("removal by a server %v: %v", r.who.Server, err)
		}
	}
	if got := read(); got[0].Content != "x" || got[0].Note != 0 || !got[1].Removed {
		t.Errorf("%+v", got)
	}
}
