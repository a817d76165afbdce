package authoritative

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// stagedBytesMax is the size at which a node's buffered player data is sent without waiting for
// Flush.
const stagedBytesMax = 256 << 10

// A Sender passes players' data to their matches. It belongs to one goroutine.
type Sender struct {
	host   *Host
	staged map[uint32][]byte // the next message for each node
}

// NewSender returns a Sender for an event loop.
func (h *Host) NewSender() *Sender { return &Sender{h, make(map[uint32][]byte)} }

// Send delivers a player's encoded DataEvent to its match, which belongs to the given slot. Events
// for other nodes are buffered until Flush. Send neither blocks nor retains the event.
func (s *Sender) Send(slot grid.Slot, event []byte) {
	cluster := s.host.Cluster
	node := cluster.Leader(slot)
	if node == 0 || node == cluster.Self().Node() {
		s.host.takeData(event)
		return
	}
	message := s.staged[node]
	if message == nil {
		message = append(make([]byte, 0, 1+len(event)), tellData)
	}
	message = append(message, event...)
	if len(message) < stagedBytesMax {
		s.staged[node] = message
		return
	}
	cluster.Tell(node, message)
	delete(s.staged, node)
}

// Flush sends the buffered events, in one message per node.
func (s *Sender) Flush() {
	for node, message := range s.staged {
		s.host.Cluster.Tell(node, message)
	}
	clear(s.staged)
}

// Send delivers one event at once; see Sender.Send.
func (h *Host) Send(slot grid.Slot, event []byte) {
	s := h.NewSender()
	s.Send(slot, event)
	s.Flush()
}

// takeData queues encoded DataEvents in the inboxes of their matches.
func (h *Host) takeData(events []byte) {
	now := h.Clock.Micros()
	for in := pack.NewCursor(events); len(in.Rest()) > 0; {
		from := in.Offset()
		e, err := match.DecodeDataEvent(&in)
		if err != nil {
			h.dropped.Add(1)
			return
		}
		if l := h.loop(e.ID); l == nil {
			h.dropped.Add(1)
		} else if !l.inbox.add(e.Session, events[from:in.Offset()], now) {
			// A flood can last, so log only the 1st, 2nd, 4th, 8th… message.
			n := h.overflows.Add(1)
			if n&(n-1) == 0 {
				h.Log.Warn("a match's input queue is full, so a player's message was dropped",
					"setting", "match_inputs_max", "match", match.Name(e.ID), "times", n)
			}
			h.dropped.Add(1)
		}
	}
}

// reportOverflows notifies each player whose messages did not fit into the queue for this tick.
func (l *loop) reportOverflows() {
	for session, count := range l.inbox.takeOverflows() {
		e := match.DroppedEvent{Key: string(l.key), Count: count}
		nodes := l.host.Cluster.Gateways(l.slot, l.key, nil)
		if len(nodes) == 0 {
			return
		}
		l.effects.PushNodes(&grid.Turn{Slot: l.slot}, nodes, l.key, match.KindDropped,
			e.Append(l.effects.Begin()))
		l.effects.Select(grid.Only(nil, session))
		l.host.Gateways.Forward(&l.effects)
		l.effects.Reset()
	}
}
