package httpserver

import (
	"container/list"
	"context"
	"net"
	"os"
	"sync"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/secure"
)

// listener is where net/http accepts connections.
type listener struct {
	addr   net.Addr
	conns  chan net.Conn
	once   sync.Once
	closed chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close ends connections that were not accepted yet. None comes any more.
func (l *listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	for {
		select {
		case c := <-l.conns:
			_ = c.Close()
		default:
			return nil
		}
	}
}

func (l *listener) Addr() net.Addr { return l.addr }

// Place is what a connection has in the limits of all.
type Place interface {
	// Admit counts a request for the client that its headers X-Forwarded-For name, until done is
	// called. client is empty, and done nil, if they are not to be believed.
	Admit(forwarded string) (client string, done func(), err error)
	// Return brings the connection, with its place, to an event loop, which serves a request to
	// speak WebSocket first. False: it could not.
	Return(socket net.Conn, session *secure.Conn, request []byte) (taken bool)
	// Leave gives the place up.
	Leave()
}

// conn is a connection that a loop has handed over.
type conn struct {
	net.Conn
	socket  net.Conn     // below TLS, if it speaks that
	session *secure.Conn // nil: it does not
	server  *Server
	begun   []byte        // what the loop had read
	from    net.Addr      // the client's, also behind a proxy
	idle    *list.Element // nil: it is not; guarded by the server's mutex
	once    sync.Once
	place   Place

	deadline deadline
	passed   bool // the last Read has returned without reading
}

type connKey struct{}

// withConn lets a request find its connection.
func withConn(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, c)
}

// RemoteAddr is the client's address.
func (c *conn) RemoteAddr() net.Addr { return c.from }

// CloseWrite lets a client read why the rest of its request is not.
func (c *conn) CloseWrite() error {
	return c.Conn.(interface{ CloseWrite() error }).CloseWrite()
}

func (c *conn) Close() error {
	c.end(false)
	return c.Conn.Close()
}

// end counts the end of HTTP on the connection, which keeps its place if it has returned to a loop.
func (c *conn) end(returned bool) {
	c.once.Do(func() {
		c.server.release()
		if !returned {
			c.place.Leave()
		}
	})
}

// move takes a second handle of the socket of a loop's connection, with its TLS session.
func (c *conn) move(from gnet.Conn) error {
	fd, err := from.Dup()
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), "a client's socket")
	defer f.Close()
	if c.socket, err = net.FileConn(f); err != nil {
		return err
	}
	c.Conn = c.socket
	if s, is := from.(*secure.Conn); is {
		c.session, c.Conn = s, s.Detach(c.socket)
	}
	return nil
}
