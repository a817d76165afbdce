package sessions

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// detach is a command that reports a closed connection to the user's slot. It is retried until
// acknowledged, because otherwise the session would stay online forever.
type detach struct {
	user     grid.ID
	grace    time.Duration // how long the session may be resumed
	stops    bool          // the node has closed the connection because it is stopping
	opening  bool          // wait until the session has opened before sending this detach
	again    bool          // the session opened after this detach was sent, so resend it
	inFlight bool          // sent and awaiting a reply
}

// detach schedules the detach command for a closed connection.
func (l *Loop) detach(k *Client) {
	d := &detach{user: k.User, grace: l.server.options.Grace, opening: k.opening.awaitsSlot()}
	if k.Protocol() != nil {
		d.grace = 0 // clients of other protocols cannot resume
		d.stops = l.Shutdown
	}
	l.detaching[k.Number()] = d
	l.toDetach = append(l.toDetach, k.Number())
	l.server.conns.Settle(1)
	l.detachTicks = conns.LingerTicks
	l.Wake()
}

// detachesDue returns how many detach commands may be sent now. A stopping server closes all its
// connections, and must not fill the shards' queues with more work than it can wait for.
func (l *Loop) detachesDue() int {
	if l.Shutdown {
		return max(0, min(len(l.toDetach), stopDetachesMax-l.detachesSent))
	}
	return len(l.toDetach)
}

// detachSome reports at most n closed connections to their users' slots.
func (l *Loop) detachSome(n int) {
	n = min(n, l.detachesDue())
	for _, number := range l.toDetach[:n] {
		d := l.detaching[number]
		if d == nil || d.inFlight {
			continue
		}
		r := session.DetachRequest{
			User: d.user, Origin: l.server.options.Origin, Conn: number,
			Grace: d.grace.Microseconds(), Stops: d.stops,
		}
		if l.command(number, &d.user, session.KindDetach, &r) == nil {
			d.inFlight = true
			l.detachesSent++
		} else {
			l.notDetached = append(l.notDetached, number)
		}
	}
	l.toDetach = l.toDetach[n:]
}

// detached handles the outcome of a detach command.
func (l *Loop) detached(number uint64, err error) {
	l.detachesSent--
	d := l.detaching[number]
	if d == nil {
		return
	}
	d.inFlight = false
	switch {
	case err != nil:
		l.notDetached = append(l.notDetached, number)
	case d.again:
		d.again = false
		l.toDetach = append(l.toDetach, number)
	case !d.opening:
		delete(l.detaching, number)
		l.server.conns.Settle(-1)
	}
}

// openedLate handles a session that finished opening after its connection closed. The first report
// of the disconnect may have reached the slot before the session existed, so openedLate schedules
// another.
func (l *Loop) openedLate(number uint64) {
	d := l.detaching[number]
	if d == nil {
		return
	}
	d.opening = false
	if d.inFlight {
		d.again = true
	} else {
		l.toDetach = append(l.toDetach, number)
	}
}

// retryDetaches retries failed detach commands. During shutdown it gives up LingerTicks after the
// last connection closed. The remaining sessions are detached when the node leaves its cluster or
// next starts.
func (l *Loop) retryDetaches() {
	l.toDetach = append(l.toDetach, l.notDetached...)
	l.notDetached = l.notDetached[:0]
	if !l.Shutdown || len(l.detaching) == 0 {
		return
	}
	if l.detachTicks--; l.detachTicks <= 0 {
		done := len(l.detaching)
		clear(l.detaching)
		l.toDetach = l.toDetach[:0]
		l.server.conns.Settle(-done)
	}
}
