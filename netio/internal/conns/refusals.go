package conns

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio/wire"
)

// This file holds the messages for clients that exceed a limit. Each message names the limit's
// configuration key within its first 123 bytes, because a WebSocket close frame cuts off the rest.

const tooEager = "too much data before the welcome: wait for it before sending more"

// tooSlow is the message for a client that missed pushes and cannot refetch them.
const tooSlow = "messages were dropped because too much was unread: connect again"

// tooMany returns the error text for a client rejected by the node's connection limit.
func (s *Server) tooMany() string {
	return fmt.Sprintf("this node has the %d connections that connections_max, or its limit of "+
		"open files, allows: connect again later, or to another node", s.options.ConnectionsMax)
}

// tooManyFrom returns the error text for a client whose network has too many connections.
func (m *Limits) tooManyFrom(n network) string {
	return fmt.Sprintf("%v has the %d connections that connections_per_ip_max allows: "+
		"if it is a proxy, name it in trusted_proxies", n, m.PerNetwork)
}

// tooManyUnauthenticated returns the message for an evicted unauthenticated connection.
func (s *Server) tooManyUnauthenticated() string {
	return fmt.Sprintf("more than the %d connections that unauthenticated_max allows have no "+
		"session: send hello immediately", s.options.UnauthenticatedMax)
}

// tooLate returns the goodbye for a handshake timeout.
func (s *Server) tooLate(at State) wire.Goodbye {
	if at.AwaitsHello() {
		return wire.Goodbye{Reason: wire.HelloLate, Text: fmt.Sprintf("no hello came within the "+
			"%v of hello_timeout: send it as soon as the connection is up", s.options.HelloTimeout)}
	}
	return wire.Goodbye{Reason: wire.Overloaded, Text: fmt.Sprintf("the session could not be "+
		"opened within the %v of hello_timeout: connect again later", s.options.HelloTimeout)}
}

// tooMuchUnread returns the message for a client that does not read its replies.
func (s *Server) tooMuchUnread() string {
	return fmt.Sprintf("more than a quarter of outgoing_bytes_max, %d bytes, is unread: read "+
		"faster, or request less at once", s.options.OutBytesMax)
}

// badFrame returns the message for an invalid frame length.
func (k *Conn) badFrame(err error) string {
	var e *wire.LengthError
	if !errors.As(err, &e) {
		return ""
	}
	if k.State.AwaitsHello() {
		return fmt.Sprintf("a hello of %d bytes, which has %d to %d: does this speak the "+
			"protocol of Throng? See %s",
			e.Bytes, wire.FrameBytesMin, e.Max, manual.Page("protocol.md"))
	}
	k.loop.server.logRefusal("frame_bytes_max", err.Error())
	return fmt.Sprintf("a frame of %d bytes, and frame_bytes_max allows %d to %d: see %s",
		e.Bytes, wire.FrameBytesMin, e.Max, manual.Page("protocol.md"))
}

// logRefusal reports that the limit with the given configuration key was exceeded.
func (s *Server) logRefusal(setting, message string) {
	if s.options.Refused != nil {
		s.options.Refused(setting, message)
	}
}
