package conns

import (
	"context"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// When the CPU is saturated, players who are online come first: a loop starts fewer logins and
// sessions until it is on time again.
const (
	// joinsMin is how many joins may start per second, however late the loop is. They take only a
	// few percent of a core, and keep a node on a slow machine from locking its players out.
	joinsMin = 80
	// httpWaitMax is how long an HTTP request may wait for its handler to start. Its client has
	// probably given up by then.
	httpWaitMax = 5 * time.Second
)

// Pacer limits how many joins a loop starts per tick. The zero value has no limit.
type Pacer struct {
	limit int // 0 if there is none
	used  int // joins started in this tick
}

// Allow reports whether a join may start now, and counts it if so.
func (p *Pacer) Allow() bool {
	if p.limit > 0 && p.used >= p.limit {
		return false
	}
	p.used++
	return true
}

// Tick starts a new tick of the given loop.
func (p *Pacer) Tick(l *Loop) {
	tick := l.server.options.tickInterval()
	least := max(4, int(joinsMin*tick/time.Second)) // a quarter must be at least 1
	p.adapt(l.load.level() >= lagging, least)
}

// adapt halves the joins per tick, down to least, if the loop is saturated. Otherwise it raises the
// limit by a quarter, or lifts it if most of it was unused.
func (p *Pacer) adapt(saturated bool, least int) {
	switch {
	case saturated:
		p.limit = max(p.used/2, least)
	case p.used < p.limit/2:
		p.limit = 0
	default:
		p.limit += p.limit / 4
	}
	p.used = 0
}

// login is a login request that waits for its turn.
type login struct {
	on *httpConn
	// These are set only for HTTP/2, whose handler waits in awaitTurn.
	waiting context.Context // ends when the login gives up
	turn    chan struct{}   // closed when it may start
}

// dispatch passes a request to its handler's goroutine. A login may have to wait for its turn.
func (h *httpConn) dispatch() {
	l := h.conn.loop
	h.ready = time.Now()
	starts := h.priority != grid.NewPlayer
	if !starts && len(l.http.logins) == 0 {
		starts = l.http.loginPace.Allow()
	}
	switch {
	case starts:
		l.runner.add(h)
	case l.load.level() >= backlogged: // the queue would only grow
		l.Counts.Overloaded.Add(1)
		h.shed(fault.Unavailable, tooSaturated)
		l.http.handled = append(l.http.handled, h)
		l.Wake()
	default:
		l.http.logins = append(l.http.logins, login{on: h})
	}
}

// awaitTurn blocks an HTTP/2 login while the loop limits logins. It reports whether the request may
// start.
func (h *httpConn) awaitTurn(r *http.Request) bool {
	l := h.conn.loop
	if h.priority != grid.NewPlayer {
		return true
	}
	if !l.http.loginsPaced.Load() {
		l.http.loginsUnpaced.Add(1)
		return true
	}
	ctx, cancel := context.WithTimeout(r.Context(), httpWaitMax)
	defer cancel()
	waiter := login{h, ctx, make(chan struct{})}
	l.Inbox.Lock()
	l.Inbox.logins = append(l.Inbox.logins, waiter)
	l.Inbox.Unlock()
	select {
	case <-waiter.turn:
		return true
	case <-ctx.Done():
		return false
	}
}

// expired reports whether a request has waited too long to start.
func (h *httpConn) expired() bool { return time.Since(h.ready) > httpWaitMax }

// startLogins starts the waiting logins that this tick has room for. Those that have expired or
// lost their client take no turn.
func (l *Loop) startLogins() {
	l.http.loginPace.used += int(l.http.loginsUnpaced.Swap(0))
	l.http.loginPace.Tick(l)
	l.http.loginsPaced.Store(l.http.loginPace.limit > 0)
	l.Inbox.Lock()
	l.http.logins, l.Inbox.logins = append(l.http.logins, l.Inbox.logins...), nil
	l.Inbox.Unlock()
	for ; len(l.http.logins) > 0; l.http.logins = l.http.logins[1:] {
		next := l.http.logins[0]
		switch h := next.on; {
		case next.turn != nil && (h.conn.State == Gone || next.waiting.Err() != nil):
			// awaitTurn gives up by itself.
		case next.turn == nil && (h.conn.State == Gone || h.expired()):
			h.shed(fault.Unavailable, tooSaturated)
			l.http.handled = append(l.http.handled, h)
		case !l.http.loginPace.Allow():
			return
		case next.turn != nil:
			close(next.turn)
		default:
			l.runner.add(h)
		}
		l.http.logins[0] = login{}
	}
}
