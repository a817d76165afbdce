package follow

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

const slotBytesMax = 32 << 10

// mirrorAll loads the mirror from other nodes.
func (w *world) mirrorAll() {
	w.level5, w.remote = true, true
	w.Mirror(slotBytesMax * grid.Slots)
	w.converge()
}

func TestFollowAsksNoOtherNode(t *testing.T) {
	w, ann, bob := newWorld(t), userN(0), userN(1)
	w.set(ann, 1, "early")
	w.mirrorAll()
	w.set(bob, 2, "late")
	w.converge()
	before := w.messages
	w.follow(1, ann, bob, userN(2))
	if v := w.views[1]; v[ann][1] != "early" || v[bob][2] != "late" || w.messages != before {
		t.Errorf("the follower sees %v after %d messages", v, w.messages-before)
	}
	w.set(ann, 1, "")
	w.set(bob, 2, "")
	if w.converge(); w.Stats().Mirrored != 0 {
		t.Errorf("%d bytes remain after everybody has left", w.Stats().Mirrored)
	}
}

func TestFullSlotIsReadFromItsLeader(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.mirrorAll()
	const sessions = 40
	for n := range grid.SessionID(sessions) {
		w.set(ann, 1+n, strings.Repeat("x", 2000))
		if w.release(&w.pushes); w.Stats().Mirrored > slotBytesMax {
			t.Fatalf("the mirror holds %d bytes", w.Stats().Mirrored)
		}
	}
	w.pass(fullPause)
	if needs := w.Stats().MirrorNeeds; needs != slotBytesMax*grid.Slots {
		t.Errorf("the mirror reports %d bytes although a slot does not fit", needs)
	}
	w.follow(1, ann)
	if w.release(&w.replies); len(w.views[1][ann]) != sessions {
		t.Fatalf("the follower sees %d sessions", len(w.views[1][ann]))
	}
	for n := range grid.SessionID(sessions - 1) {
		w.set(ann, 1+n, "")
	}
	if w.converge(); w.Stats().Mirrored == 0 {
		t.Error("the slot is not copied again once it fits")
	}
	w.pass(measurePause)
	if s := w.Stats(); s.MirrorNeeds != s.Mirrored*grid.Slots {
		t.Errorf("the mirror needs %d bytes for a slot with %d", s.MirrorNeeds, s.Mirrored)
	}
}

// A status stream's former slot has its own clock, so its late change could otherwise win.
func TestChangeFromTheFormerSlotIsIgnored(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.follow(1, ann)
	w.stamp = 1000
	w.set(ann, 1, "ghost")
	late := w.pushes
	w.pushes, w.stamp, w.level5 = nil, 10, true
	w.set(ann, 1, "")
	w.mirrorAll()
	w.release(&late)
	w.follow(2, ann)
	w.converge()
}
