// Package connstest provides a fake socket and a fake event loop for tests.
package connstest

import (
	"context"
	"net"
	"time"

	"github.com/panjf2000/gnet/v2"
)

// Socket is a fake connection that records output and has no input. It is not safe for concurrent
// use.
type Socket struct {
	gnet.Conn
	Got    []byte // everything written
	Unread int    // the value that OutboundBuffered returns
	owner  any
}

// SetContext implements gnet.Conn.
func (s *Socket) SetContext(owner any) { s.owner = owner }

// Context implements gnet.Conn.
func (s *Socket) Context() any { return s.owner }

// RemoteAddr implements gnet.Conn. It returns nil.
func (s *Socket) RemoteAddr() net.Addr { return nil }

// Fd implements gnet.Conn. It returns an invalid descriptor.
func (s *Socket) Fd() int { return -1 }

// InboundBuffered implements gnet.Conn.
func (s *Socket) InboundBuffered() int { return 0 }

// OutboundBuffered implements gnet.Conn.
func (s *Socket) OutboundBuffered() int { return s.Unread }

// SetKeepAlive implements gnet.Conn.
func (s *Socket) SetKeepAlive(bool, time.Duration, time.Duration, int) error { return nil }

// Write implements gnet.Conn.
func (s *Socket) Write(b []byte) (int, error) {
	s.Got = append(s.Got, b...)
	return len(b), nil
}

// Writev implements gnet.Conn.
func (s *Socket) Writev(parts [][]byte) (int, error) {
	before := len(s.Got)
	for _, b := range parts {
		s.Got = append(s.Got, b...)
	}
	return len(s.Got) - before, nil
}

// Events is a fake event loop that ignores scheduled tasks.
type Events struct{ gnet.EventLoop }

// Execute implements gnet.EventLoop.
func (Events) Execute(context.Context, gnet.Runnable) error { return nil }

// Close implements gnet.EventLoop. It calls the Closed method of the connection's context.
func (Events) Close(c gnet.Conn) error {
	c.Context().(interface{ Closed() }).Closed()
	return nil
}
