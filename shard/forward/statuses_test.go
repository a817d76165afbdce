package forward

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/shard/peer"
)

// TestStatusesReachEveryNode checks the delivery of status changes to a node that has no members on the status stream.
// The node must receive either each change or a notice that changes were lost. Frequent changes must be batched.
func TestStatusesReachEveryNode(t *testing.T) {
	t.Run("one stripe", func(t *testing.T) { testStatuses(t, 1) })
	t.Run("eight stripes", func(t *testing.T) { testStatuses(t, 64) })
}

func testStatuses(t *testing.T, cores int) {
	w, key := newWorldWithCores(cores, 1, 2), grid.StatusKey(nil, grid.ID{1})
	leader, slot := w.nodes[1], grid.SlotOf(key)
	var got []grid.Kind
	w.nodes[2].Listen(func(e *grid.Effects) {
		for _, p := range e.Pushes {
			got = append(got, p.Kind)
			if p.Kind == presence.KindStatusesLost && e.Of(p.Body)[slot/8] != 1<<(slot%8) {
				t.Errorf("the notice does not name slot %d", slot)
			}
		}
	})
	link := func(s peer.State) { leader.watch(peer.Event{Node: grid.OriginOf(2, 1), State: s}) }
	change := func() {
		var e grid.Effects
		pushStream(&e, string(key), presence.KindStatusChange, "change")
		leader.Forward(&e)
	}
	receives := func(when string, n int, kind grid.Kind) {
		if w.deliver(); !slices.Equal(got, slices.Repeat([]grid.Kind{kind}, n)) {
			t.Errorf("%s: received %x, want %d of %x", when, got, n, kind)
		}
		got = nil
	}

	link(peer.Up)
	change()
	receives("at first", 1, presence.KindStatusChange)

	w.cut[[2]uint32{1, 2}] = true
	change()
	clear(w.cut)
	receives("after a full send queue", 1, presence.KindStatusesLost)

	link(peer.Down)
	change()
	link(peer.Up)
	receives("after a reconnect", 1, presence.KindStatusesLost)

	leader.Relay(slot, key, chat.KindSignaled, []byte("data"), true)
	leader.Flush()
	receives("after a signal", 1, chat.KindSignaled)

	w.sent = 0
	for range 1000 {
		change()
	}
	if receives("after a burst", 1000, presence.KindStatusChange); w.sent > int(statusBurst/statusPause)+2 {
		t.Errorf("1,000 changes took %d messages", w.sent)
	}
}
