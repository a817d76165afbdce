package forward

import (
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/shard/peer"
)

// Limits of this package.
const (
	MessageBytesMax = 256 << 10 // maximum size of a message with several pushes
	InboundBytesMax = 16 << 20  // maximum size of a received message
	SetsMax         = 1 << 18   // maximum number of cached node sets
)

// Options configures a Forwarder. All fields except Logger and Cores are required.
type Options struct {
	Self   grid.Origin // this incarnation of the node
	Peers  peer.Peers
	State  State
	Leader func(grid.Slot) uint32 // returns a slot's last known leader, or 0
	Clock  clock.Clock
	Logger *slog.Logger // nil discards logs
	Cores  int          // the node's CPU cores
}

// State gives the forwarder read access to the local shards. Its methods are safe for concurrent
// use and block only briefly, on the applier's lock.
type State interface {
	// Nodes appends the nodes that may have members on a stream, in ascending order.
	Nodes(slot grid.Slot, key []byte, out []uint32) []uint32
	// Announce builds pushes that describe the current state of a slot's non-empty streams, and
	// appends the pushes to effects. It does nothing unless this node leads the slot. The
	// recipients callback selects which of a stream's nodes to notify.
	//
	// The after and limit arguments paginate by stream key. The results are the last key visited
	// and whether more streams may follow.
	Announce(slot grid.Slot, after string, limit int, effects *grid.Effects,
		recipients func(nodes []uint32) []uint32) (next string, more bool)
	// Query answers a query from the local replica.
	Query(slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error)
	// ShardOf returns the number of the shard that serves a slot.
	ShardOf(slot grid.Slot) int
}

// Forwarder sends pushes and signals to other nodes. It is safe for concurrent use.
type Forwarder struct {
	options   Options
	self      uint32
	listener  atomic.Pointer[func(*grid.Effects)]
	gateway   atomic.Pointer[gatewayHandler]
	sets      sets
	taps      taps
	announcer announcer
	statuses  *striped.Set[statuses]
	spares    sync.Pool // holds *batches values
	inbound   sync.Pool // holds *inbox values

	sent, lost, refused atomic.Uint64
}

// inbox is where a message from another node is decoded.
type inbox struct {
	grid.Effects
	set grid.NodeSet
}

// Stats holds a Forwarder's counters.
type Stats struct {
	Sent    uint64 // messages handed to peers
	Lost    uint64 // messages that could not be sent
	Refused uint64 // received messages that were invalid
	Sets    int    // node sets currently cached
}

// New returns a forwarder, which serves the channels Pushes and Relays of its peers.
func New(o Options) *Forwarder {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	f := &Forwarder{options: o, self: o.Self.Node()}
	stripes := striped.Count(o.Cores)
	f.sets.init(f.self, stripes)
	f.taps.init(f.self, o.Clock.Micros())
	f.statuses = striped.New(stripes, func(int) *statuses { return &statuses{f: f} })
	f.spares.New = func() any { return new(batches) }
	f.inbound.New = func() any { return new(inbox) }
	o.Peers.Serve(peer.Pushes, f.takePushes)
	o.Peers.Serve(peer.Relays, f.takeRelay)
	o.Peers.Watch(f.nodeChanged)
	return f
}

// Listen sets the listener for this node's pushes and signals. Unlike with grid.Shards.Listen, the
// listener is also called on peer goroutines.
func (f *Forwarder) Listen(pushes func(*grid.Effects)) { f.listener.Store(&pushes) }

// Stats returns the forwarder's counters.
func (f *Forwarder) Stats() Stats {
	return Stats{Sent: f.sent.Load(), Lost: f.lost.Load(), Refused: f.refused.Load(),
		Sets: f.sets.len()}
}

