package authoritative

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

// A Sender passes players' data to their matches. It belongs to one goroutine.
type Sender struct {
	batch batch
	// phase is odd from a Send until the next Flush, while events may be bound for a previous host.
	phase atomic.Uint64
}

// senders lists a host's Senders. It is safe for concurrent use.
type senders struct {
	mu  sync.Mutex
	all []*Sender
}

// NewSender returns a Sender for an event loop. The host keeps it for ever.
func (h *Host) NewSender() *Sender {
	s := &Sender{batch: batch{host: h, what: tellData}}
	h.senders.mu.Lock()
	defer h.senders.mu.Unlock()
	h.senders.all = append(h.senders.all, s)
	return s
}

// Send delivers a player's encoded DataEvent to its match, which belongs to the given slot. Events
// for other nodes are buffered until Flush. Send neither blocks nor retains the event.
func (s *Sender) Send(slot grid.Slot, event []byte) {
	// Before the target is read, so that a detour which clears it meanwhile waits for this event.
	if !isSending(s.phase.Load()) {
		s.phase.Add(1)
	}
	h := s.batch.host
	node := h.Cluster.Leader(slot)
	isDirect := node != 0 && node == h.detours.targets[slot].Load()
	if isDirect || !h.detours.hold(slot, node, event) {
		s.batch.add(node, event)
	}
}

// Flush sends the buffered events, in one message per node.
func (s *Sender) Flush() {
	s.batch.flush()
	if isSending(s.phase.Load()) {
		s.phase.Add(1)
	}
}

func isSending(phase uint64) bool { return phase%2 == 1 }

// Send delivers one event at once; see Sender.Send. It is safe for concurrent use.
func (h *Host) Send(slot grid.Slot, event []byte) {
	h.shared.Lock()
	defer h.shared.Unlock()
	h.shared.Send(slot, event)
	h.shared.Flush()
}

// awaitSenders waits until every Sender has flushed the events that it has now.
func (h *Host) awaitSenders(ctx context.Context) {
	h.senders.mu.Lock()
	all := h.senders.all
	h.senders.mu.Unlock()
	for _, s := range all {
		phase := s.phase.Load()
		for isSending(phase) && s.phase.Load() == phase {
			if !h.pause(ctx, time.Millisecond) {
				return
			}
		}
	}
}
