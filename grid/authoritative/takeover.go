package authoritative

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// Follow starts a goroutine that takes over the matches of every slot that this node leads, now or
// later. Call Follow after Connect, once Options.Open is ready to create handlers.
func (h *Host) Follow() {
	h.Look(grid.EverySlot())
	h.done.Go(func() {
		for range h.rescan {
			slots, closed := h.takeUnseen()
			if closed {
				return
			}
			unread := h.adoptMatches(&slots)
			if !unread.Empty() && h.pause(h.ctx, retryDelay) {
				h.Look(&unread)
			}
		}
	})
}

// Look notifies the host that the leaders of some slots may have changed. It does not block or
// retain the set.
func (h *Host) Look(slots *grid.SlotSet) {
	h.mu.Lock()
	h.unseen.Merge(slots)
	h.mu.Unlock()
	select {
	case h.rescan <- struct{}{}:
	default:
	}
}

func (h *Host) takeUnseen() (slots grid.SlotSet, closed bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	slots = h.unseen
	h.unseen = grid.SlotSet{}
	return slots, h.closed
}

// adoptMatches makes the running matches of some slots check their owner, and starts a loop for the
// other matches of those that this node leads. It returns the slots that it could not read.
func (h *Host) adoptMatches(slots *grid.SlotSet) (unread grid.SlotSet) {
	ctx, cancel := context.WithTimeout(h.ctx, readTimeout)
	defer cancel()
	h.notify(slots, leadChanged)
	for slot := range slots.All() {
		leads, leased := h.Cluster.Leads(slot)
		if !leads {
			continue
		}
		if !leased {
			unread.Add(slot)
			continue
		}
		if _, err := h.adopt(ctx, slot); err != nil {
			unread.Add(slot)
		}
	}
	return unread
}

// adopt starts a loop for each match of a slot that has none on this node. It returns the records
// of all of the slot's matches.
func (h *Host) adopt(ctx context.Context, slot grid.Slot) ([]record, error) {
	all, err := h.records(ctx, slot)
	for _, r := range all {
		h.start(r, (*loop).resume)
	}
	return all, err
}

func (h *Host) notify(slots *grid.SlotSet, n notices) {
	for _, l := range h.loopsOf(slots) {
		l.inbox.notify(n)
	}
}

func (h *Host) loopsOf(slots *grid.SlotSet) (all []*loop) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	for slot := range slots.All() {
		all = append(all, h.bySlot[slot]...)
	}
	return all
}

// records returns a slot's match records, without their checkpoints.
func (h *Host) records(ctx context.Context, slot grid.Slot) (all []record, _ error) {
	reply, err := call.Reply[listReply](
		h.slots().Query(ctx, slot, kindList, pack.AppendArray(nil, 0)))
	if err != nil {
		return nil, err
	}
	for _, c := range reply.matches {
		all = append(all, c.record)
	}
	return all, nil
}
