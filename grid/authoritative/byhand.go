package authoritative

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Step drives a match by hand, for tests of script modules. The host's clock must stand still, so
// that the match does not tick by itself. Its seats' deadlines advance by the given time.
//
// Step reports pending joins and leaves to the handler, and runs one tick if tick is set. When it
// returns, kicked players have left, and the slot has the match's current label or has removed a
// match that ended. It does nothing if the match is not running.
func (h *Host) Step(ctx context.Context, id grid.ID, tick bool, passed time.Duration) error {
	l, stepped := h.loop(id), make(chan error, 1)
	if l != nil && l.inbox.addRequest(request{
		do:   func(l *loop) ([]byte, error) { return nil, l.stepByHand(tick, passed) },
		done: func(_ []byte, err error) { stepped <- err },
	}) == nil {
		select {
		case err := <-stepped:
			if err == nil {
				return nil
			}
		case <-ctx.Done():
		}
	}
	for h.loop(id) != nil && h.pause(ctx, time.Millisecond) { // the match is ending
	}
	return ctx.Err()
}

// stepByHand implements Host.Step. It returns an error if the match has ended.
func (l *loop) stepByHand(tick bool, passed time.Duration) error {
	now := l.host.Clock.Micros()
	l.clock.running += passed.Microseconds()
	l.attendance.sync()
	if tick && l.endErr == nil {
		l.ticker.advance(now)
	}
	// An update that is in flight may not have been applied yet, so it is sent again.
	resend := l.keeper.outcome != nil
	isPending := func() bool { return resend || l.keeper.hasNews(now) || l.tasks.exist() }
	for l.endErr == nil && isPending() {
		resend = false
		update := l.keeper.nextUpdate()
		l.tasks.noteSaved() // a test's match never resumes
		update.taskList = l.tasks.taskList
		_, l.endErr = l.host.command(kindUpdate, update)
		if l.endErr == nil {
			l.tasks.noteQueued(update.lastTask)
			l.attendance.sync()
		}
	}
	return l.endErr
}
