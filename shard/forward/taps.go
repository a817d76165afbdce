package forward

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// A node taps a stream while one of its members is moving there. Every node then sends it that
// stream's messages too, and gives each a number (grid.Numbered).

// taps holds the tapped streams. Every message reads it, so reading takes no lock.
type taps struct {
	self     uint32
	count    atomic.Int32  // the requests in force; without any, no message looks at nodes
	nodes    sync.Map      // stream key → []uint32, never modified; written under mu
	numbered atomic.Uint64 // the latest message number, without the node

	mu    sync.Mutex
	byKey map[string]*tap
}

// tap describes one tapped stream.
type tap struct {
	requests map[uint32]int // by the node that made them
	// members lists the nodes with members, if this node taps the stream and is not among them.
	// The sets cache has no entry then, but a member that arrives may send at once.
	members []uint32
}

// counterBits is the part of a message number that counts. The rest is the node's number.
const counterBits = 40

// init starts the numbers at the time in µs, because a moved player may still skip the numbers of
// this node's previous run. That run has numbered fewer than one message in each µs.
func (t *taps) init(self uint32, micros int64) {
	t.self = self
	t.byKey = make(map[string]*tap)
	t.numbered.Store(uint64(micros))
}

// change adds a node's request for some streams, or removes it if by is -1.
func (t *taps) change(node uint32, keys [][]byte, by int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.count.Add(int32(by))
	for _, key := range keys {
		x := t.byKey[string(key)]
		if x == nil {
			x = &tap{requests: map[uint32]int{}}
			t.byKey[string(key)] = x
		}
		x.requests[node] += by
		if x.requests[node] == 0 {
			delete(x.requests, node)
		}
		t.publish(string(key), x)
	}
}

// noteMembers records which nodes have members on a stream, if this node taps it.
func (t *taps) noteMembers(key []byte, nodes []uint32) {
	if t.of(key) == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	x := t.byKey[string(key)]
	if x == nil {
		return
	}
	x.members = nil
	if !slices.Contains(nodes, t.self) {
		x.members = slices.Clone(nodes)
	}
	t.publish(string(key), x)
}

// publish makes a change visible to readers. The caller holds mu.
func (t *taps) publish(key string, x *tap) {
	if len(x.requests) == 0 {
		delete(t.byKey, key)
		t.nodes.Delete(key)
		return
	}
	if x.requests[t.self] == 0 {
		x.members = nil
	}
	t.nodes.Store(key, appendMissing(slices.Collect(maps.Keys(x.requests)), 0, x.members))
}

// of returns the nodes that need a stream's messages because of a tap, or nil if it has none.
func (t *taps) of(key []byte) []uint32 {
	if t.count.Load() == 0 {
		return nil
	}
	nodes, found := t.nodes.Load(pack.View(key))
	if !found {
		return nil
	}
	return nodes.([]uint32)
}

// number appends an audience with a new message number.
func (t *taps) number(b []byte, to grid.Audience) []byte {
	count := t.numbered.Add(1) % (1 << counterBits)
	return grid.Numbered(b, uint64(t.self)<<counterBits|count, to)
}

// apply numbers the pushes for tapped streams, and adds to their destinations.
func (t *taps) apply(e *grid.Effects) {
	if t.count.Load() == 0 {
		return
	}
	for i := range e.Pushes {
		p := &e.Pushes[i]
		if len(e.NodesOf(p)) == 0 {
			continue
		}
		more := t.of(e.Of(p.Stream))
		if more == nil {
			continue
		}
		from := len(e.Nodes)
		e.Nodes = appendMissing(append(e.Nodes, e.NodesOf(p)...), from, more)
		p.Nodes = grid.Span{From: uint32(from), To: uint32(len(e.Nodes))}
		if !p.Kind.ForGateways() || p.Kind == presence.KindChange {
			at := len(e.Bytes)
			e.Bytes = t.number(e.Bytes, e.Of(p.Audience))
			p.Audience = grid.Span{From: uint32(at), To: uint32(len(e.Bytes))}
		}
	}
}

// appendMissing appends each node in more that is not in nodes[from:].
func appendMissing(nodes []uint32, from int, more []uint32) []uint32 {
	for _, node := range more {
		if !slices.Contains(nodes[from:], node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}
