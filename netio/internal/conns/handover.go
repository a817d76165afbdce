package conns

import (
	"errors"
	"net"

	"github.com/thronggrid/throng/netio/internal/secure"
)

// serveHTTP hands the connection and its initial bytes b to the HTTP server, or rejects it.
func (k *Conn) serveHTTP(b []byte) {
	s := k.loop.server
	p := &place{server: s, from: k.socket.RemoteAddr()}
	s.Counts.Open.Add(1) // count the HTTP server's copy of the socket, since k is about to close
	n, _ := networkOf(p.from)
	s.addresses.add(n)
	err := s.options.HTTP.Take(k.socket, b, p)
	if err == nil {
		k.close()
		return
	}
	s.Counts.Rejected.Add(1)
	k.refuseHTTP(noRoom(err.Error()))
}

// place keeps an HTTP connection counted towards the connection limits. It implements
// httpserver.Place.
type place struct {
	server *Server
	from   net.Addr
}

// Leave removes the connection from the per-address and total connection counts.
func (p *place) Leave() {
	n, _ := networkOf(p.from)
	p.server.addresses.remove(n)
	p.server.Ended()
}

// Admit counts a proxied request against the real client's address limit, because a proxy
// multiplexes many clients on one connection.
func (p *place) Admit(forwarded string) (client string, done func(), err error) {
	s := p.server
	a := s.clientBehind(p.from, forwarded)
	if !a.IsValid() {
		return "", nil, nil
	}
	at := &net.TCPAddr{IP: a.AsSlice()}
	n, _ := networkOf(at)
	done = func() { s.addresses.remove(n) }
	if why := s.countConn(at); why != "" {
		done()
		s.Counts.Rejected.Add(1)
		return "", nil, errors.New(why)
	}
	return at.String(), done, nil
}

// returned is an HTTP connection being handed back to an event loop.
type returned struct {
	*place
	session *secure.Conn // nil without TLS
	request []byte       // the WebSocket upgrade request
	taken   bool         // an event loop has accepted the connection
}

// Return hands the connection and its WebSocket upgrade request back to an event loop.
func (p *place) Return(socket net.Conn, session *secure.Conn, request []byte) (taken bool) {
	r := &returned{place: p, session: session, request: request}
	if err := p.server.options.Enroll(socket, r); err != nil {
		p.server.options.Logger.Warn("failed to hand a WebSocket to an event loop", "error", err)
	}
	return r.taken
}

// resume registers a connection handed back by the HTTP server. It runs in gnet's open event.
func (k *Conn) resume(r *returned) {
	l := k.loop
	defer l.recoverPanic()
	r.taken = true
	if at, is := k.socket.RemoteAddr().(*net.TCPAddr); is {
		// Restore the client address that a proxy may have reported. The address can be overwritten
		// in place, because gnet does not share it between connections.
		*at = *r.from.(*net.TCPAddr)
	}
	if r.session != nil {
		k.socket = r.session.Return(k.socket)
	}
	l.table.add(k)
	l.now = k
	k.addUnauthenticated()
	if why := l.server.closing(); why != 0 {
		k.Goodbye(why)
	} else {
		k.upgradeWebSocket(r.request)
	}
	l.EndEvent()
}
