package forward

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// world is a fake cluster with one forwarder per node. Messages are queued until world.deliver is called.
type world struct {
	announced int // calls of Announce
	nodes     map[uint32]*node
	leader    uint32 // the node that leads all slots
	members   map[string][]uint32
	cut       map[[2]uint32]bool // broken links, keyed by {sender, receiver}
	sent      int                // total number of messages sent
	steps     []func()           // pending timer callbacks
	streams   []stream           // the leader's streams, sorted by slot and key
}

// stream is a stream with members.
type stream struct {
	slot  grid.Slot
	key   string
	nodes []uint32
	last  uint64
}

// Micros and AfterFunc implement clock.Clock. Timers fire when world.deliver is called.
func (w *world) Micros() int64 { return 0 }

func (w *world) AfterFunc(_ time.Duration, f func()) clock.Timer {
	w.steps = append(w.steps, f)
	return stopped{}
}

// stopped is a timer whose Stop and Reset do nothing.
type stopped struct{}

func (stopped) Stop() bool               { return false }
func (stopped) Reset(time.Duration) bool { return false }

// node is a fake node with a forwarder. It records the pushes that its listener receives.
type node struct {
	*Forwarder
	relayer  *Relayer
	world    *world
	number   uint32
	serve    map[peer.Channel]peer.Handler
	watch    func(peer.Event)
	waiting  []message
	received []string
}

// message is a message in flight.
type message struct {
	from    uint32
	channel peer.Channel
	body    []byte
}

func newWorld(numbers ...uint32) *world { return newWorldWithCores(1, numbers...) }

func newWorldWithCores(cores int, numbers ...uint32) *world {
	w := &world{nodes: map[uint32]*node{}, members: map[string][]uint32{}, cut: map[[2]uint32]bool{}}
	for _, number := range numbers {
		n := &node{world: w, number: number, serve: map[peer.Channel]peer.Handler{}}
		n.Forwarder = New(Options{
			Self: grid.OriginOf(number, 1), Peers: n, State: n, Clock: w, Cores: cores,
			Leader: func(grid.Slot) uint32 { return w.leader },
		})
		n.relayer = n.NewRelayer()
		n.Listen(n.record)
		w.nodes[number] = n
	}
	return w
}

func (n *node) record(e *grid.Effects) {
	for i := range e.Pushes {
		h := &e.Pushes[i]
		n.received = append(n.received, show(e, h))
	}
}

// show formats a push, omitting its destination nodes.
func show(e *grid.Effects, h *grid.Push) string {
	return fmt.Sprintf("%#x %d %+v %q %q", h.Kind, h.Slot, h.To, e.Of(h.Stream), e.Of(h.Body))
}

func (n *node) Nodes(_ grid.Slot, key []byte, out []uint32) []uint32 {
	return append(out, n.world.members[string(key)]...)
}

func (n *node) Query(grid.Slot, grid.Kind, []byte) ([]byte, error) { return nil, grid.ErrRemote }

// ShardOf assigns slots to four shards round-robin.
func (n *node) ShardOf(s grid.Slot) int { return int(s) % 4 }

func (n *node) Announce(s grid.Slot, after string, limit int, e *grid.Effects,
	recipients func([]uint32) []uint32) (last string, more bool) {
	n.world.announced++
	if n.world.leader != n.number {
		return "", false
	}
	for _, x := range n.world.streams {
		if x.slot != s || x.key <= after {
			continue
		}
		if limit == 0 {
			return last, true
		}
		limit, last = limit-1, x.key
		to, key, turn := recipients(x.nodes), []byte(x.key), &grid.Turn{Slot: s}
		if len(to) > 0 && len(x.nodes) > 1 {
			set := grid.NodeSet{Stamp: 100, Nodes: x.nodes}
			e.PushNodes(turn, to, key, grid.KindNodes, set.Append(e.Begin()))
		}
		if len(to) > 0 && x.last > 0 {
			at := chat.AtEvent{Key: x.key, Last: x.last}
			e.PushNodes(turn, to, key, chat.KindAt, at.Append(e.Begin()))
		}
	}
	return last, false
}

func (n *node) Tell(to uint32, c peer.Channel, body []byte) error {
	there := n.world.nodes[to]
	if there == nil || n.world.cut[[2]uint32{n.number, to}] {
		return peer.ErrUnreachable
	}
	n.world.sent++
	there.waiting = append(there.waiting, message{n.number, c, body})
	return nil
}

func (n *node) Call(uint32, peer.Channel, []byte, peer.Done) { panic("nobody is called") }
func (n *node) Ask(string, peer.Channel, []byte, peer.Done)  { panic("nobody is asked") }
func (n *node) Serve(c peer.Channel, h peer.Handler)         { n.serve[c] = h }
func (n *node) Watch(f func(peer.Event))                     { n.watch = f }
func (n *node) SetNodes([]peer.Node)                         {}

// deliver runs timers and delivers messages until none are left.
func (w *world) deliver() {
	for again := true; again; {
		again = len(w.steps) > 0
		steps := w.steps
		w.steps = nil
		for _, turn := range steps {
			turn()
		}
		for _, n := range w.nodes {
			waiting := n.waiting
			n.waiting = nil
			for _, m := range waiting {
				again = true
				body := bytes.Clone(m.body)
				n.serve[m.channel](grid.OriginOf(m.from, 1), body, nil)
				clear(body) // exposes a handler that retains the buffer
			}
		}
	}
}

// received returns and clears the pushes that a node's listener has recorded.
func (w *world) received(number uint32) []string {
	received := w.nodes[number].received
	w.nodes[number].received = nil
	return received
}

// pushStream adds a push for a stream.
func pushStream(e *grid.Effects, key string, kind grid.Kind, body string, nodes ...uint32) {
	t := &grid.Turn{Slot: grid.SlotOf(key)}
	e.PushNodes(t, nodes, []byte(key), kind, append(e.Begin(), body...))
}

// pushSession adds a push for one session.
func pushSession(e *grid.Effects, node uint32, kind grid.Kind, body string) {
	to := grid.Address{Session: 7, Origin: grid.OriginOf(node, 3), Conn: 9}
	e.Push(to, kind, append(e.Begin(), body...))
}

// pushNodes pushes the nodes of a stream to all gateways, as its leader does.
func (w *world) pushNodes(leader uint32, key string, stamp int64, nodes ...uint32) {
	var e grid.Effects
	set := grid.NodeSet{Stamp: stamp, Nodes: nodes}
	pushStream(&e, key, grid.KindNodes, string(set.Append(nil)), nodes...)
	w.nodes[leader].Forward(&e)
	w.deliver()
	for n := range w.nodes {
		w.received(n)
	}
}

func expect(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s:\ngot  %q\nwant %q", what, got, want)
	}
}
