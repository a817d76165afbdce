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

// pin counts the match as pinned if its handler is.
func (l *loop) pin() {
	l.pinned, _ = l.handler.(Pinned)
	if l.pinned != nil {
		l.host.pins[l.slot].matches.Add(1)
	}
}

// close frees what the handler holds, once the match has ended or moved.
func (l *loop) close() {
	l.dropHandler()
	if l.pinned != nil {
		l.host.pins[l.slot].matches.Add(-1)
	}
}

// Graceful is a Handler that can be told that the game is about to close.
type Graceful interface {
	// EndWithin is like Pinned.Warn.
	EndWithin(tick int64, grace time.Duration) error
}

// endingTime is how long before a closure the matches end, so that their players hear of it.
const endingTime = 500_000 // µs

// checkGrace warns a match that the game closes, or a pinned one that End was called for its slot.
// It ends the match when its time is up. A closure spares the matches that testers start during it,
// and the ones that the modules created at startup.
func (l *loop) checkGrace(now int64) {
	var warn, closes int64
	if l.host.Closure != nil {
		warn, closes = l.host.Closure()
	}
	lastMoment := closes - endingTime
	isAffected := l.created < closes && !isFromStartup(l.ID)
	closing := isAffected && now >= min(warn, lastMoment)
	closesNow := closing && now >= lastMoment
	wasWarned := l.endsAt != 0
	isTimeUp := now >= l.endsAt || closesNow
	var tell func(int64, time.Duration) error
	switch p := &l.host.pins[l.slot]; {
	case wasWarned && isTimeUp:
		l.endErr = errTerminated
	case wasWarned:
	case l.pinned != nil && p.ending.Load() >= now:
		l.endsAt = p.deadline.Load()
		tell = l.pinned.Warn
	case closing:
		l.endsAt = lastMoment
		if h, is := l.handler.(Graceful); is {
			tell = h.EndWithin
		}
	}
	if tell != nil {
		if err := tell(l.tick, time.Duration(max(0, l.endsAt-now))*time.Microsecond); err != nil {
			l.endErr = terminated(err)
		}
	}
}
