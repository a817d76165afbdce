package slottest_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	lb "github.com/thronggrid/throng/grid/leaderboard"
)

// TestLargerValuesNeedLevel3 checks that below feature level 3, slots reject large values with exactly the same errors
// as the previous release.
func TestLargerValuesNeedLevel3(t *testing.T) {
	const (
		nameError    = "a board's name of 512 bytes: use 1 to 128"
		recordError  = "4097 bytes of a record's metadata: use at most 4096"
		contentError = "a content of 4097 bytes: use 1 to 4096"
	)
	name, large, user := strings.Repeat("😀", 128), strings.Repeat("x", 4097), grid.ID{1}
	room := string(grid.AppendKey(nil, grid.StreamRoom, "hall"))
	server := grid.Caller{Server: true, User: user, Session: 1}
	for _, level := range []uint64{2, 3} {
		shards := slottest.New()
		shards.SetLevel(level)
		calls := shards.Client()
		for _, c := range []struct {
			kind    grid.Kind
			request grid.Request
			before  string
		}{
			{lb.KindCreate, &lb.CreateRequest{Board: name, Metadata: large}, nameError},
			{lb.KindSubmit, &lb.SubmitRequest{Board: name, Owner: user}, nameError},
			{lb.KindRemove, &lb.RemoveRequest{Board: name, Owner: user}, nameError},
			{lb.KindDelete, &lb.DeleteRequest{Board: name}, nameError},
			{lb.KindCreate, &lb.CreateRequest{Board: "b", Metadata: large},
				"4097 bytes of a board's metadata: use at most 4096"},
			{lb.KindSubmit, &lb.SubmitRequest{Board: "b", Owner: user, Metadata: large}, recordError},
			{lb.KindWrite, &lb.WriteRequest{Board: "b", Owner: user, Metadata: large}, recordError},
			{chat.KindSend, &chat.SendRequest{Key: room, Content: large}, contentError},
			{chat.KindUpdate, &chat.UpdateRequest{Key: room, Seq: 1, Content: large}, contentError},
		} {
			_, err := calls.Call(t.Context(), server, c.kind, c.request)
			if level == 3 && err != nil || level == 2 && (err == nil || fault.Of(err).Message != c.before) {
				t.Errorf("level %d, %T: %v", level, c.request, err)
			}
		}
		if err := shards.Freeze()(); err != nil {
			t.Errorf("restore a snapshot: %v", err)
		}
	}
}
