package authoritative

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Follow starts a goroutine that takes over the matches of every slot that this node leads, now or
// later. Call Follow after Connect, once Options.Open is ready to create handlers.
func (h *Host) Follow() {
	h.Look()
	h.done.Go(func() {
		for range h.rescan {
			h.mu.RLock()
			closed := h.closed
			h.mu.RUnlock()
			if closed {
				return
			}
			if !h.adoptMatches() && h.pause(h.ctx, retryDelay) {
				h.Look()
			}
		}
	})
}

// Look notifies the host that slot leadership may have changed. It does not block.
func (h *Host) Look() {
	select {
	case h.rescan <- struct{}{}:
	default:
	}
}

// adoptMatches starts a loop for each match in the slots that this node leads, and reports whether
// it could read all of these slots. A full scan takes a few milliseconds, and leader changes are
// rare.
func (h *Host) adoptMatches() (whole bool) {
	ctx, cancel := context.WithTimeout(h.ctx, readTimeout)
	defer cancel()
	h.notifyAll(leadChanged)
	whole = true
	for slot := range grid.Slot(grid.Slots) {
		leads, leased := h.Cluster.Leads(slot)
		if !leads || !leased {
			whole = whole && !leads
			continue
		}
		all, err := h.records(ctx, slot)
		for _, r := range all {
			h.start(r, (*loop).resume)
		}
		whole = whole && err == nil
	}
	return whole
}

func (h *Host) notifyAll(n notices) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	for _, l := range h.loops.Range {
		l.(*loop).inbox.notify(n)
	}
}

// records returns a slot's match records, without their checkpoints.
func (h *Host) records(ctx context.Context, slot grid.Slot) (all []record, _ error) {
	reply, err := call.Reply[listReply](
		h.slots().Query(ctx, slot, kindList, pack.AppendArray(nil, 0)))
	// Authoritative matches are disabled until an upgrade is finalised, so there are no records.
	if fault.CodeOf(err) == fault.Unimplemented {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for _, c := range reply.matches {
		all = append(all, c.record)
	}
	return all, nil
}

// confirm rereads the match's record and reports whether this loop still owns the match. Another
// leader may have claimed or ended it, and players may have joined or left.
func (l *loop) confirm() bool {
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	all, err := l.host.records(ctx, l.slot)
	if err != nil {
		return false
	}
	l.unconfirmed, l.changed = false, true
	switch i := slices.IndexFunc(all, func(r record) bool { return r.ID == l.ID }); {
	case i < 0:
		l.endErr = errNotOwner
	case all[i].epoch != l.epoch:
		l.claimed = l.host.Clock.Micros() // the new host may soon request a handover
	}
	return l.endErr == nil && l.claimed == 0
}
