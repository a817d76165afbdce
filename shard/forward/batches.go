package forward

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// batches groups the pushes produced by a log entry into one message per destination node.
type batches struct {
	to  []batch
	one [1]uint32 // backing array for a push with a single destination
	set grid.NodeSet
}

// batch is the message that collects the pushes for one destination node.
type batch struct {
	node uint32
	left int    // total size of the pushes not yet added to body
	body []byte // the message so far, or nil before the first push
}

// of returns the batch for a node.
func (b *batches) of(node uint32) *batch {
	for i := range b.to {
		if b.to[i].node == node {
			return &b.to[i]
		}
	}
	b.to = append(b.to, batch{node: node})
	return &b.to[len(b.to)-1]
}

// nodesOf returns a push's destination nodes, which may include this node.
func (b *batches) nodesOf(e *grid.Effects, p *grid.Push) []uint32 {
	if p.Stream != (grid.Span{}) {
		return e.NodesOf(p)
	}
	b.one[0] = p.To.Origin.Node()
	return b.one[:]
}

// sendBatches sends pushes to their destination nodes. It sums the sizes first, so that each
// message is allocated only once.
func (f *Forwarder) sendBatches(
	e *grid.Effects, pushes []grid.Push, channel peer.Channel, b *batches,
) {
	for i := range pushes {
		size := sizeOf(&pushes[i])
		for _, node := range b.nodesOf(e, &pushes[i]) {
			b.of(node).left += size
		}
	}
	for i := range pushes {
		p := &pushes[i]
		nodes := b.nodesOf(e, p)
		if p.Kind == grid.KindNodes && slices.Contains(nodes, f.self) {
			if b.set.Decode(e.Of(p.Body)) == nil {
				f.keepSet(e.Of(p.Stream), &b.set)
			}
		}
		f.pack(e, p, nodes, channel, b)
	}
	for i := range b.to {
		if at := &b.to[i]; at.body != nil {
			f.send(at.node, channel, at.body)
		}
	}
	clear(b.to)
	b.to = b.to[:0]
}

// pack encodes a push once and appends it to the message for each given node.
func (f *Forwarder) pack(
	e *grid.Effects, p *grid.Push, nodes []uint32, channel peer.Channel, b *batches,
) {
	size := sizeOf(p)
	var encoded []byte
	for _, node := range nodes {
		if node == f.self || node == 0 {
			continue
		}
		to := b.of(node)
		if to.body != nil && len(to.body)+size > MessageBytesMax {
			f.send(node, channel, to.body)
			to.body = nil
		}
		if to.body == nil {
			room := max(1+size, min(1+to.left, MessageBytesMax))
			to.body = append(make([]byte, 0, room), push)
		}
		to.left -= size
		at := len(to.body)
		if encoded == nil {
			to.body = appendPush(to.body, p, e.Of(p.Audience), e.Of(p.Stream), e.Of(p.Body))
			encoded = to.body[at:]
		} else {
			to.body = append(to.body, encoded...)
		}
	}
}
