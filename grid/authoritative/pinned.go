package authoritative

import (
	"context"
	"io"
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
const vacateFor = 30 * time.Second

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
	p, now := &h.pins[s], h.Clock.Micros()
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
			h.pause(ctx, 4*retryDelay)
		}
	}
}

// pin counts the match as pinned if its handler is.
func (l *loop) pin() {
	if l.pinned, _ = l.handler.(Pinned); l.pinned != nil {
		l.host.pins[l.slot].matches.Add(1)
	}
}

// release frees what the handler holds, once the match has ended or moved.
func (l *loop) release() {
	if c, is := l.handler.(io.Closer); is {
		_ = c.Close() // the match is gone either way
	}
	if l.pinned != nil {
		l.host.pins[l.slot].matches.Add(-1)
	}
}

// checkGrace warns a pinned match that End was called for its slot, and ends it when its time is
// up.
func (l *loop) checkGrace(now int64) {
	switch p := &l.host.pins[l.slot]; {
	case l.pinned == nil:
	case l.endsAt == 0 && p.ending.Load() >= now:
		l.endsAt = p.deadline.Load()
		grace := time.Duration(max(0, l.endsAt-now)) * time.Microsecond
		if err := l.pinned.Warn(l.tick, grace); err != nil {
			l.endErr = terminated(err)
		}
	case l.endsAt != 0 && now >= l.endsAt:
		l.endErr = errTerminated
	}
}