// Forward delivers an entry's pushes locally and to other nodes. Pass it to grid.Shards.Listen.
// It modifies the pushes of tapped streams, so that they list all nodes that they were sent to.
func (f *Forwarder) Forward(e *grid.Effects) {
	// Number the pushes first, so that a moving player sees the same numbers from both gateways.
	f.taps.apply(e)
	f.deliver(e)
	f.shareStatuses(e)
	f.sendRemote(e, peer.Pushes)
}

// AfterPushes calls done once another node has delivered the pushes that were sent to it, or has
// lost them.
func (f *Forwarder) AfterPushes(node uint32, done func()) {
	f.options.Peers.Call(node, peer.Pushes, []byte{push}, func([]byte, error) { done() })
}

// deliver hands effects to this node's listener.
func (f *Forwarder) deliver(e *grid.Effects) {
	if pushes := f.listener.Load(); pushes != nil {
		(*pushes)(e)
	}
}

// sendRemote sends the pushes that are for other nodes.
func (f *Forwarder) sendRemote(e *grid.Effects, channel peer.Channel) {
	for i := range e.Pushes {
		if f.isRemote(e, &e.Pushes[i]) {
			b := f.spares.Get().(*batches)
			f.sendBatches(e, e.Pushes[i:], channel, b)
			f.spares.Put(b)
			return
		}
	}
}

// isRemote reports whether a push has a recipient on another node.
func (f *Forwarder) isRemote(e *grid.Effects, p *grid.Push) bool {
	if p.Stream == (grid.Span{}) {
		node := p.To.Origin.Node()
		return node != f.self && node != 0
	}
	nodes := e.NodesOf(p)
	if len(nodes) == 1 {
		return nodes[0] != f.self
	}
	return len(nodes) > 1
}

// send queues a message for another node, and reports whether it was queued.
func (f *Forwarder) send(node uint32, channel peer.Channel, body []byte) bool {
	if err := f.options.Peers.Tell(node, channel, body); err != nil {
		f.lost.Add(1)
		return false
	}
	f.sent.Add(1)
	return true
}

// takePushes handles a message on the Pushes channel.
func (f *Forwarder) takePushes(from grid.Origin, body []byte, answer func([]byte)) {
	in := f.open(from, body, answer)
	if in == nil {
		return
	}
	defer f.close(in)
	if body[0] == toUser {
		f.pushToUsers(in)
		return
	}
	for i := range in.Pushes {
		switch p := &in.Pushes[i]; p.Kind {
		case grid.KindNodes:
			f.keep(in, p)
		case presence.KindStatusesLost:
			f.sets.dropStamps(in.Of(p.Body))
		}
	}
	f.deliver(&in.Effects)
}

// keep caches the list of nodes that have members on a stream. The list is the body of push p,
// which the leader of the stream's shard sent.
func (f *Forwarder) keep(in *inbox, p *grid.Push) {
	if err := in.set.Decode(in.Of(p.Body)); err != nil {
		f.refused.Add(1)
		return
	}
	f.keepSet(in.Of(p.Stream), &in.set)
}

func (f *Forwarder) keepSet(key []byte, set *grid.NodeSet) {
	f.sets.keep(key, set)
	f.taps.noteMembers(key, set.Nodes)
}

// open decodes a message of pushes or signals from another node. It returns nil if the message is
// invalid.
func (f *Forwarder) open(from grid.Origin, body []byte, answer func([]byte)) *inbox {
	if answer != nil {
		answer(nil) // these channels have no replies, so complete the call immediately
	}
	in := f.inbound.Get().(*inbox)
	err := decode(body, &in.Effects)
	if from == 0 && err == nil {
		err = errors.New("the sender is not a cluster member")
	}
	if err != nil {
		f.refused.Add(1)
		f.options.Logger.Error("received an invalid push or relay message",
			"node", from.Node(), "error", err)
		f.close(in)
		return nil
	}
	return in
}

// close returns an inbox to the pool. It drops the message buffer, which the peer transport owns.
func (f *Forwarder) close(in *inbox) {
	in.Bytes = nil
	in.Reset()
	f.inbound.Put(in)
}
