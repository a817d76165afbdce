package conns

import "time"

// after returns the first tick at which at least d will have passed.
func (l *Loop) after(d time.Duration) uint32 {
	tick := l.server.options.tickInterval()
	return l.tick + 1 + uint32(min((d+tick-1)/tick, 1<<30))
}

// timedOut reports whether a connection's deadline has passed.
func (k *Conn) timedOut() bool { return int32(k.loop.tick-k.deadline) >= 0 }

// handleTicks starts the checks for timeouts, and reports whether the loop's clock has advanced.
func (l *Loop) handleTicks() (ticked bool) {
	now := l.ticks.Load()
	passed := now - l.tick
	l.tick = now
	if passed > 0 {
		if due := l.due.Swap(nil); due != nil {
			l.noteLag(time.Since(*due))
		}
		l.startLogins()
		l.makeRoom()
		l.expireRejections()
		l.expireHellos()
		l.leavingDue = l.leaving.len()
		l.maintainHandshakes()
		l.advanceSweep(passed)
		l.seen.Store(now)
	}
	return passed > 0
}

// sweep takes one step in each job whose size grows with the number of connections. If any has
// more to do, it schedules another turn.
func (l *Loop) sweep() {
	l.cutOff.Step(l, (*Conn).cutOff)
	pinging, expiring, closing := l.sweepIdle(), l.expireHTTP(), l.endLeaving()
	if pinging || expiring || closing || !l.cutOff.Done() {
		l.Wake()
	}
}

// TickDue is like Tick, and also lets the loop measure how late it handles the tick.
func (l *Loop) TickDue(due time.Time) {
	l.due.CompareAndSwap(nil, &due)
	l.Tick()
}

// Tick advances the loop's clock by one tick. It is safe for concurrent use.
func (l *Loop) Tick() {
	l.ticks.Add(1)
	l.Post()
}

// A loop counts as stuck if it has not run for stuckTicks ticks.
const stuckTicks = 50

// Stuck reports whether the loop has not run for stuckTicks. It is safe for concurrent use.
func (l *Loop) Stuck() bool { return l.ticks.Load()-l.seen.Load() > stuckTicks }

func (o *Options) tickInterval() time.Duration { return o.HelloTimeout / ticksPerHello }
