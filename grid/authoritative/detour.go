package authoritative

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// A match that is handed over takes its queue along (handover.go). A host returns all other inputs
// for a match that it does not run to the nodes of their players. When such a node gets an input
// back, or sees that the slot has another leader, it makes a detour:
//
//  1. It holds the slot's newer inputs.
//  2. It asks the previous host for the rest. Messages between two nodes keep their order, so it
//     has all of them when the answer arrives.
//  3. It delivers them and the held ones to the leader, which first takes over the slot's matches.
//  4. It sends directly again.
//
// Forwarding from one host to the next would be simpler, but newer inputs could overtake those.

const (
	// detourMax is how long inputs wait for a host. Older ones would only confuse the game.
	detourMax = 10 * time.Second
	// The limits of the inputs that wait, for one slot and on one node.
	detourBytesMax  = 8 << 20
	detoursBytesMax = 128 << 20
)

// detours knows where a node sends each slot's inputs. It is safe for concurrent use.
type detours struct {
	host *Host
	// targets has the node that gets them directly. It is 0 at first, and during a detour.
	targets [grid.Slots]atomic.Uint32
	fences  fences // for the inputs that this node has returned as a host

	mu     sync.Mutex
	bySlot map[grid.Slot]*detour
	bytes  int
}

// detour holds the encoded DataEvents of one slot.
type detour struct {
	previous uint32 // the node that may have earlier ones, or 0
	returned []byte // by that node
	newer    []byte
}

// hold keeps an event whose slot's leader is not its target. It returns false if the caller may
// send the event after all.
func (d *detours) hold(slot grid.Slot, leader uint32, event []byte) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	x := d.bySlot[slot]
	if x == nil {
		target := d.targets[slot].Load()
		// This node returns an input at once, so none can overtake it.
		isFirstLocal := target == 0 && leader == d.host.Cluster.Self().Node()
		isUnchanged := leader != 0 && leader == target
		if isFirstLocal || isUnchanged {
			d.targets[slot].Store(leader)
			return false
		}
		x = d.begin(slot)
	}
	if d.makeRoom(x, event) {
		x.newer = append(x.newer, event...)
	}
	return true
}

// takeBack keeps an event that a host has returned. If later ones have gone elsewhere since, it is
// too late for it.
func (d *detours) takeBack(slot grid.Slot, from uint32, event []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	x := d.bySlot[slot]
	if x == nil && d.targets[slot].Load() == from {
		x = d.begin(slot)
	}
	if x != nil && x.previous != from {
		x = nil
	}
	if d.makeRoom(x, event) {
		x.returned = append(x.returned, event...)
	}
}

// begin starts a detour, or returns nil if the host has closed. The caller holds mu.
func (d *detours) begin(slot grid.Slot) *detour {
	if !d.host.inBackground(func() { d.follow(slot) }) {
		return nil
	}
	if d.bySlot == nil {
		d.bySlot = make(map[grid.Slot]*detour)
	}
	d.bySlot[slot] = &detour{previous: d.targets[slot].Swap(0)}
	return d.bySlot[slot]
}

func (d *detours) exist() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.bySlot) > 0
}

// makeRoom counts an event against the limits, or else as dropped. The caller holds mu.
func (d *detours) makeRoom(x *detour, event []byte) bool {
	if x == nil || len(x.returned)+len(x.newer) >= detourBytesMax || d.bytes >= detoursBytesMax {
		d.host.dropped.Add(1)
		return false
	}
	d.bytes += len(event)
	return true
}

