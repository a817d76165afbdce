package conns

import (
	"cmp"
	"net"
	"net/http"

	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/internal/proxy"
	"github.com/thronggrid/throng/netio/internal/secure"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// A connection is rejected if it exceeds a limit or the node is isolated. Depending on its
// protocol, it gets a goodbye frame or an HTTP error, so the server waits briefly for its first
// bytes. If RejectedMax connections are already waiting, the server sends a goodbye immediately.
const (
	// RejectedMax is how many connections may wait to be rejected.
	RejectedMax = 256

	turnedTicks = 5 // ticks to wait for a rejected connection's first bytes
)

// rejection is a connection that will be rejected once its protocol is known.
type rejection struct {
	number  uint64
	since   uint32 // the tick of the rejection
	goodbye wire.Goodbye
}

// checkRoom returns the reason to reject a new connection, or "". The count of open connections
// includes the new one.
func (s *Server) checkRoom(k *Conn, open int64) (why string) {
	if why = s.countConn(k.socket.RemoteAddr()); why != "" {
		return why
	}
	l, excess := k.loop, open-int64(s.options.ConnectionsMax)
	if excess <= 0 || l.evictIdle() || s.evictElsewhere(excess) || l.evictOldest(s.tooMany()) ||
		l.evictSlowSender() {
		return ""
	}
	s.Counts.OverLimit.Add(1)
	return s.tooMany()
}

// countConn increments the connection count of the peer's network. If that exceeds the limit, it
// returns the error text for the client, and otherwise "".
func (s *Server) countConn(peer net.Addr) (why string) {
	n, a := networkOf(peer)
	m := s.limits.Load()
	if !m.tooMany(s.addresses.add(n), a) {
		return ""
	}
	s.Counts.OverIPLimit.Add(1)
	s.Counts.crowd.Store(uint64(n))
	return m.tooManyFrom(n)
}

// reject schedules the rejection of a new connection.
func (k *Conn) reject(g wire.Goodbye) {
	l := k.loop
	l.server.Counts.Rejected.Add(1)
	if len(l.turned) >= max(1, RejectedMax/l.server.options.Loops) {
		k.drop(g)
		return
	}
	k.Mark(turned, true)
	l.turned = append(l.turned, rejection{k.Number(), l.tick, g})
}

// noRoom returns the goodbye for exceeding a connection limit.
func noRoom(why string) wire.Goodbye { return wire.Goodbye{Reason: wire.Overloaded, Text: why} }

// opening returns a new connection's input, without any PROXY header.
func (k *Conn) opening() []byte {
	b, _ := k.socket.Peek(-1) // after an error, there is no input
	if proxy.IsHeader(b) {
		if _, size, err := proxy.Header(b); err == nil {
			return b[min(size, len(b)):]
		}
	}
	return b
}

// sendRejection rejects a connection once its first bytes show which protocol to reply in.
func (k *Conn) sendRejection() {
	b := k.opening()
	if _, incomplete := httpserver.SniffPreflight(b); incomplete || len(b) < websocket.SniffBytes {
		return
	}
	_, secured := k.socket.(*secure.Conn)
	if !secured && isTLS(b) && k.loop.server.options.TLS != nil {
		k.handshake(b)
		return
	}
	var g wire.Goodbye
	for _, t := range k.loop.turned {
		if t.number == k.Number() {
			g = t.goodbye
		}
	}
	if method := string(b[:websocket.SniffBytes]); method == "POST" || method == "PUT " {
		k.GoodbyeWith(g) // closing before the body arrives would reset the connection
	} else {
		k.drop(g)
	}
}

// refuseHTTP sends an HTTP 503 response with the goodbye's text. An HTTP/2 client gets the same
// HTTP/1 response and backs off. After a GOAWAY frame, gRPC clients would reconnect at once.
func (k *Conn) refuseHTTP(g wire.Goodbye) {
	k.queueRefusal(http.StatusServiceUnavailable, cmp.Or(g.Text, g.Reason.Text()))
	k.stopServing()
}

// queueRefusal queues an HTTP error, unless the request is a CORS preflight, which must succeed.
func (k *Conn) queueRefusal(status int, text string) {
	k.begin()
	if preflight, _ := httpserver.SniffPreflight(k.opening()); preflight {
		k.out.frames = append(k.out.frames, httpserver.PreflightResponse...)
	} else {
		k.out.frames = websocket.AppendRefusal(k.out.frames, status, text)
	}
}

// expireRejections closes rejected connections that have not spoken or left in time.
func (l *Loop) expireRejections() {
	for len(l.turned) > 0 {
		k := l.table.get(l.turned[0].number)
		if k != nil {
			if int32(l.tick-l.turned[0].since) < turnedTicks {
				return
			}
			if l.now = k; k.State >= Leaving {
				k.close()
			} else {
				k.drop(l.turned[0].goodbye)
			}
		}
		l.turned = l.turned[1:]
	}
}
