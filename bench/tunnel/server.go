package tunnel

import (
	"context"
	"io"
	"net"
	"sync"
	"time"

	"github.com/panjf2000/gnet/v2"
)

// Wrap returns an event handler that treats every socket as a tunnel. It passes each tunnel's
// in-memory connections to edge, the server's normal event handler.
func Wrap(edge gnet.EventHandler) gnet.EventHandler { return &handler{EventHandler: edge} }

type handler struct {
	gnet.EventHandler
	loops sync.Map // from gnet.EventLoop to *loop
}

// serverTunnel is the server's end of a tunnel. Only its event loop uses it.
type serverTunnel struct {
	socket gnet.Conn
	loop   *loop
	conns  map[uint32]*serverConn
	out    []byte // frames to write at the end of the current event
}

func (h *handler) OnOpen(socket gnet.Conn) ([]byte, gnet.Action) {
	e := socket.EventLoop()
	l, _ := h.loops.LoadOrStore(e, &loop{EventLoop: e, edge: h.EventHandler})
	socket.SetContext(&serverTunnel{socket: socket, loop: l.(*loop),
		conns: make(map[uint32]*serverConn)})
	return nil, gnet.None
}

func (h *handler) OnTraffic(socket gnet.Conn) gnet.Action {
	t := socket.Context().(*serverTunnel)
	b, _ := socket.Peek(-1) // cannot fail for -1
	if used := scan(b, t.handle); used > 0 {
		socket.Discard(used)
	}
	t.loop.flush()
	return gnet.None
}

func (h *handler) OnClose(socket gnet.Conn, _ error) gnet.Action {
	t := socket.Context().(*serverTunnel)
	for _, c := range t.conns {
		t.loop.Close(c)
	}
	t.out = nil
	return gnet.None
}

func (t *serverTunnel) handle(op byte, id uint32, payload []byte) {
	switch c := t.conns[id]; {
	case c == nil && op == opOpen:
		c = &serverConn{tunnel: t, id: id}
		t.conns[id] = c
		t.loop.edge.OnOpen(c)
	case c == nil: // the server has already closed the connection
	case op == opData:
		c.receive(payload)
	default:
		t.loop.Close(c)
	}
}

func (t *serverTunnel) send(op byte, id uint32, payload ...[]byte) {
	if len(t.out) == 0 {
		t.loop.dirty = append(t.loop.dirty, t)
	}
	t.out = appendFrame(t.out, op, id, payload...)
}

// loop wraps a gnet event loop, so that the server can use it with in-memory connections.
type loop struct {
	gnet.EventLoop
	edge  gnet.EventHandler
	dirty []*serverTunnel // tunnels with output
}

func (l *loop) Execute(ctx context.Context, task gnet.Runnable) error {
	return l.EventLoop.Execute(ctx, gnet.RunnableFunc(func(ctx context.Context) error {
		defer l.flush()
		return task.Run(ctx)
	}))
}

func (l *loop) Close(conn gnet.Conn) error {
	if c := conn.(*serverConn); !c.closed {
		c.closed = true
		delete(c.tunnel.conns, c.id)
		l.edge.OnClose(c, nil)
		c.tunnel.send(opClose, c.id)
	}
	return nil
}

func (l *loop) flush() {
	for i := 0; i < len(l.dirty); i++ { // a failed write closes connections, which adds output
		if t := l.dirty[i]; len(t.out) > 0 {
			t.socket.Write(t.out)
			t.out = t.out[:0]
		}
	}
	l.dirty = l.dirty[:0]
}

// serverConn is the server's end of an in-memory connection. It implements only the gnet.Conn
// methods that the server calls. The other methods panic.
type serverConn struct {
	gnet.Conn
	tunnel  *serverTunnel
	context any
	in      []byte // unread input
	id      uint32
	closed  bool
}

func (c *serverConn) receive(b []byte) {
	if len(c.in) > 0 {
		b = append(c.in, b...)
	}
	c.in = b
	if c.tunnel.loop.edge.OnTraffic(c) == gnet.Close {
		c.tunnel.loop.Close(c)
	}
	c.in = append([]byte(nil), c.in...) // the tunnel reuses its buffer
}

func (c *serverConn) Peek(n int) ([]byte, error) {
	switch {
	case n > len(c.in):
		return nil, io.ErrShortBuffer
	case n <= 0:
		return c.in, nil
	}
	return c.in[:n], nil
}

func (c *serverConn) Discard(n int) (int, error) {
	if n <= 0 || n >= len(c.in) {
		n, c.in = len(c.in), nil
	} else {
		c.in = c.in[n:]
	}
	return n, nil
}

func (c *serverConn) Write(b []byte) (int, error) { return c.Writev([][]byte{b}) }

func (c *serverConn) Writev(parts [][]byte) (int, error) {
	if c.closed {
		return 0, net.ErrClosed
	}
	start := len(c.tunnel.out) + headerBytes
	c.tunnel.send(opData, c.id, parts...)
	return len(c.tunnel.out) - start, nil
}

// Fd returns an invalid descriptor. This makes a half-close fail, so the server falls back to
// closing the connection.
func (c *serverConn) Fd() int { return -1 }

func (c *serverConn) Context() any              { return c.context }
func (c *serverConn) SetContext(context any)    { c.context = context }
func (c *serverConn) EventLoop() gnet.EventLoop { return c.tunnel.loop }
func (c *serverConn) RemoteAddr() net.Addr      { return c.tunnel.socket.RemoteAddr() }
func (c *serverConn) InboundBuffered() int      { return len(c.in) }
func (c *serverConn) OutboundBuffered() int     { return 0 }

func (c *serverConn) SetKeepAlive(bool, time.Duration, time.Duration, int) error { return nil }
