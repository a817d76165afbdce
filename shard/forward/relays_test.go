package forward

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
)

const lobby = "\x02lobby"

func (w *world) signal(from uint32, body string, outside bool) {
	n := w.nodes[from]
	n.relayer.RelayTo(nil, grid.SlotOf(lobby), []byte(lobby), kindSaid, []byte(body), outside)
}

// said returns a signal as a listener would record it.
func said(body string) string {
	var e grid.Effects
	pushStream(&e, lobby, kindSaid, body)
	return show(&e, &e.Pushes[0])
}

// TestSignalsGoStraight checks that signals are buffered until Flush and sent once to each of the stream's nodes.
func TestSignalsGoStraight(t *testing.T) {
	w := newWorld(1, 2, 3, 4)
	w.pushNodes(4, lobby, 10, 1, 2, 3)
	before := w.sent
	w.signal(1, "a", false)
	w.signal(1, "b", false)
	if w.sent != before {
		t.Error("sent before Flush")
	}
	w.nodes[1].relayer.Flush()
	w.nodes[1].relayer.Flush()
	w.deliver()
	if w.sent != before+2 {
		t.Errorf("%d messages for two nodes", w.sent-before)
	}
	for n, want := range map[uint32][]string{1: nil, 2: {said("a"), said("b")}, 3: {said("a"), said("b")}, 4: nil} {
		expect(t, fmt.Sprintf("node %d", n), w.received(n), want...)
	}
}

// TestTheNewestSetHolds checks that the forwarder keeps the newest list of nodes with members on a stream. A list is
// cached only if it contains this node and at least one other.
func TestTheNewestSetHolds(t *testing.T) {
	w := newWorld(1, 2, 3)
	n := w.nodes[1]
	keep := func(stamp int64, nodes ...uint32) {
		n.sets.keep([]byte(lobby), &grid.NodeSet{Stamp: stamp, Nodes: nodes})
	}
	for i, x := range []struct {
		stamp int64
		nodes []uint32
		want  string
	}{
		{5, []uint32{2, 3}, "[]"},
		{5, []uint32{1}, "[]"},
		{5, []uint32{1, 2}, "[1 2]"},
		{4, []uint32{1}, "[1 2]"},
		{4, []uint32{2, 3}, "[1 2 3]"},
		{6, []uint32{1, 3}, "[1 3]"},
		{7, []uint32{1}, "[]"},
		{8, []uint32{1, 2, 3}, "[1 2 3]"},
		{9, []uint32{2, 3}, "[]"},
	} {
		keep(x.stamp, x.nodes...)
		if got := fmt.Sprint(n.sets.of([]byte(lobby), nil)); got != x.want {
			t.Errorf("step %d: %s, want %s", i, got, x.want)
		}
	}
}

// TestSetsAreBounded checks that a full cache evicts the least recently updated node set.
func TestSetsAreBounded(t *testing.T) {
	n := newWorld(1).nodes[1]
	set := &grid.NodeSet{Nodes: []uint32{1, 2}}
	for i := range SetsMax {
		n.sets.keep(fmt.Appendf(nil, "%d", i), set)
	}
	n.sets.keep([]byte("0"), set)
	n.sets.keep([]byte("new"), set)
	if got := n.Stats().Sets; got != SetsMax {
		t.Errorf("%d sets", got)
	}
	for key, want := range map[string]int{"0": 2, "1": 0, "2": 2, "new": 2} {
		if got := n.sets.of([]byte(key), nil); len(got) != want {
			t.Errorf("%s: %v", key, got)
		}
	}
}

// TestSignalsFromOutside checks that a non-member's signal goes through the shard leader if the sending node does not
// know which nodes have members on the stream.
func TestSignalsFromOutside(t *testing.T) {
	for name, x := range map[string]struct {
		leader  uint32
		members []uint32
		outside bool
		want    map[uint32]int
	}{
		"from a member":    {2, []uint32{1, 2, 3}, false, nil},
		"no leader":        {0, []uint32{1, 2, 3}, true, nil},
		"another node":     {2, []uint32{1, 2, 3}, true, map[uint32]int{2: 1, 3: 1}},
		"leader not on it": {2, []uint32{3}, true, map[uint32]int{2: 1, 3: 1}},
		"here":             {1, []uint32{1, 2, 3}, true, map[uint32]int{2: 1, 3: 1}},
		"nobody":           {1, nil, true, nil},
	} {
		w := newWorld(1, 2, 3)
		w.leader, w.members[lobby] = x.leader, x.members
		w.signal(1, "hi", x.outside)
		w.nodes[1].relayer.Flush()
		w.deliver()
		for n := range w.nodes {
			if got := w.received(n); len(got) != x.want[n] {
				t.Errorf("%s: node %d got %q", name, n, got)
			}
		}
	}
}

// TestASetGoesBeforeTheLeader checks that a node that has cached a stream's node set sends signals directly, bypassing
// the leader.
func TestASetGoesBeforeTheLeader(t *testing.T) {
	w := newWorld(1, 2, 3)
	w.leader = 3
	w.pushNodes(3, lobby, 1, 1, 2)
	w.signal(1, "hi", true)
	w.nodes[1].relayer.Flush()
	w.deliver()
	expect(t, "node 2", w.received(2), said("hi"))
	expect(t, "node 3", w.received(3))
}

// TestAudienceGoesAlong checks that a signal's audience reaches every node unchanged, directly or through the leader.
func TestAudienceGoesAlong(t *testing.T) {
	for name, set := range map[string]bool{"straight": true, "by the leader": false} {
		w := newWorld(1, 2, 3)
		w.leader, w.members[lobby] = 2, []uint32{1, 2, 3}
		if set {
			w.pushNodes(2, lobby, 10, 1, 2, 3)
		}
		for _, n := range w.nodes {
			n.Listen(func(e *grid.Effects) {
				for i := range e.Pushes {
					p := &e.Pushes[i]
					n.received = append(n.received, fmt.Sprintf("%x %s", e.Of(p.Audience), show(e, p)))
				}
			})
		}
		few := grid.Only(nil, 7, 8)
		w.nodes[1].relayer.RelayTo(few, grid.SlotOf(lobby), []byte(lobby), kindSaid, []byte("psst"), true)
		w.signal(1, "all", true)
		w.nodes[1].relayer.Flush()
		w.deliver()
		for n := range uint32(2) {
			expect(t, name, w.received(n+2), fmt.Sprintf("%x %s", few, said("psst")), " "+said("all"))
		}
	}
}

func TestLookUpDoesNotAllocate(t *testing.T) {
	w := newWorld(1, 2)
	w.pushNodes(2, lobby, 1, 1, 2)
	key, room := []byte(lobby), make([]uint32, 0, 2)
	if n := testing.AllocsPerRun(10, func() { room = w.nodes[1].sets.of(key, room[:0]) }); n > 0 || len(room) != 2 {
		t.Errorf("finding %v took %v allocations", room, n)
	}
}
