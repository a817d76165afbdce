package netio

import (
	"fmt"
	"log/slog"

	"github.com/panjf2000/gnet/v2"
)

// Transport wraps the server's event handler, to serve connections that are not sockets. If
// Options.Addr is empty, it must also provide the event loops, as the simulation does.
type Transport func(gnet.EventHandler) gnet.EventHandler

// startLoops starts the event loops, without connections.
func (s *Server) startLoops() error {
	var handler gnet.EventHandler = &events{Server: s}
	if s.options.Transport != nil {
		handler = s.options.Transport(handler)
	}
	if s.options.Addr == "" {
		return nil
	}
	// gnet's client mode runs loops without a listener.
	engine, err := gnet.NewClient(handler,
		gnet.WithNumEventLoop(s.options.Loops),
		gnet.WithTCPNoDelay(gnet.TCPDelay), // leave the socket's existing setting unchanged
		gnet.WithLogger(engineLog{s.options.Logger}),
	)
	if err != nil {
		return err
	}
	s.engine = engine
	return engine.Start()
}

// engineLog forwards gnet's log to slog. Errors become warnings, because each concerns only one
// socket.
type engineLog struct{ *slog.Logger }

func (l engineLog) Debugf(format string, args ...any) { l.say(l.Debug, format, args) }
func (l engineLog) Infof(format string, args ...any)  { l.say(l.Debug, format, args) }
func (l engineLog) Warnf(format string, args ...any)  { l.say(l.Debug, format, args) }
func (l engineLog) Errorf(format string, args ...any) { l.say(l.Warn, format, args) }
func (l engineLog) Fatalf(format string, args ...any) { l.say(l.Error, format, args) }

func (l engineLog) say(at func(string, ...any), format string, args []any) {
	at("event loop message", "text", fmt.Sprintf(format, args...))
}
