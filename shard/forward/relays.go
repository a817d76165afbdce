package forward

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// relays buffers the signals for other nodes until Flush sends them.
type relays struct {
	staged atomic.Bool // signals are waiting
	mu     struct {
		sync.Mutex
		push, ask batches // signals sent directly, and signals sent through a slot's leader
	}
}

// Relay is like RelayTo but addresses all members of the stream.
func (f *Forwarder) Relay(slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool) {
	f.RelayTo(nil, slot, key, kind, body, outside)
}

// RelayTo queues a signal for the other nodes that have members on a stream. Flush sends it. Set
// outside if the sender is not a member of the stream. The arguments are not retained.
func (f *Forwarder) RelayTo(
	to grid.Audience, slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool,
) {
	var room [16]uint32
	nodes := f.sets.of(key, room[:0])
	if grid.StreamKind(key[0]) == grid.StreamStatus && f.sharesStatuses() {
		nodes = f.statuses.appendPeers(room[:0]) // any node may have followers
	}
	leader := uint32(0)
	if len(nodes) == 0 && outside {
		if leader = f.options.Leader(slot); leader == f.self {
			// Do not pass room here: an interface call would make it escape to the heap.
			nodes = f.options.State.Nodes(slot, key, nil)
		}
	}
	if len(nodes) == 0 && (leader == 0 || leader == f.self) {
		return
	}
	f.relays.mu.Lock()
	defer f.relays.mu.Unlock()
	p := grid.Push{Kind: kind, Slot: slot}
	if len(nodes) == 0 {
		f.stage(&f.relays.mu.ask, leader, passOn, &p, to, key, body)
	}
	for _, node := range nodes {
		if node != f.self {
			f.stage(&f.relays.mu.push, node, push, &p, to, key, body)
		}
	}
}

// stage adds a signal to the message for a node. The caller holds mu.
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
	f.relays.staged.Store(true)
}

// Flush sends the signals queued by Relay and RelayTo, batched per node.
func (f *Forwarder) Flush() {
	if !f.relays.staged.Load() {
		return
	}
	f.relays.mu.Lock()
	defer f.relays.mu.Unlock()
	f.relays.staged.Store(false)
	for _, b := range [...]*batches{&f.relays.mu.push, &f.relays.mu.ask} {
		for i := range b.to {
			to := &b.to[i]
			if to.body == nil {
				continue
			}
			to.left = min(len(to.body), gatheredBytes) // size hint for the next message
			f.send(to.node, peer.Relays, to.body)
			to.body = nil
		}
	}
}

// gatheredBytes caps the capacity that is preallocated for a batch of signals.
const gatheredBytes = 4 << 10

// takeRelay handles a message on the Relays channel.
func (f *Forwarder) takeRelay(from grid.Origin, body []byte, answer func([]byte)) {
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
		if n := slices.Index(in.Nodes[at:], from); n >= 0 {
			in.Nodes = slices.Delete(in.Nodes, at+n, at+n+1)
		}
		p.Nodes = grid.Span{From: uint32(at), To: uint32(len(in.Nodes))}
	}
}
