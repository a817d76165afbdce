package conns

import (
	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/internal/secure"
	"github.com/thronggrid/throng/netio/wire"
)

// Open registers a new connection with the loop. The owner is the higher-layer struct that embeds
// k.
func (l *Loop) Open(c gnet.Conn, k *Conn, owner any) {
	k.socket, k.loop = c, l
	s := l.server
	full := s.checkRoom(k, s.Counts.Open.Add(1))
	l.table.add(k)
	c.SetContext(owner)
	k.addUnauthenticated()
	switch {
	case s.cut.Load():
		k.reject(wire.Goodbye{Reason: wire.CutOff})
	case full != "":
		k.reject(noRoom(full))
	default:
		s.Counts.Accepted.Add(1)
	}
}

// Receive processes the connection's pending input. On a quiet loop, it also runs the turns that
// the input leads to.
func (k *Conn) Receive() {
	l := k.loop
	began := l.age()
	if began > l.quietAt {
		l.holdTurns()
		k.receive()
		l.runHeldTurns()
	} else {
		k.receive()
	}
	l.noteWork(began)
}

func (k *Conn) receive() {
	l := k.loop
	defer l.recoverPanic()
	l.now, l.endsSilence, l.unpolled = k, l.table.heard(k), 0
	k.serve()
	l.EndEvent()
}

// Closed releases the connection's resources after gnet has closed it.
func (k *Conn) Closed() {
	l := k.loop
	n, _ := networkOf(k.socket.RemoteAddr())
	l.server.addresses.remove(n)
	if k.State < Open {
		l.unauthenticatedCount--
	}
	if k.State == HTTP {
		k.releaseHTTP()
	}
	l.handler.Closed(k)
	k.State = Gone
	k.endAllowance()
	if c, is := k.socket.(*secure.Conn); is {
		c.Abort()
		delete(l.handshakes.running, k)
	}
	if k.ws != nil {
		l.Counts.WebSockets.Add(-1)
	}
	l.table.remove(k)
	k.release()
	k.socket = nil
}

// Ended decrements the open connection count. Call it after Closed.
func (s *Server) Ended() { s.Counts.Open.Add(-1) }
