package forward

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/peer"
)

// announcingWorld returns a three-node cluster in which node 1 is the leader and has four streams.
func announcingWorld() *world {
	w := newWorld(1, 2, 3)
	w.leader = 1
	w.streams = []stream{
		{8, "\x02all", []uint32{1, 2, 3}, 5},
		{8, "\x02silent", []uint32{2, 3}, 0},
		{9, "\x02other shard", []uint32{2, 3}, 7},
		{12, "\x02two", []uint32{2}, 6},
	}
	return w
}

// ats delivers pending messages and returns the last-message numbers (chat.KindAt) that a node received.
func (w *world) ats(number uint32) (out []string) {
	n := w.nodes[number]
	n.Listen(func(e *grid.Effects) {
		for i := range e.Pushes {
			if h := &e.Pushes[i]; h.Kind == chat.KindAt {
				in := pack.NewCursor(e.Of(h.Body))
				at, err := chat.DecodeAtEvent(&in)
				out = append(out, fmt.Sprintf("%s %d %v", at.Key[1:], at.Last, err))
			}
		}
	})
	defer n.Listen(n.record)
	w.deliver()
	return out
}

// TestATermIsAnnounced checks that a new leader resends the state of its streams, because the previous leader's pushes
// may have been lost. The local listener receives all streams.
func TestATermIsAnnounced(t *testing.T) {
	for number, want := range map[uint32][]string{
		1: {"all 5 <nil>", "two 6 <nil>"}, 2: {"all 5 <nil>", "two 6 <nil>"}, 3: {"all 5 <nil>"},
	} {
		w := announcingWorld()
		w.nodes[1].Leads(0, 3, true)
		w.nodes[1].Leads(2, 3, false)
		expect(t, fmt.Sprintf("node %d", number), w.ats(number), want...)
		for key, nodes := range map[string]string{"\x02all": "[1 2 3]", "\x02silent": "[2 3]", "\x02two": "[]"} {
			if got := w.nodes[2].sets.of([]byte(key), nil); fmt.Sprint(got) != nodes {
				t.Errorf("%q on %v", key, got)
			}
		}
	}
}

func TestOnlyMovedSlotsAreAnnounced(t *testing.T) {
	w := announcingWorld()
	w.nodes[1].Moved(grid.SlotSetOf(0, 9, 12, grid.Slots-1))
	expect(t, "node 2", w.ats(2), "other shard 7 <nil>", "two 6 <nil>")
	if w.announced != 4 {
		t.Errorf("%d slots were visited, want 4", w.announced)
	}
}

// TestReconnectedNodeGetsAnnouncements checks that a leader resends the stream state of all its shards to a node that
// reconnects, and to no other node.
func TestReconnectedNodeGetsAnnouncements(t *testing.T) {
	for number, want := range map[uint32][]string{1: nil, 2: nil, 3: {"all 5 <nil>", "other shard 7 <nil>"}} {
		w := announcingWorld()
		for _, state := range []peer.State{peer.Up, peer.Down, peer.Gone} {
			node := uint32(3)
			if state != peer.Up {
				node = 2
			}
			w.nodes[1].watch(peer.Event{Node: grid.OriginOf(node, 1), State: state})
			// node 2 leads no shard, so it must send nothing
			w.nodes[2].watch(peer.Event{Node: grid.OriginOf(node, 1), State: state})
		}
		expect(t, fmt.Sprintf("node %d", number), w.ats(number), want...)
	}
}

// TestALargeShardIsAnnouncedInSteps checks that a new leader resends the state of many streams in small batches, and
// skips no stream.
func TestALargeShardIsAnnouncedInSteps(t *testing.T) {
	w := newWorld(1, 2)
	w.leader = 1
	const many = 5 * streamsPerStep
	for i := range many {
		w.streams = append(w.streams, stream{4, fmt.Sprintf("\x02%09d", i), []uint32{2}, 1})
	}
	w.nodes[1].Leads(0, 1, true)
	steps := 0
	for len(w.steps) > 0 {
		turn := w.steps[0]
		w.steps = nil
		before := w.sent
		turn()
		if steps++; steps == 2 {
			w.nodes[1].Leads(1, 1, true) // this shard has no streams
		}
		if w.sent > before+1 {
			t.Fatalf("%d messages in a step", w.sent-before)
		}
	}
	w.deliver()
	received := w.received(2)
	slices.Sort(received)
	if n := len(slices.Compact(received)); n != many || steps < 5 {
		t.Errorf("%d streams of %d were announced, in %d steps", n, many, steps)
	}
	if !strings.HasPrefix(received[0], fmt.Sprintf("%#x", chat.KindAt)) {
		t.Errorf("the listener got %q", received[0])
	}
}

func TestCloseEndsAnnouncements(t *testing.T) {
	w := announcingWorld()
	w.nodes[1].Leads(0, 1, true)
	w.nodes[1].Close()
	w.nodes[1].Leads(1, 1, true)
	w.deliver()
	if w.sent > 0 || len(w.steps) > 0 {
		t.Errorf("%d messages after Close", w.sent)
	}
}

// TestEachTermIsAnnounced checks that every new leadership term resends all streams.
func TestEachTermIsAnnounced(t *testing.T) {
	w := announcingWorld()
	for range 3 {
		w.nodes[1].Leads(0, 1, true)
		expect(t, "node 3", w.ats(3), "all 5 <nil>")
	}
}
