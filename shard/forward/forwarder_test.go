package forward

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

const kindSaid grid.Kind = 0x05e1

// TestPushesReachTheirRecipients checks that the local listener receives all pushes in order. Every other node receives
// its own pushes in order, in one message per log entry, except while it is unreachable.
func TestPushesReachTheirRecipients(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(1, 2, 3)
		want := map[uint32][]string{}
		for range rapid.IntRange(1, 10).Draw(t, "entries") {
			e := &grid.Effects{}
			pushes := rapid.IntRange(0, 20).Draw(t, "pushes")
			for i := range pushes {
				nodes := rapid.SampledFrom([][]uint32{{1}, {2}, {1, 2}, {2, 3}, {1, 2, 3}, {}, {4}}).
					Draw(t, "nodes")
				if body := fmt.Sprint(i); len(nodes) == 1 && rapid.Bool().Draw(t, "session") {
					pushSession(e, nodes[0], kindSaid, body)
				} else {
					pushStream(e, fmt.Sprintf("\x02room %d", i%3), kindSaid, body, nodes...)
				}
			}
			cut := rapid.IntRange(0, 3).Draw(t, "cut")
			clear(w.cut)
			w.cut[[2]uint32{1, uint32(cut)}] = true
			for i := range e.Pushes {
				h := &e.Pushes[i]
				want[1] = append(want[1], show(e, h))
				nodes := e.NodesOf(h)
				if h.To.Origin != 0 {
					nodes = []uint32{h.To.Origin.Node()}
				}
				for _, n := range nodes {
					if n != 1 && n != uint32(cut) {
						want[n] = append(want[n], show(e, h))
					}
				}
			}
			before := w.sent
			w.nodes[1].Forward(e)
			if w.sent > before+2 {
				t.Fatalf("%d messages of one entry for two nodes", w.sent-before)
			}
		}
		w.deliver()
		for _, n := range []uint32{1, 2, 3} {
			if got := w.received(n); !slices.Equal(got, want[n]) {
				t.Fatalf("node %d\ngot  %q\nwant %q", n, got, want[n])
			}
		}
	})
}

// TestLargeEffects checks that pushes that do not fit in one message are split over several.
func TestLargeEffects(t *testing.T) {
	w := newWorld(1, 2)
	e := &grid.Effects{}
	for i := range 100 {
		pushStream(e, "\x02room", kindSaid, strings.Repeat(fmt.Sprint(i%10), 10_000), 1, 2)
	}
	pushStream(e, "\x02room", kindSaid, strings.Repeat("x", MessageBytesMax+1), 2)
	w.nodes[1].Forward(e)
	for _, m := range w.nodes[2].waiting[:w.sent-1] {
		if len(m.body) > MessageBytesMax || cap(m.body) > MessageBytesMax+4096 {
			t.Errorf("a message of %d bytes, %d allocated", len(m.body), cap(m.body))
		}
	}
	w.deliver()
	if got := w.received(2); !slices.Equal(got, w.received(1)) || len(got) != 101 {
		t.Errorf("%d pushes", len(got))
	}
}

// TestBadMessages checks that malformed messages and messages without a sender are dropped entirely.
func TestBadMessages(t *testing.T) {
	w := newWorld(1, 2)
	e := &grid.Effects{}
	pushStream(e, "\x02room", kindSaid, "hi", 1, 2)
	w.nodes[1].Forward(e)
	good := w.nodes[2].waiting[0].body
	take := w.nodes[2].serve[peer.Pushes]
	for i := range len(good) {
		if i != 1 {
			take(grid.OriginOf(1, 1), good[:i], nil)
		}
	}
	take(0, good, nil)
	take(grid.OriginOf(1, 1), append(slices.Clone(good), 1), nil)
	take(grid.OriginOf(1, 1), make([]byte, InboundBytesMax+1), nil)
	expect(t, "node 2", w.received(2))
	if got := w.nodes[2].Stats().Refused; got != uint64(len(good)+2) {
		t.Errorf("%d were refused, of %d", got, len(good)+2)
	}
}

// FuzzMessage checks that any message that decodes is re-encoded to the same bytes.
func FuzzMessage(f *testing.F) {
	w := newWorld(1, 2)
	e := &grid.Effects{}
	pushStream(e, "\x02room", kindSaid, "hi", 1, 2)
	pushSession(e, 2, kindSaid, "you")
	w.nodes[1].Forward(e)
	f.Add(w.nodes[2].waiting[0].body)
	p := &grid.Push{Kind: kindSaid}
	f.Add(appendPush([]byte{push}, p, grid.Only(nil, 1), []byte("\x02room"), []byte("hi")))
	f.Fuzz(func(t *testing.T, b []byte) {
		var e grid.Effects
		if decode(b, &e) != nil {
			return
		}
		again := b[:1:1]
		for i := range e.Pushes {
			h := &e.Pushes[i]
			again = appendPush(again, h, e.Of(h.Audience), e.Of(h.Stream), e.Of(h.Body))
		}
		if !slices.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
		n := newWorld(1, 2).nodes[2]
		n.serve[peer.Pushes](grid.OriginOf(1, 1), b, nil)
		n.serve[peer.Relays](grid.OriginOf(1, 1), b, nil)
	})
}

// BenchmarkPushes delivers a log entry with 100 pushes in three setups: without a forwarder, to this node only, and to
// three nodes.
func BenchmarkPushes(b *testing.B) {
	received := 0
	listener := func(e *grid.Effects) { received += len(e.Pushes) }
	for name, nodes := range map[string][]uint32{"direct": nil, "alone": {1}, "remote": {1, 2, 3}} {
		b.Run(name, func(b *testing.B) {
			c := New(Options{Self: grid.OriginOf(1, 1), Peers: sink{}, Clock: new(world)})
			c.Listen(listener)
			e := &grid.Effects{}
			for i := range 100 {
				pushStream(e, fmt.Sprintf("\x02room %d", i), kindSaid, strings.Repeat("x", 100), nodes...)
			}
			b.ReportAllocs()
			for b.Loop() {
				if nodes == nil {
					listener(e)
				} else {
					c.Forward(e)
				}
			}
		})
	}
}

// sink is a peer.Peers that discards all messages.
type sink struct{ peer.Peers }

func (sink) Serve(peer.Channel, peer.Handler)        {}
func (sink) Watch(func(peer.Event))                  {}
func (sink) Tell(uint32, peer.Channel, []byte) error { return nil }
