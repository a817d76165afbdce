// Package httpserver lets net/http serve connections that have begun on event loops.
//
// An HTTP request may wait, and an event loop must not: so a loop that sees one hands its socket
// over, with the bytes that it has read. Each connection has a goroutine and buffers then, which
// players' sockets have not, so there are at most ConnectionsMax. When there are as many, the one
// that has been idle for the longest time makes room.
//
// A connection keeps its Place in all limits until it ends. A request to speak WebSocket takes it
// back to an event loop, also when others came before on the same connection (upgrade.go).
//
// The mutex of a Server guards what it counts; nothing else is locked under it.
package httpserver

import (
	"bytes"
	"container/list"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/panjf2000/gnet/v2"
)

const (
	// ConnectionsMax is how many connections may speak HTTP at a time.
	ConnectionsMax = 4096

	requestTimeout = 30 * time.Second // for a request to come whole, and for its answer to go
	idleTimeout    = 2 * time.Minute
	headerBytesMax = 16 << 10
	// stopTimeout is how long a stopping server waits for requests that are being answered.
	stopTimeout = 3 * time.Second
)

var (
	errTooMany  = errors.New("too many connections speak HTTP at the moment: try again")
	errNoSocket = errors.New("the server has no file for this request at the moment: try again")
	errStopping = errors.New("the server is shutting down: try again")
)

// Options are those of Start. All must be set.
type Options struct {
	Handler http.Handler
	Paths   []string // how the paths begin whose requests are served
	Addr    net.Addr // where clients connect
	Logger  *slog.Logger
}

// Server is an HTTP server whose connections come from event loops. A nil one serves nothing.
type Server struct {
	options Options
	http    http.Server
	in      *listener
	returns sync.WaitGroup // of connections, under way
	dates   dates

	mu   sync.Mutex
	shut bool
	open int
	idle list.List // of *conn: those between two requests, the oldest first
}

// Start returns a server, which serves connections until Shutdown or Close.
func Start(o Options) *Server {
	s := newServer(o)
	s.start()
	return s
}

func newServer(o Options) *Server {
	s := &Server{options: o, in: &listener{
		addr: o.Addr, conns: make(chan net.Conn, ConnectionsMax), closed: make(chan struct{})}}
	s.http = http.Server{Handler: http.HandlerFunc(s.serve), ReadTimeout: requestTimeout,
		WriteTimeout: 2 * requestTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: headerBytesMax, ConnState: s.noteState, ConnContext: withConn,
		ErrorLog: slog.NewLogLogger(o.Logger.Handler(), slog.LevelWarn)}
	return s
}

func (s *Server) start() {
	go func() { _ = s.http.Serve(s.in) }() // ends with the listener
}

// Serves reports whether a request for a path is served.
func (s *Server) Serves(path []byte) bool {
	return s != nil && begins(path, s.options.Paths)
}

func begins(path []byte, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool {
		return bytes.HasPrefix(path, []byte(p))
	})
}

// Take serves a connection of an event loop, which has read begun of it. The loop closes it then,
// and it leaves its place when it ends, or if this fails.
func (s *Server) Take(c gnet.Conn, begun []byte, p Place) error {
	if err := s.admit(); err != nil {
		p.Leave()
		return err
	}
	k := &conn{server: s, from: c.RemoteAddr(), begun: bytes.Clone(begun), place: p}
	if err := k.move(c); err != nil {
		k.end(false)
		s.options.Logger.Warn("an HTTP request cannot be served", "error", err)
		return errNoSocket
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shut {
		go k.Close() // which takes the lock
		return nil
	}
	s.in.conns <- k // has room for all that are open
	return nil
}

// admit counts a connection. When there are as many as there may be, the one that has been idle
// for the longest time makes room.
func (s *Server) admit() error {
	s.mu.Lock()
	oldest := s.idle.Front()
	switch {
	case s.shut:
		s.mu.Unlock()
		return errStopping
	case s.open >= ConnectionsMax && oldest == nil:
		s.mu.Unlock()
		return errTooMany
	case s.open < ConnectionsMax:
		oldest = nil
	default:
		s.idle.Remove(oldest).(*conn).idle = nil
	}
	s.open++
	s.mu.Unlock()
	if oldest != nil {
		go oldest.Value.(*conn).Close() // over TLS it says goodbye, which may take a while
	}
	return nil
}

// release counts the end of a connection.
func (s *Server) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open--
}

// noteState follows which connections are idle.
func (s *Server) noteState(c net.Conn, state http.ConnState) {
	k := c.(*conn)
	s.mu.Lock()
	defer s.mu.Unlock()
	if k.idle != nil {
		s.idle.Remove(k.idle)
		k.idle = nil
	}
	if state == http.StateIdle {
		k.idle = s.idle.PushBack(k)
	}
}

// KeepAlive lets clients ask again on their connections, or has them connect anew, elsewhere,
// after the requests that are being answered.
func (s *Server) KeepAlive(is bool) {
	if s != nil {
		s.http.SetKeepAlivesEnabled(is)
	}
}

// Shutdown waits for the requests that are being answered, for a while.
func (s *Server) Shutdown(ctx context.Context) {
	if s == nil {
		return
	}
	s.refuse()
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	if s.http.Shutdown(ctx) != nil {
		_ = s.http.Close()
	}
}

// Close cuts off all connections.
func (s *Server) Close() {
	if s != nil {
		s.refuse()
		_ = s.http.Close()
	}
}

// refuse takes no more connections, and returns none any more to event loops, which may end now.
func (s *Server) refuse() {
	s.mu.Lock()
	s.shut = true
	s.mu.Unlock()
	s.returns.Wait()
}
