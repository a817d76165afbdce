package authoritative

import (
	"math"
	"time"
)

// Graceful is a Handler that can be told that the game is about to close.
type Graceful interface {
	// EndWithin is like Pinned.Warn.
	EndWithin(tick int64, grace time.Duration) error
}

// endingTime is how long before a closure the matches end, so that their players hear of it.
const endingTime = 500_000 // µs

// deadline ends a match because the game closes, or because it is pinned and its slot must move.
type deadline struct {
	l       *loop
	pinned  Pinned // the handler, if its match cannot move
	created int64  // when this host created the match, or 0
	endsAt  int64  // when a match that has been warned must end
}

// pin counts the match as pinned if its handler is.
func (d *deadline) pin() {
	d.pinned, _ = d.l.handler.(Pinned)
	if d.pinned != nil {
		d.l.host.pins[d.l.slot].matches.Add(1)
	}
}

func (d *deadline) unpin() {
	if d.pinned != nil {
		d.l.host.pins[d.l.slot].matches.Add(-1)
	}
}

func (d *deadline) nextDue() int64 {
	if d.endsAt == 0 {
		return math.MaxInt64
	}
	return d.endsAt
}

// check warns a match that the game closes, or a pinned one that End was called for its slot. It
// ends the match when its time is up. A closure spares the matches that testers start during it,
// and the ones that the modules created at startup.
func (d *deadline) check(now int64) {
	l := d.l
	var warn, closes int64
	if l.host.Closure != nil {
		warn, closes = l.host.Closure()
	}
	lastMoment := closes - endingTime
	isAffected := d.created < closes && !IsFromStartup(l.record.ID)
	closing := isAffected && now >= min(warn, lastMoment)
	closesNow := closing && now >= lastMoment
	wasWarned := d.endsAt != 0
	isTimeUp := now >= d.endsAt || closesNow
	var tell func(int64, time.Duration) error
	switch p := &l.host.pins[l.slot]; {
	case wasWarned && isTimeUp:
		l.endErr = errTerminated
	case wasWarned:
	case d.pinned != nil && p.ending.Load() >= now:
		d.endsAt = p.deadline.Load()
		tell = d.pinned.Warn
	case closing:
		d.endsAt = lastMoment
		if h, is := l.handler.(Graceful); is {
			tell = h.EndWithin
		}
	}
	if tell != nil {
		if err := tell(l.tick, time.Duration(max(0, d.endsAt-now))*time.Microsecond); err != nil {
			l.endErr = terminated(err)
		}
	}
}
