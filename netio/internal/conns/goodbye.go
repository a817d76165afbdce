package conns

import (
	"cmp"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/internal/secure"
	"github.com/thronggrid/throng/netio/wire"
)

// Goodbye sends a goodbye frame and stops reading. The connection closes once its pending requests
// are answered.
func (k *Conn) Goodbye(r wire.Reason) {
	k.GoodbyeWith(wire.Goodbye{Reason: r})
}

// GoodbyeWith is like Goodbye but allows a custom text or reconnect delay.
func (k *Conn) GoodbyeWith(g wire.Goodbye) {
	if k.State == HTTP || k.inHandshake() {
		k.close()
		return
	}
	if k.refuse(&g) {
		k.stopServing()
		return
	}
	g.Text = cmp.Or(g.Text, g.Reason.Text())
	if g.Reason.Reconnect() {
		g.After = cmp.Or(g.After, k.loop.server.options.ReconnectAfter)
	}
	k.End(g.Append(k.Head(wire.KindGoodbye, 0, 0)))
	k.ws.closing(&g)
	k.stopServing()
}

// stopServing moves k to the Leaving state, in which it only finishes pending requests.
func (k *Conn) stopServing() {
	l := k.loop
	if k.State == Gone {
		return // writing the goodbye failed and closed k
	}
	if k.State < Open {
		l.unauthenticatedCount--
	}
	k.State = Leaving
	k.deadline = l.tick + LingerTicks
	l.leaving.add(k.Number())
}

// close closes the connection immediately, without sending a goodbye frame.
func (k *Conn) close() {
	if k.State == Gone {
		return
	}
	c := k.rawSocket()
	if w, is := c.(*writeOnlySocket); is {
		w.close()
		k.Closed()
		k.loop.server.Ended()
		return
	}
	k.loop.events.Close(c) // gnet calls k.Closed
}

// rawSocket returns the connection's socket, below any TLS.
func (k *Conn) rawSocket() gnet.Conn {
	if s, is := k.socket.(*secure.Conn); is {
		return s.Conn
	}
	return k.socket
}

// drop sends a goodbye and closes the connection immediately, even if the client has unread output.
func (k *Conn) drop(g wire.Goodbye) {
	k.GoodbyeWith(g)
	k.Flush()
	if k.State != Gone && k.ws != nil {
		k.writeClose()
	}
	k.close()
}

// Settled reports whether k has no requests in flight.
func (k *Conn) Settled() bool {
	return k.Writes == 0 && k.Jobs == 0 && k.loop.handler.Settled(k)
}

// finish shuts down the sending side of a connection once its goodbye and all replies are written.
// Closing the socket now could discard data that the client has not read, so it stays open until
// the client closes it or a timeout expires.
func (k *Conn) finish() {
	if k.State != Leaving || !k.Settled() || len(k.waiting()) > 0 || k.Unread() > 0 {
		return
	}
	if k.ws != nil && (k.delaysClose() || !k.writeClose() || k.ws.awaitsClose) {
		return
	}
	if c, is := k.socket.(*secure.Conn); is {
		_ = c.CloseWrite() // on error, the socket is still shut down below
		if k.State == Gone {
			return // the write failed and closed the connection
		}
	}
	k.State = HalfClosed
	k.deadline = k.loop.tick + LingerTicks
	if shutWrite(k.socket.Fd()) != nil {
		k.close()
	}
}

// endLeaving closes connections that are still open too long after their goodbye. During shutdown,
// connections with requests in flight stay open until the server stops. It reports whether more
// connections are due for this check.
func (l *Loop) endLeaving() (more bool) {
	for range min(l.leavingDue, visitsTurn) {
		l.leavingDue--
		k := l.Find(l.leaving.take())
		if k == nil {
			continue
		}
		l.leaving.add(k.Number())
		k.finish()
		if k.State != Gone && k.timedOut() && (k.Settled() || !l.Shutdown) {
			k.close()
		}
	}
	return l.leavingDue > 0
}

// cutOff sends the goodbye of an isolated node, in the connection's protocol.
func (k *Conn) cutOff() {
	switch l := k.loop; {
	case k.State >= Leaving || k.Is(turned):
	case l.http.http2[k] != nil:
		l.http.http2[k].goAway()
	case k.State == HTTP:
		if l.http.active[k] == nil { // an active connection closes after its response
			k.closeIdle()
		}
	case k.State == Fresh && k.ws == nil: // its protocol has not been detected yet
		k.reject(wire.Goodbye{Reason: wire.CutOff})
		k.serve()
	default:
		k.Goodbye(wire.CutOff)
	}
}
