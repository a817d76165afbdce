package authoritative

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Step drives a match by hand, for tests of script modules. The host's clock must stand still, so
// that the match does not tick by itself.
//
// Step reports pending joins and leaves to the handler, and runs one tick if tick is set. When it
// returns, kicked players have left, and the slot has the match's current label or has removed a
// match that ended. It does nothing if the match is not running.
func (h *Host) Step(ctx context.Context, id grid.ID, tick bool) error {
	l, stepped := h.loop(id), make(chan error, 1)
	if l != nil && l.inbox.addRequest(request{
		do:   func(l *loop) ([]byte, error) { return nil, l.stepByHand(tick) },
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
func (l *loop) stepByHand(tick bool) error {
	l.syncPlayers()
	if tick && l.endErr == nil {
		l.advance(l.host.Clock.Micros())
	}
	// An update that is in flight may not have been applied yet, so it is sent again.
	resend := l.outcome != nil
	for l.endErr == nil && (resend || l.hasNews(l.host.Clock.Micros())) {
		resend = false
		_, l.endErr = l.host.command(kindUpdate, l.nextUpdate())
		if l.endErr == nil {
			l.syncPlayers()
		}
	}
	return l.endErr
}
