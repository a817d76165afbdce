package friend_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
)

func TestImportFromProvider(t *testing.T) {
	p := newPlayers(t, "ann", "bob", "cat", "dan")
	w, ann, bob, cat, dan := p.world(t), p.all[0], p.all[1], p.all[2], p.all[3]
	w.change(t, bob, friend.Add, friend.ChangeRequest{Users: []grid.ID{ann.User}, Metadata: `{"a":1}`})
	w.change(t, ann, friend.Block, users(cat))
	w.change(t, dan, friend.Block, users(ann))
	r := users(bob, cat, dan)
	r.For, r.Provider = ann.User, "steam"
	if _, err := do(w, ann, friend.Add, &r); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player's import: got %v", err)
	}
	w.change(t, grid.Caller{Server: true}, friend.Add, r)
	if got := w.list(t, bob, nil)[0]; got.State != friend.Friend || got.Metadata != `{"a":1,"provider":"steam"}` {
		t.Errorf("bob has %+v", got)
	}
	w.change(t, grid.Caller{Server: true}, friend.Remove, r)
	for _, c := range []grid.Caller{ann, dan} {
		if got := w.list(t, c, nil); len(got) != 1 || got[0].State != friend.Blocked {
			t.Errorf("%s has %+v, want only the block", c.Username, got)
		}
	}
}
