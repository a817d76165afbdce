package follow

import (
	"testing"
	"time"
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
		w.stamp = 0
		for _, status := range []string{"3: rewound", "4: later"} {
			w.set(ann, 1, status)
			if w.converge(); w.views[1][ann][1] != status {
				t.Errorf("%+v: the follower sees %v, want %q", c, w.views[1][ann], status)
			}
		}
	}
}