// follow runs a detour to its end.
func (d *detours) follow(slot grid.Slot) {
	h := d.host
	ctx, cancel := context.WithTimeout(h.ctx, detourMax)
	defer cancel()
	// The previous host must have the earlier events before it is asked for them.
	h.awaitSenders(ctx)
	for {
		leader := h.Cluster.Leader(slot)
		if leader != 0 && d.deliver(ctx, slot, leader) && d.end(slot, leader) {
			return
		}
		// A stopping node can be elected again for a moment, but serves only if no other node can.
		leads, _ := h.Cluster.Leads(slot)
		hasNoSuccessor := leads && h.isClosed()
		if hasNoSuccessor || !h.pause(ctx, retryDelay) {
			break
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	x := d.bySlot[slot]
	delete(d.bySlot, slot)
	h.eachEvent(d.takeAll(x), func(match.DataEvent, []byte) { h.dropped.Add(1) })
}

// takeAll removes a detour's events. The caller holds mu.
func (d *detours) takeAll(x *detour) []byte {
	all := append(x.returned, x.newer...)
	d.bytes -= len(all)
	x.returned = nil
	x.newer = nil
	return all
}

// deliver runs steps 2 and 3, and reports whether the leader is ready.
func (d *detours) deliver(ctx context.Context, slot grid.Slot, leader uint32) bool {
	h := d.host
	d.mu.Lock()
	x := d.bySlot[slot]
	previous := x.previous
	d.mu.Unlock()
	if previous != 0 {
		recalling, cancel := context.WithTimeout(ctx, unreachableMax)
		// A node that does not answer has lost its inputs.
		_, _ = h.ask(recalling, previous,
			pack.AppendBool(slotMessage(askRecall, slot), previous != leader))
		cancel()
	}
	if previous == leader && !d.isReady(ctx, slot, leader) {
		return false
	}
	d.mu.Lock()
	x.previous = leader
	events := d.takeAll(x)
	d.mu.Unlock()

	_, err := h.ask(ctx, leader, pack.AppendBytes(slotMessage(askDeliver, slot), events))
	if err == nil {
		return true
	}
	e := fault.Of(err)
	isUnanswered := e.Code == fault.Unavailable && e.Unknown
	if isUnanswered || ctx.Err() != nil {
		return false // they may have arrived
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	x.newer = append(events, x.newer...)
	d.bytes += len(events)
	return e.Code == fault.Unimplemented // a host at level 7 gets them from end
}

// isReady tries an empty delivery. A leader that has returned or refused inputs may be stopping,
// and inputs that are on their way when it exits cannot be sent again.
func (d *detours) isReady(ctx context.Context, slot grid.Slot, leader uint32) bool {
	_, err := d.host.ask(ctx, leader, pack.AppendBytes(slotMessage(askDeliver, slot), nil))
	return err == nil || fault.CodeOf(err) == fault.Unimplemented
}

// end sends the events that have come meanwhile, and runs step 4. It returns false if the leader
// has returned some.
func (d *detours) end(slot grid.Slot, leader uint32) bool {
	for {
		events, isReturned := d.takeNewerOrEnd(slot, leader)
		if len(events) == 0 {
			return !isReturned
		}
		b := batch{host: d.host, what: tellData}
		b.add(leader, events)
		b.flush()
	}
}

func (d *detours) takeNewerOrEnd(slot grid.Slot, leader uint32) (events []byte, isReturned bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	x := d.bySlot[slot]
	if len(x.returned) > 0 {
		return nil, true
	}
	if len(x.newer) == 0 {
		delete(d.bySlot, slot)
		d.targets[slot].Store(leader)
	}
	return d.takeAll(x), false
}

// slotMessage returns the start of a request that concerns a slot, and has one more field.
func slotMessage(what byte, slot grid.Slot) []byte {
	return pack.AppendUint(newMessage(what, grid.ID{}, 2), uint64(slot))
}

// recall answers step 2. If the slot has moved, its paused matches return a node's inputs.
func (h *Host) recall(slot grid.Slot, node uint32, hasMoved bool) {
	h.detours.fences.lift(slotOfNode{slot, node})
	if !hasMoved {
		return
	}
	for _, l := range h.loopsOf(grid.SlotSetOf(slot)) {
		l.inbox.giveBack(node, h.newReturner())
	}
}

// takeDelivery answers step 3. It drops only the inputs of matches that do not exist.
func (h *Host) takeDelivery(slot grid.Slot, from uint32, events []byte) error {
	ctx, cancel := context.WithTimeout(h.ctx, readTimeout)
	defer cancel()
	if _, leased := h.Cluster.Leads(slot); !leased || h.isClosed() {
		return errElsewhere
	}
	records, err := h.adopt(ctx, slot)
	if err != nil {
		return errElsewhere
	}
	strays := h.newReturner()
	came := arrival{at: h.Clock.Micros(), from: from}
	h.eachEvent(events, func(e match.DataEvent, event []byte) {
		if l := h.loop(e.ID); l != nil {
			l.inbox.noteDelay()
		}
		if h.queue(&e, event, came) {
			return
		}
		if !slices.ContainsFunc(records, func(r record) bool { return r.ID == e.ID }) {
			h.dropped.Add(1)
			return
		}
		h.noteReturned(e.ID, from) // the match has left again
		strays.add(from, event)
	})
	strays.flush()
	return nil
}
