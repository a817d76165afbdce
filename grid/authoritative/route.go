package authoritative

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// stagedBytesMax is the size at which a node's buffered player data is sent without waiting for
// Flush.
const stagedBytesMax = 256 << 10

// batch collects encoded DataEvents, and sends them in one message per node.
type batch struct {
	host   *Host
	what   byte              // tellData or tellReturned
	staged map[uint32][]byte // the next message for each node
}

// add does not retain the events. Those for this node arrive at once.
func (b *batch) add(node uint32, events []byte) {
	cluster := b.host.Cluster
	if node == cluster.Self().Node() {
		b.host.takeEvents(node, b.what, events)
		return
	}
	message := b.staged[node]
	if message == nil {
		message = append(make([]byte, 0, 1+len(events)), b.what)
	}
	message = append(message, events...)
	if len(message) >= stagedBytesMax {
		cluster.Tell(node, message)
		delete(b.staged, node)
		return
	}
	if b.staged == nil {
		b.staged = make(map[uint32][]byte)
	}
	b.staged[node] = message
}

func (b *batch) flush() {
	for node, message := range b.staged {
		b.host.Cluster.Tell(node, message)
	}
	clear(b.staged)
}

// newReturner returns a batch for the inputs that go back to the nodes of their players.
func (h *Host) newReturner() *batch { return &batch{host: h, what: tellReturned} }

// takeEvents handles the encoded DataEvents of tellData or tellReturned.
func (h *Host) takeEvents(from uint32, what byte, events []byte) {
	if what == tellReturned {
		h.eachEvent(events, func(e match.DataEvent, event []byte) {
			h.detours.takeBack(grid.SlotOf(match.Key(e.ID)), from, event)
		})
		return
	}
	strays := batch{host: h, what: tellReturned}
	came := arrival{at: h.Clock.Micros(), from: from}
	h.eachEvent(events, func(e match.DataEvent, event []byte) {
		if !h.queue(&e, event, came) {
			h.noteReturned(e.ID, from)
			strays.add(from, event)
		}
	})
	strays.flush()
}

func (h *Host) eachEvent(events []byte, take func(match.DataEvent, []byte)) {
	for in := pack.NewCursor(events); len(in.Rest()) > 0; {
		from := in.Offset()
		e, err := match.DecodeDataEvent(&in)
		if err != nil {
			h.dropped.Add(1)
			return
		}
		take(e, events[from:in.Offset()])
	}
}

// queue adds an event to its match's inbox, or reports that it must go back to its node.
func (h *Host) queue(e *match.DataEvent, event []byte, came arrival) (isTaken bool) {
	l := h.loop(e.ID)
	if l == nil || h.detours.fences.isRaised(slotOfNode{l.slot, came.from}, e.ID) {
		return false
	}
	result := l.inbox.add(e.Session, event, came)
	if result == queueIsFull {
		// A flood can last, so log only the 1st, 2nd, 4th, 8th… message.
		if n := h.overflows.Add(1); isLogged(int(n)) {
			h.Log.Warn("a match's input queue is full, so a player's message was dropped",
				"setting", "match_inputs_max", "match", match.Name(e.ID), "times", n)
		}
		h.dropped.Add(1)
	}
	return result != matchHasMoved
}
