package authoritative

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Pinned is a Handler whose state cannot be saved, so that its match cannot move to another node.
type Pinned interface {
	Handler
	// Warn announces that the match will end after the grace time, unless it ends by itself.
	Warn(tick int64, grace time.Duration) error
}

// vacateFor is how long a call of Vacate or End has an effect, unless it is repeated.
// It expires so that an abandoned move does not keep matches away from its slot for ever.
const vacateFor = 30 * time.Second

// pinnedPollEvery is longer than retryDelay, because each round of EndPinned visits every slot.
const pinnedPollEvery = 4 * retryDelay

// pins holds one slot's pinned matches and the requests to clear the slot. Times are in µs.
type pins struct {
	matches atomic.Int32
	avoided atomic.Int64 // until then, new matches are placed elsewhere
	ending  atomic.Int64 // until then, deadline is valid
	// deadline is when the slot's pinned matches must have ended.
	deadline atomic.Int64
}

// Vacate prepares moving a slot away from this node. It sends new matches elsewhere, and reports
// whether the slot has no pinned match. The caller repeats it until then. It does not block.
func (h *Host) Vacate(s grid.Slot) (free bool) {
	p := &h.pins[s]
	p.avoided.Store(h.Clock.Micros() + vacateFor.Microseconds())
	return p.matches.Load() == 0
}

// End is like Vacate, but also gives the slot's pinned matches Options.Grace to end.
func (h *Host) End(s grid.Slot) (free bool) {
	p := &h.pins[s]
	now := h.Clock.Micros()
	if p.ending.Load() < now {
		p.deadline.Store(now + h.Grace.Microseconds())
	}
	p.ending.Store(now + vacateFor.Microseconds())
	// A handler that hangs must not hold the slot for ever.
	return h.Vacate(s) || now > p.deadline.Load()+stopMax.Microseconds()
}

// EndPinned calls End for all slots, and waits until the pinned matches have ended or ctx is done.
func (h *Host) EndPinned(ctx context.Context) {
	for free := false; !free && ctx.Err() == nil; {
		free = true
		for s := range grid.Slot(grid.Slots) {
			free = h.End(s) && free
		}
		if !free {
			h.pause(ctx, pinnedPollEvery)
		}
	}
}
