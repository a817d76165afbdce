package admin

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/netio/admin"
)

func TestPrintMoves(t *testing.T) {
	bytes := new(uint64(3 << 20))
	failing := []admin.FailingMove{{Slot: 7, Attempts: 3, Cause: "too busy", Do: "wait", Others: 2}}
	for want, m := range map[string]admin.Moves{
		", 3.0 MiB to go, about 1m30s left": {BytesLeft: bytes, SecondsLeft: new(90.0)},
		"":                                  {}, // a source shard does not answer
		", 3.0 MiB to go\n  cannot move slot 7 and 2 other slots after 3 attempts: too busy; wait": {
			BytesLeft: bytes, Failing: failing},
	} {
		m.Planned = 10
		m.Left = 4
		var out strings.Builder
		err := printMoves(&out, &m)
		if err != nil || out.String() != "6 of 10 slots have moved"+want+"\n" {
			t.Errorf("got %q, want the ending %q: %v", out.String(), want, err)
		}
	}
}

func TestEndOfAMigration(t *testing.T) {
	last := &admin.Moves{ID: "1", Goal: "a", Left: 5}
	for name, c := range map[string]struct {
		now  admin.Moves
		want error
	}{
		"complete":  {admin.Moves{ID: "1", Goal: "a"}, nil},
		"cancelled": {admin.Moves{ID: "1", Goal: "b"}, errCancelled},
		"replaced":  {admin.Moves{ID: "2", Goal: "b", Left: 9}, errReplaced},
	} {
		if got := endOf(last, &c.now); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
