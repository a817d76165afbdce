package conns

import (
	"time"

	"github.com/thronggrid/throng/netio/wire"
)

// A stopping server keeps serving its open connections, and ends each one at a moment when that
// costs the client no request:
//
//   - An HTTP connection closes after its next response, which announces that. Closing an idle
//     connection could cross a request, and proxies do not repeat a POST. Idle connections
//     therefore stay open until CloseIdle.
//   - Sockets are dismissed one after another, so that their clients do not all arrive at the other
//     nodes at once. A dismissed socket is served until it has no work in progress, and then gets
//     its goodbye.
const (
	// dismissalsMin is the least number of sockets that a loop dismisses per second.
	dismissalsMin = 100
	// dismissedMax is how long a dismissed socket that is always busy is still served. A client of
	// another protocol then has as long again for the messages that were already read.
	dismissedMax = 10 * time.Second
	// http2StartTime lets a new HTTP/2 connection send its first request before it is told to stop.
	http2StartTime = 500 * time.Millisecond
	// abandonMin is the least number of connections on a loop for which Abandons returns true.
	abandonMin = 10_000
)

// dismissal is how far a stopping server has got with a socket.
type dismissal uint8

const (
	staying   dismissal = iota
	dismissed           // it gets its goodbye once it is not busy
	deaf                // its further messages are ignored, so that it stops being busy
)

func (k *Conn) isDeaf() bool { return k.loop.table.row(k).dismissal == deaf }

// shutdown is a loop's progress in ending its connections.
type shutdown struct {
	began     int64   // when the loop noticed the shutdown, as returned by Nanos
	rate      float64 // sockets to dismiss per second
	dismissed int
	abandons  bool
	row       int // the next row of the connection table to check
}

// Abandons reports whether the server is stopping and closes very many connections at once. Ending
// their sessions costs far more than closing them, and would only notify players who are leaving
// too, so the upper layers leave that to the next start.
func (l *Loop) Abandons() bool { return l.shutdown.abandons }

// Leave starts the shutdown. Call it after closing the listeners.
func (s *Server) Leave() {
	s.left.Store(true)
	s.notify(func(*Inbox) {})
}

// CloseIdle lets a shutdown close the connections that have no request in progress and are not
// sockets.
func (s *Server) CloseIdle() { s.closesIdle.Store(true) }

// Idle returns the number of HTTP connections that are between requests.
func (s *Server) Idle() (n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		n += l.Counts.HTTPIdle.Load()
	}
	return n
}

// Working reports whether an HTTP handler or a worker is running, even for a client that has gone.
func (s *Server) Working() bool {
	return s.working.Load() > 0 || s.http.requests.usage() > 0
}

// Empty reports whether all connections have ended and been cleaned up, and no work remains.
func (s *Server) Empty() bool {
	return s.Counts.Open.Load() == 0 && s.Counts.Unsettled.Load() == 0 && !s.Working()
}

// continueShutdown checks the next connections of a stopping server. It sweeps the table again and
// again, because a connection that was accepted earlier may still become a socket.
func (l *Loop) continueShutdown() {
	s := &l.shutdown
	if !l.Shutdown {
		l.Shutdown, s.began = true, l.Nanos()
		s.abandons = l.server.options.DismissTime == 0 && l.table.live >= abandonMin
		sockets := float64(int64(l.table.live) - l.Counts.HTTPIdle.Load())
		s.rate = max(dismissalsMin, sockets/l.server.options.DismissTime.Seconds())
	}
	due := s.rate * time.Duration(l.Nanos()-s.began).Seconds()
	ended := 0
	for range min(l.table.rows.Len(), rowsTurn) {
		s.row = (s.row + 1) % l.table.rows.Len()
		r := l.table.rows.At(uint32(s.row))
		k := r.conn
		if k == nil || k.Is(turned) {
			continue
		}
		l.now = k
		if k.State >= Leaving {
			k.finish() // its close frame may be due before the next tick
			continue
		}
		switch {
		case r.dismissal != staying:
			k.leaveIfDone()
		case k.State != Open:
			k.closeIfUnused()
		case l.server.options.DismissTime == 0 || float64(s.dismissed) <= due:
			s.dismissed++
			r.dismissal, k.deadline = dismissed, l.after(dismissedMax)
			k.leaveIfDone()
		}
		if k.State >= Leaving {
			if ended++; ended == visitsTurn {
				l.Wake()
				return
			}
		}
	}
	if l.table.live > 0 {
		l.waker.wakeLater()
	}
}

// closeIfUnused closes a connection that is between HTTP requests or has never sent anything, once
// CloseIdle has been called. Requests and handshakes in progress keep their usual timeouts.
func (k *Conn) closeIfUnused() {
	l := k.loop
	switch {
	case !l.server.closesIdle.Load():
	case l.http.http2[k] != nil:
		if c := l.http.http2[k]; l.Nanos()-c.began > int64(http2StartTime) {
			c.goAway()
		}
	case k.State == Greeting || k.inHandshake() || l.http.active[k] != nil:
	case k.socket.InboundBuffered() > 0 || hasInput(k.socket.Fd()):
	case k.ws != nil:
		k.Goodbye(wire.Shutdown)
	default:
		k.closeIdle()
	}
}

// leaveIfDone sends the goodbye to a dismissed socket, unless it should be served for longer.
func (k *Conn) leaveIfDone() {
	switch {
	case k.Is(Choked) || !k.isBusy():
	case !k.timedOut():
		return
	case k.Protocol() != nil && !k.isDeaf():
		k.loop.table.row(k).dismissal, k.deadline = deaf, k.loop.after(dismissedMax)
		return
	}
	if k.ws != nil {
		k.ws.awaitsClose = true
	}
	k.Goodbye(wire.Shutdown)
}

// isBusy reports whether a goodbye would now disturb k's client. On the binary protocol, requests
// in flight are still answered and the client resends the others, but it cannot reconnect before a
// slow request has finished. Clients of other protocols resend nothing.
func (k *Conn) isBusy() bool {
	if k.Protocol() == nil {
		return k.loop.handler.Blocked(k)
	}
	w := k.ws
	return !k.Settled() || len(w.rest) > 0 || w.translator.Busy() || !k.isDeaf() &&
		(w.unfinished != nil || k.socket.InboundBuffered() > 0 || hasInput(k.socket.Fd()))
}
