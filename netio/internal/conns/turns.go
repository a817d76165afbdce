package conns

import (
	"context"
	"time"
)

// Input often leads to a turn of the same loop, for example to write a relayed message. Scheduling
// that turn through gnet costs a write to an eventfd, and another poll. A busy loop gets something
// for this: the turn comes after all sockets that are ready, and batches their work. A quiet loop
// has nothing to batch, so it runs the turn directly.
//
// gnet does not report whether more sockets are ready. A loop therefore counts as quiet if it has
// been idle for longer than its last event or turn took. Once an event has scheduled a turn through
// gnet, the other ready sockets share that turn.

// heldTurnsMax is how many turns may follow an event directly: one to write a broadcast, and one to
// acknowledge it. Further turns wait until the loop has polled.
const heldTurnsMax = 2

// age returns the time since Init.
func (l *Loop) age() time.Duration { return time.Since(l.born) }

// noteWork records that an event or turn has just ended, and returns its duration.
func (l *Loop) noteWork(began time.Duration) time.Duration {
	now := l.age()
	took := now - began
	l.quietAt = now + took
	return took
}

// holdTurns keeps posted turns away from gnet until runHeldTurns.
func (l *Loop) holdTurns() {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	l.Inbox.holding = true
}

// runHeldTurns runs the turns that are posted after holdTurns.
func (l *Loop) runHeldTurns() {
	for left := heldTurnsMax; l.takeHeldTurn(left); left-- {
		_ = l.Run(context.Background()) // never fails
	}
}

// takeHeldTurn reports whether to run a turn now, given how many may still run. If not, it stops
// holding turns, and passes a posted one to gnet.
func (l *Loop) takeHeldTurn(left int) bool {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	held := l.Inbox.held && !l.Inbox.Closed
	l.Inbox.held = false
	if held && left > 0 {
		return true
	}
	l.Inbox.holding = false
	if held {
		l.Inbox.posted = false
		l.PostTurn()
	}
	return false
}
