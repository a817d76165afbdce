package authoritative

import (
	"math"
	"time"
)

// A match with Rules.Sleeps ticks only when there is work: an input, a timer of the handler, or a
// frame of shared state. It also ticks once a second without calling the handler, because clients
// expect that many frames. That also serves the loop's own deadlines, none of which is urgent.

const (
	beatEvery = int64(time.Second / time.Microsecond)
	// burstTicks is how many ticks a sleeping match may run ahead of its rate. A player's message
	// therefore does not wait for a tick, unless messages keep coming faster than the rate.
	burstTicks = 3
	// gapMax is the most that a match's time advances at once, so that it skips a longer pause. A
	// sleeping match gets beatEvery more.
	gapMax = time.Second
	// resumeGrace is the least time that a crash leaves before a timer, so that players can return.
	resumeGrace = 10 * time.Second
)

// sleeping holds the times from which the next tick of a sleeping match follows, in µs.
type sleeping struct {
	idle     func() time.Duration // nil until the handler has set it
	mustTick bool                 // the handler has not ticked on this node yet
	tickedAt int64
	restedAt int64 // the rate allows no tick before this time
	sharedAt int64
	beatAt   int64 // the next of the ticks that come once a second
}

// matchClock measures how long a match has run, in µs.
type matchClock struct {
	clockAt int64 // when passed was last updated
	passed  int64 // since the handler last used Passed
}

// SetIdle implements Dispatcher.
func (l *loop) SetIdle(idle func() time.Duration) { l.idle = idle }

func (l *loop) knowsIdleTime() bool { return l.rules.Sleeps && l.idle != nil }

// Passed implements Dispatcher.
func (l *loop) Passed() time.Duration {
	if l.step != nil {
		return time.Duration(l.step.passed) * time.Microsecond
	}
	l.advanceClock(l.host.Clock.Micros())
	whole := (time.Duration(l.passed) * time.Microsecond).Truncate(time.Millisecond)
	l.passed -= whole.Microseconds()
	return whole
}

func (l *loop) advanceClock(now int64) {
	limit := gapMax.Microseconds()
	if l.rules.Sleeps {
		limit += beatEvery
	}
	gap := max(now-l.clockAt, 0) // the clock may have been set back
	l.passed += min(gap, limit)
	l.clockAt = now
}

// catchUp adds the time since the checkpoint from which a sleeping match has resumed. Nobody knows
// how much of it was the outage, so it stops short of the next timer.
func (l *loop) catchUp(savedAt int64) {
	l.clockAt = l.host.Clock.Micros()
	if savedAt == 0 || !l.knowsIdleTime() {
		return
	}
	spare := (l.idle() - resumeGrace).Microseconds() - l.passed
	l.passed += max(0, min(l.clockAt-savedAt, spare))
}

// handlerDue returns when the handler needs a tick without inputs.
func (l *loop) handlerDue() int64 {
	if !l.knowsIdleTime() || l.mustTick {
		return math.MinInt64
	}
	return l.clockAt + l.idle().Microseconds() - l.passed
}

// nextTick returns when a sleeping match must tick, unless an input arrives before.
func (l *loop) nextTick(now int64) int64 {
	if now < l.tickedAt { // the clock was set back
		l.sleeping = sleeping{idle: l.idle, mustTick: l.mustTick, tickedAt: now}
	}
	due := min(l.handlerDue(), l.beatAt)
	if l.hasFramesToSend() || l.inbox.hasInputs() {
		due = now
	}
	return max(due, l.restedAt)
}

// hasFramesToSend reports whether the match has shared state to send, or answers that wait for it.
func (l *loop) hasFramesToSend() bool {
	if l.hub == nil {
		return false
	}
	return l.unshared || l.hub.IsBusy() || len(l.answers) > 0
}

// tickIfNeeded runs a tick of a sleeping match if one is due. It returns the time afterwards.
func (l *loop) tickIfNeeded(began int64) (now int64) {
	if began < l.nextTick(began) {
		return began
	}
	period := l.period()
	interval := max(began-l.tickedAt, period)
	// Clients take a gap in the ticks' numbers as a time in which nothing moved.
	skipped := interval/period - 1
	l.tick += skipped
	l.emptyTicks += skipped
	l.tickedAt = began
	l.restedAt = max(l.restedAt+period, began-(burstTicks-1)*period)
	if began >= l.beatAt {
		l.beat(began)
	}
	l.host.ticks.Add(1)
	l.advance(began)
	l.endIfEmpty()
	now = l.host.Clock.Micros()
	l.noteTick(now-began, interval)
	return now
}

// nextWake returns when a sleeping match must tick or save, or has another deadline.
func (l *loop) nextWake(now int64) int64 {
	wake := l.nextTick(now)
	if l.changed { // the stream could not be read
		wake = min(wake, now+retryDelay.Microseconds())
	}
	if l.needsCheckpoint() && l.outcome == nil { // an update in flight wakes the loop itself
		wake = min(wake, l.last+l.interval.Microseconds())
	}
	if l.endsAt != 0 {
		wake = min(wake, l.endsAt)
	}
	return wake
}

// beat makes this tick send each session a frame. Matches of one phase beat together, which saves
// wake-ups of the event loops too.
func (l *loop) beat(now int64) {
	sinceBeat := ((now-l.phase)%beatEvery + beatEvery) % beatEvery
	l.beatAt = now - sinceBeat + beatEvery
	if l.hub != nil {
		l.hub.Beat()
	}
}
