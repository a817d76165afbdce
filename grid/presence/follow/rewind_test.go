package follow

import (
	"bytes"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

func TestFollowersFollowARewoundSlot(t *testing.T) {
	for _, c := range []struct{ mirrored, changed bool }{{}, {true, false}, {false, true}, {true, true}} {
		w, ann := newWorld(t), userN(0)
		w.stamp = (40 * 24 * time.Hour).Microseconds()
		w.set(ann, 1, "1: read in the future") // world.Send requires rising statuses
		if c.mirrored {
			w.mirrorAll()
		}
		w.follow(1, ann)
		if w.converge(); c.changed {
			w.set(ann, 1, "2: changed in the future")
			w.converge()
		}
		for i, status := range []string{"3: rewound", "4: again", "5: with a lost announcement"} {
			w.stamp -= (6 * time.Second).Microseconds()
			if i < 2 {
				all := bytes.Repeat([]byte{0xff}, 512)
				w.HandlePush(grid.StatusKey(nil, grid.ID{}), nil, presence.KindStatusesLost, all)
			} else { // as after a change of leader or a reconnect
				w.Recheck(grid.EverySlot())
			}
			w.set(ann, 1, status)
			if w.converge(); w.views[1][ann][1] != status {
				t.Errorf("%+v: the follower sees %v, want %q", c, w.views[1][ann], status)
			}
		}
	}
}
