package follow

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

const slotBytesMax = 32 << 10

// mirrorAll loads the mirror from other nodes.
func (w *world) mirrorAll() {
	w.remote = true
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
	if s := w.Stats(); s.MirrorNeeds != s.Mirrored*grid.Slots {
		t.Errorf("the mirror needs %d bytes for a slot with %d", s.MirrorNeeds, s.Mirrored)
	}
}

// A status stream's former slot has its own clock, so its late change could otherwise win.
func TestChangeFromTheFormerSlotIsIgnored(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.follow(1, ann)
	w.stamp, w.formerSlot = 1000, true
	w.set(ann, 1, "ghost")
	late := w.pushes
	w.pushes, w.stamp, w.formerSlot = nil, 10, false
	w.set(ann, 1, "")
	w.mirrorAll()
	w.release(&late)
	w.follow(2, ann)
	w.converge()
}

func TestStalledPartitionDelaysNoOther(t *testing.T) {
	w, ann := newPartitionedWorld(t, 2), userN(0)
	w.mirrorAll()
	w.follow(0, ann)
	w.follow(1, ann)
	w.set(ann, 1, "here")
	w.pushes[0]()
	runTurn(w.partitionOf(1))
	if stalled, other := w.views[0][ann], w.views[1][ann]; len(stalled) != 0 || other[1] != "here" {
		t.Errorf("the follower in the stalled partition sees %v, and the other %v", stalled, other)
	}
	if online, _ := w.Online([]grid.ID{ann, userN(1)}); !slices.Equal(online, []grid.ID{ann}) {
		t.Errorf("online are %v", online)
	}
}

// The mirror may be ahead of a partition's inbox. The changes in the inbox must not take a follower back in time.
func TestMirrorOvertakesTheInbox(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.mirrorAll()
	w.set(ann, 1, "first")
	w.set(ann, 1, "second")
	for _, push := range w.pushes {
		w.post(push) // runs after the inbox has been taken, and before the follow
	}
	w.pushes = nil
	w.follow(1, ann)
	w.converge()
	if got := w.views[1][ann][1]; got != "second" || w.events != 0 {
		t.Errorf("the follower sees %q after %d events", got, w.events)
	}
}

func TestPartitionsRunConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const conns, changes = 40, 20
		w, ann := newPartitionedWorld(t, 4), userN(0)
		w.mirrorAll()
		shown := &lastStatuses{t: t}
		w.Tracker.gateway = shown
		w.Tracker.clock = clock.Real()
		for n := range changes {
			w.set(ann, 1, fmt.Sprint(100+n))
		}
		go w.Run(t.Context())
		go func() {
			for _, push := range w.pushes {
				push()
			}
		}()
		for conn := range uint64(conns) {
			w.Follow(conn, Users{ann}, func(reply []byte, _ error) {
				in := pack.NewCursor(reply)
				in.Array()
				shown.Store(conn, w.readView(&in)[1])
			})
		}
		time.Sleep(time.Second)
		for conn := range uint64(conns) {
			if got, _ := shown.Load(conn); got != fmt.Sprint(100+changes-1) {
				t.Errorf("connection %d sees %q", conn, got)
			}
		}
	})
}

// lastStatuses is a Gateway that maps each connection to the last status that it was sent.
type lastStatuses struct {
	sync.Map
	t *testing.T
}

func (s *lastStatuses) Congested() bool { return false }

func (s *lastStatuses) Send(conns []uint64, _ []byte, _ grid.Audience, _ grid.Kind, body []byte) {
	e, err := presence.DecodeChangedEvent(new(pack.NewCursor(body)))
	if err != nil {
		s.t.Error(err)
		return
	}
	for _, conn := range conns {
		status := slices.Concat(e.Joined, e.Updated)[0].Status
		if was, known := s.Swap(conn, status); known && status <= was.(string) {
			s.t.Errorf("connection %d goes back from %q to %q", conn, was, status)
		}
	}
}
