package forward

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// A Relayer buffers signals for other nodes until Flush sends them. It belongs to one goroutine.
type Relayer struct {
	forwarder *Forwarder
	direct    batches // signals for their streams' nodes
	viaLeader batches // signals that a slot's leader passes on
	numbered  []byte  // the latest result of Number
}

// NewRelayer returns a Relayer for an event loop.
func (f *Forwarder) NewRelayer() *Relayer { return &Relayer{forwarder: f} }

// Relay sends a signal to all members of a stream on other nodes. It implements grid.Gateways.
func (f *Forwarder) Relay(slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool) {
	r := Relayer{forwarder: f}
	r.RelayTo(nil, slot, key, kind, body, outside)
	r.Flush()
}

// Broadcast sends a signal from outside a stream to its members on all nodes, including this one.
func (f *Forwarder) Broadcast(key []byte, kind grid.Kind, body []byte) {
	r := Relayer{forwarder: f}
	to := r.Number(nil, key)
	slot := grid.SlotOf(key)
	var here grid.Effects
	here.PushNodes(&grid.Turn{Slot: slot}, nil, key, kind, append(here.Begin(), body...))
	here.Select(to)
	f.deliver(&here)
	r.RelayTo(to, slot, key, kind, body, true)
	r.Flush()
}

// Number returns the audience with which to deliver a signal here, and to pass it to RelayTo. That
// has a number if the stream is tapped, and is then valid until the next call.
func (r *Relayer) Number(to grid.Audience, key []byte) grid.Audience {
	if r.forwarder.taps.of(key) == nil {
		return to
	}
	r.numbered = r.forwarder.taps.number(r.numbered[:0], to)
	return r.numbered
}

// Flush implements grid.Gateways. Relay leaves nothing to send.
func (f *Forwarder) Flush() {}

// RelayTo queues a signal for the other nodes that have members on a stream. Flush sends it. Set
// outside if the sender is not a member of the stream. The arguments are not retained.
func (r *Relayer) RelayTo(
	to grid.Audience, slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool,
) {
	f := r.forwarder
	var room [16]uint32
	nodes := f.sets.of(key, room[:0])
	if grid.StreamKind(key[0]) == grid.StreamStatus {
		nodes = f.statuses.At(uint64(slot)).appendPeers(room[:0]) // any node may have followers
	}
	leader := uint32(0)
	if len(nodes) == 0 && outside {
		leader = f.options.Leader(slot)
		if leader == f.self {
			// Do not pass room here: an interface call would make it escape to the heap.
			nodes = f.options.State.Nodes(slot, key, nil)
		}
	}
	viaLeader := len(nodes) == 0 && leader != 0 && leader != f.self
	if to.Number() != 0 && !viaLeader {
		nodes = appendMissing(nodes, 0, f.taps.of(key))
	}
	p := grid.Push{Kind: kind, Slot: slot}
	if viaLeader {
		f.stage(&r.viaLeader, leader, passOn, &p, to, key, body)
	}
	for _, node := range nodes {
		if node != f.self {
			f.stage(&r.direct, node, push, &p, to, key, body)
		}
	}
}

// stage adds a signal to the message for a node.
func (f *Forwarder) stage(
	b *batches, node uint32, do byte, p *grid.Push, audience grid.Audience, key, body []byte,
) {
	to := b.of(node)
	size := headBytes + len(audience) + len(key) + len(body)
	if len(to.body)+size > MessageBytesMax && len(to.body) > 0 {
		f.send(node, peer.Relays, to.body)
		to.body = nil
	}
	if to.body == nil {
		to.body = append(make([]byte, 0, 1+max(size, to.left)), do)
	}
	to.body = appendPush(to.body, p, audience, key, body)
}

// Flush sends the queued signals, in one message for each node.
func (r *Relayer) Flush() {
	for _, b := range [...]*batches{&r.direct, &r.viaLeader} {
		for i := range b.to {
			to := &b.to[i]
			if to.body == nil {
				continue
			}
			to.left = min(len(to.body), gatheredBytes) // size hint for the next message
			r.forwarder.send(to.node, peer.Relays, to.body)
			to.body = nil
		}
	}
}

// gatheredBytes caps the capacity that is preallocated for a batch of signals.
const gatheredBytes = 4 << 10

// takeRelay handles a message on the Relays channel.
func (f *Forwarder) takeRelay(from grid.Origin, body []byte, answer func([]byte)) {
	if f.takeMoveCall(from, body, answer) {
		return
	}
	in := f.open(from, body, answer)
	if in == nil {
		return
	}
	if body[0] == passOn {
		f.address(in, from.Node())
		f.sendRemote(&in.Effects, peer.Relays)
	}
	f.deliver(&in.Effects)
	f.close(in)
}

// address sets each signal's destinations to all nodes of its stream except the sender.
func (f *Forwarder) address(in *inbox, from uint32) {
	for i := range in.Pushes {
		p := &in.Pushes[i]
		at := len(in.Nodes)
		in.Nodes = f.options.State.Nodes(p.Slot, in.Of(p.Stream), in.Nodes)
		if grid.Audience(in.Of(p.Audience)).Number() != 0 {
			in.Nodes = appendMissing(in.Nodes, at, f.taps.of(in.Of(p.Stream)))
		}
		if n := slices.Index(in.Nodes[at:], from); n >= 0 {
			in.Nodes = slices.Delete(in.Nodes, at+n, at+n+1)
		}
		p.Nodes = grid.Span{From: uint32(at), To: uint32(len(in.Nodes))}
	}
}
