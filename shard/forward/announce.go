package forward

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// The announcer resends stream state in small steps. Each step visits up to streamsPerStep streams
// and slots, and is followed by a sleep of stepPause.
const (
	streamsPerStep = 512
	stepPause      = time.Millisecond
)

// announcer resends the state of streams to gateways that may have lost pushes. It makes a pass
// over all slots whenever this node becomes a leader or a peer reconnects, and over those that
// have moved after a migration.
type announcer struct {
	stepping sync.Mutex // held while Forwarder.step runs
	mu       struct {
		sync.Mutex
		next   reasons     // leader changes and reconnects for the next pass over the slots
		timer  clock.Timer // nil if no step is scheduled
		closed bool
	}

	// The stepping mutex guards the remaining fields.
	now     reasons // leader changes and reconnects that the current pass handles
	slot    grid.Slot
	after   string // the key of the stream that was scanned last
	effects grid.Effects
	toAll   bool     // send effects to all nodes, not only reconnected ones
	to      []uint32 // reusable buffer for recipient nodes
}

// reasons lists the events that require stream state to be resent.
type reasons struct {
	led   []int    // shards that this node has begun to lead
	back  []uint32 // nodes whose connection has come up
	moved grid.SlotSet
}

func (r *reasons) none() bool { return !r.concernAll() && r.moved.Empty() }

func (r *reasons) concernAll() bool { return len(r.led)+len(r.back) > 0 }

// first returns the first slot from the given one that the pass must visit, or grid.Slots.
func (r *reasons) first(from grid.Slot) grid.Slot {
	if r.concernAll() {
		return from
	}
	next, found := r.moved.After(from)
	if !found || next < from {
		return grid.Slots
	}
	return next
}

// Moved resends the state of the streams in slots that have migrated, if this node leads them. It
// does not block.
func (f *Forwarder) Moved(moved *grid.SlotSet) {
	if moved.Empty() {
		return
	}
	f.announcer.mu.Lock()
	defer f.announcer.mu.Unlock()
	f.announcer.mu.next.moved.Merge(moved)
	f.wake()
}

// Leads notifies the forwarder that this node gained or lost leadership of a shard. Call it from
// host.Options.Leads. It does not block.
func (f *Forwarder) Leads(shard int, _ uint64, leads bool) {
	f.announcer.mu.Lock()
	defer f.announcer.mu.Unlock()
	if leads && !slices.Contains(f.announcer.mu.next.led, shard) {
		f.announcer.mu.next.led = append(f.announcer.mu.next.led, shard)
		f.wake()
	}
}

// nodeChanged handles a change in the connection to a node.
func (f *Forwarder) nodeChanged(e peer.Event) {
	for _, s := range f.statuses.All() {
		s.trackPeer(e)
	}
	f.announcer.mu.Lock()
	defer f.announcer.mu.Unlock()
	if n := e.Node.Node(); e.State == peer.Up && !slices.Contains(f.announcer.mu.next.back, n) {
		f.announcer.mu.next.back = append(f.announcer.mu.next.back, n)
		f.wake()
	}
}

// wake schedules the announcer's next scan unless one is pending. The caller holds the announcer's
// mu.
func (f *Forwarder) wake() {
	if f.announcer.mu.timer == nil && !f.announcer.mu.closed {
		f.announcer.mu.timer = f.options.Clock.AfterFunc(stepPause, f.step)
	}
}

// Close stops the background resending of stream state.
func (f *Forwarder) Close() {
	for _, s := range f.statuses.All() {
		s.close()
	}
	f.announcer.mu.Lock()
	f.announcer.mu.closed = true
	if t := f.announcer.mu.timer; t != nil {
		t.Stop()
	}
	f.announcer.mu.Unlock()
	f.announcer.stepping.Lock() // wait for a running step
	defer f.announcer.stepping.Unlock()
}

// step scans the next batch of streams, and schedules another step if work remains.
func (f *Forwarder) step() {
	f.announcer.stepping.Lock()
	defer f.announcer.stepping.Unlock()
	n := &f.announcer
	n.mu.Lock()
	if n.mu.closed {
		n.mu.Unlock()
		return
	}
	if n.now.none() {
		n.now = n.mu.next
		n.mu.next = reasons{}
		n.begin(0)
	}
	n.mu.Unlock()
	f.scan()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.timer = nil
	if !n.now.none() || !n.mu.next.none() {
		f.wake()
	}
}

// scan reads the next batch of streams and sends their state to nodes that may have lost pushes.
func (f *Forwarder) scan() {
	n := &f.announcer
	for left := streamsPerStep; left > 0 && n.slot < grid.Slots; left-- {
		toAll := n.now.moved.Has(n.slot) ||
			slices.Contains(n.now.led, f.options.State.ShardOf(n.slot))
		if toAll != n.toAll {
			f.flush()
			n.toAll = toAll
		}
		more := false
		if toAll || len(n.now.back) > 0 {
			n.after, more = f.options.State.Announce(n.slot, n.after, left, &n.effects,
				func(nodes []uint32) []uint32 {
					left--
					return n.recipients(nodes)
				})
		}
		if !more {
			n.begin(n.slot + 1)
		}
	}
	f.flush()
	if n.slot == grid.Slots {
		n.now = reasons{}
	}
}

// begin continues the pass with the first stream of the next slot that it concerns.
func (n *announcer) begin(from grid.Slot) {
	n.slot = n.now.first(from)
	n.after = ""
}

// recipients filters a stream's nodes down to the ones that may have lost pushes.
func (n *announcer) recipients(nodes []uint32) []uint32 {
	n.to = append(n.to[:0], nodes...)
	if !n.toAll {
		n.to = slices.DeleteFunc(n.to, func(node uint32) bool {
			return !slices.Contains(n.now.back, node)
		})
	}
	return n.to
}

// flush sends the pushes that Forwarder.scan has collected.
func (f *Forwarder) flush() {
	n := &f.announcer
	if n.toAll {
		f.deliver(&n.effects)
	}
	f.sendRemote(&n.effects, peer.Pushes)
	n.effects.Reset()
}
