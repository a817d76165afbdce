package forward

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/shard/peer"
)

func TestNodeSetsFollowARewoundSlot(t *testing.T) {
	w := newWorld(1, 2, 3, 4)
	leader := w.nodes[1]
	leader.watch(peer.Event{Node: grid.OriginOf(2, 1), State: peer.Up})
	rewind := func() {
		var e grid.Effects
		var slots [grid.Slots / 8]byte
		slot := grid.SlotOf(lobby)
		slots[slot/8] = 1 << (slot % 8)
		e.PushNodes(&grid.Turn{Slot: slot}, nil, grid.StatusKey(nil, grid.ID{}), presence.KindStatusesLost,
			append(e.Begin(), slots[:]...))
		leader.Forward(&e)
	}
	cached := func(when string, want ...uint32) {
		for _, node := range []uint32{1, 2} {
			if got := w.nodes[node].sets.of([]byte(lobby), nil); !slices.Equal(got, want) {
				t.Errorf("%s, node %d has the set %v, want %v", when, node, got, want)
			}
		}
	}
	w.pushNodes(1, lobby, 900, 1, 2, 3)
	rewind()
	w.pushNodes(1, lobby, 800, 1, 2, 4)
	cached("after a rewind", 1, 2, 4)

	w.cut[[2]uint32{1, 2}] = true
	rewind()
	clear(w.cut)
	w.deliver()
	w.pushNodes(1, lobby, 700, 1, 2)
	cached("after an announcement that had to be repeated", 1, 2)

	w.pushNodes(1, lobby, 600, 1, 2, 3)
	cached("after an announcement that was lost with its leader", 1, 2, 3)
}
