package authoritative

import (
	"math"
	"time"
)

// A match with Rules.Sleeps ticks only when there is work: an input, a timer of the handler, or a
// frame of shared state. It also ticks once a second without calling the handler, because clients
// expect that many frames.
const (
	beatEvery = int64(time.Second / time.Microsecond)
	// burstTicks is how many ticks a sleeping match may run ahead of its rate. A player's message
	// therefore does not wait for a tick, unless messages keep coming faster than the rate.
	burstTicks = 3
	// resumeGrace is the least time that a crash leaves before a timer, so that players can return.
	resumeGrace = 10 * time.Second
)

// ticker decides when a match ticks, and runs the ticks. Times are in µs.
type ticker struct {
	l      *loop
	inputs inputReader

	due   int64 // when the loop must work next
	phase int64 // ticks are due at whole intervals from this time
	heavy bool  // it has left the phase that it was assigned
	load  int64 // estimated µs of work per second, included in Host.load
	slow  int   // how many ticks took too long

	// A sleeping match's next tick follows from these.
	idle     func() time.Duration // nil until the handler has set it
	mustTick bool                 // this handler has not ticked yet
	tickedAt int64
	restedAt int64 // the rate allows no tick before this time
	beatAt   int64 // the next of the ticks that come once a second
}

func (t *ticker) start(now int64) {
	t.inputs.l = t.l
	t.phase = t.l.host.phases.assign(t.l.record.Rate, now)
	t.restart(now)
	t.noteLoad(0, t.period())
}

// restart prepares the first tick of a handler.
func (t *ticker) restart(now int64) {
	t.tickedAt = now
	t.mustTick = true
	t.due = t.nextDue(now)
	t.l.inbox.setWakesForInputs(t.l.rules.Sleeps)
}

func (t *ticker) period() int64 { return time.Second.Microseconds() / int64(t.l.record.Rate) }

// nextDue returns the time of the first tick after the given time.
func (t *ticker) nextDue(after int64) int64 {
	period := t.period()
	due := after + period - ((after-t.phase)%period+period)%period
	if took := t.load / int64(t.l.record.Rate); !t.heavy && took > heavyMicros {
		delay := offsetOf(t.l.slot, period)
		t.heavy = true
		t.phase += delay
		due += delay
	}
	return due
}

// tickIfDue returns the time afterwards.
func (t *ticker) tickIfDue(now int64) int64 {
	switch {
	case t.l.rules.Sleeps && now >= t.nextTick(now):
		return t.tickAfterSleep(now)
	case !t.l.rules.Sleeps && now >= t.due:
		return t.tickOnTime(now)
	}
	return now
}

// tickOnTime runs a tick at the match's rate. Ticks that are missed meanwhile are skipped.
func (t *ticker) tickOnTime(began int64) (now int64) {
	host, period := t.l.host, t.period()
	host.lateness.Record(uint64(began - t.due))
	host.ticks.Add(1)
	t.advance(began - (began-t.due)%period) // even times make interpolation smooth
	now = host.Clock.Micros()
	t.due = t.nextDue(t.due)
	if t.due < now {
		missed := (now - t.due) / period
		host.lateness.RecordMany(uint64(now-t.due), uint64(missed))
		t.due += missed * period
	}
	t.noteTick(now-began, period)
	return now
}

func (t *ticker) tickAfterSleep(began int64) (now int64) {
	period := t.period()
	interval := max(began-t.tickedAt, period)
	// Clients take a gap in the ticks' numbers as a time in which nothing moved.
	t.l.tick += interval/period - 1
	t.tickedAt = began
	t.restedAt = max(t.restedAt+period, began-(burstTicks-1)*period)
	if began >= t.beatAt {
		// Matches of one phase beat together, which saves wake-ups of the event loops too.
		sinceBeat := ((began-t.phase)%beatEvery + beatEvery) % beatEvery
		t.beatAt = began - sinceBeat + beatEvery
		t.l.sharing.beat()
	}
	t.l.host.ticks.Add(1)
	t.advance(began)
	now = t.l.host.Clock.Micros()
	t.noteTick(now-began, interval)
	return now
}

// tickEarly runs a tick now instead of the next regular one, so that the rate stays the same.
func (t *ticker) tickEarly() {
	now := t.l.host.Clock.Micros()
	t.l.clock.advanceTo(now)
	t.advance(now)
	t.due = t.nextDue(t.due)
}

// advance runs the tick at the given time.
func (t *ticker) advance(at int64) {
	l := t.l
	inputs := t.inputs.take()
	if len(inputs) > 0 {
		l.reseater.noteBegun()
	}
	if len(inputs) > 0 || at >= t.handlerDue() {
		t.mustTick = false
		l.vacancy.awaitsTick = false
		l.deliver(callback{kind: tickCallback, inputs: inputs})
	}
	l.tick++
	if l.endErr == nil && l.sharing.isDue(at) {
		l.sharing.share(at)
	}
	if l.endErr == nil {
		l.sendAnswers()
	}
}

// noteTick records how long a tick has taken, and the time since the previous one.
func (t *ticker) noteTick(took, interval int64) {
	t.noteLoad(took, interval)
	if took <= t.period() {
		return
	}
	t.l.host.slow.Add(1)
	t.slow++
	if isLogged(t.slow) {
		t.l.log().Warn("match handler exceeded the tick interval", "times", t.slow,
			"took", time.Duration(took)*time.Microsecond, "ticks_a_second", t.l.record.Rate)
	}
}

// noteLoad adds a tick to the moving average of the host's load; see noteTick.
func (t *ticker) noteLoad(took, interval int64) {
	const (
		overhead = 20 // estimated µs that a tick costs besides its measured time
		window   = 8  // in ticks; a longer one is steadier, but Place learns of new load later
	)
	change := (min(took, interval)+overhead)*time.Second.Microseconds()/interval - t.load
	if t.load > 0 {
		change /= window
	}
	t.load += change
	t.l.host.load.Add(change)
}

func (t *ticker) knowsIdleTime() bool { return t.l.rules.Sleeps && t.idle != nil }

// handlerDue returns when the handler needs a tick without inputs.
func (t *ticker) handlerDue() int64 {
	if !t.knowsIdleTime() || t.mustTick || t.l.vacancy.awaitsTick {
		return math.MinInt64
	}
	return t.l.clock.at + t.idle().Microseconds() - t.l.clock.passed
}

// nextTick returns when a sleeping match must tick, unless an input arrives before.
func (t *ticker) nextTick(now int64) int64 {
	if now < t.tickedAt { // the clock was set back
		t.tickedAt = now
		t.restedAt = 0
		t.beatAt = 0
		t.l.sharing.sharedAt = 0
	}
	due := min(t.handlerDue(), t.beatAt)
	if t.l.sharing.hasFramesToSend() || t.l.inbox.hasInputs() {
		due = now
	}
	return max(due, t.restedAt)
}

// catchUp adds the time since the checkpoint from which a sleeping match has resumed. Nobody knows
// how much of it was the outage, so it stops short of the next timer.
func (t *ticker) catchUp(savedAt int64) {
	clock := &t.l.clock
	clock.skipTo(t.l.host.Clock.Micros())
	if savedAt == 0 || !t.knowsIdleTime() {
		return
	}
	spare := (t.idle() - resumeGrace).Microseconds() - clock.passed
	clock.passed += max(0, min(clock.at-savedAt, spare))
}
