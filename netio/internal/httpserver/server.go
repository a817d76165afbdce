// Package httpserver serves HTTP/1.1 on connections accepted by event loops.
//
// HTTP handlers may block and event loops must not, so a loop hands over the socket and the bytes
// it has read. Each connection then needs a goroutine and buffers, so there are at most
// ConnectionsMax. At the limit, the longest-idle connection is evicted.
//
// Parsing and the handler interface come from net/http, but the serving loop is custom (see
// docs/internals/decisions/0022-http-loop.md). A request's context is never cancelled. A response
// is buffered until the handler returns, unless the handler sets Content-Length. Statuses without a
// body (1xx, 204, 304) are not supported.
//
// A connection counts towards all limits until it closes (see Place). A WebSocket upgrade returns
// it to an event loop, even after other requests (upgrade.go).
//
// Server.mu guards the set of connections. No other lock is taken under it.
package httpserver

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/panjf2000/gnet/v2"
)

const (
	// ConnectionsMax is the maximum number of open HTTP connections.
	ConnectionsMax = 4096

	requestTimeout = 30 * time.Second // time limit for reading a whole request
	answerTimeout  = time.Minute      // time limit for a request and its response together
	idleTimeout    = 2 * time.Minute
	headerBytesMax = 16 << 10
	// stopTimeout is how long a stopping server waits for requests that are being answered.
	stopTimeout = 3 * time.Second
)

var (
	errTooMany  = errors.New("too many HTTP connections: try again")
	errNoSocket = errors.New("the server is out of file descriptors: try again")
	errStopping = errors.New("the server is shutting down: try again")
)

// Options configures New. All fields are required.
type Options struct {
	Handler http.Handler
	Paths   []string // path prefixes to serve
	Logger  *slog.Logger
}

// Server is an HTTP server whose connections come from event loops. A nil one serves nothing.
type Server struct {
	options                     Options
	requestTimeout, idleTimeout time.Duration
	dates                       dates
	closes                      atomic.Bool    // keep-alive is disabled
	serving                     sync.WaitGroup // counts the goroutines that serve connections
	returns                     sync.WaitGroup // counts connections being returned to an event loop

	mu    sync.Mutex
	shut  bool
	conns map[*conn]struct{}
}

// New returns a server, which serves connections until Shutdown or Close.
func New(o Options) *Server {
	return &Server{options: o, requestTimeout: requestTimeout, idleTimeout: idleTimeout,
		conns: make(map[*conn]struct{})}
}

// Serves reports whether the path starts with one of the prefixes in Options.Paths.
func (s *Server) Serves(path []byte) bool {
	return s != nil && slices.ContainsFunc(s.options.Paths, func(prefix string) bool {
		return bytes.HasPrefix(path, []byte(prefix))
	})
}

// Take takes over a connection from an event loop, along with the bytes that the loop has already
// read. The loop must then close its own handle. p.Leave is called when the connection ends or Take
// fails.
func (s *Server) Take(from gnet.Conn, begun []byte, p Place) error {
	c := &conn{server: s, from: from.RemoteAddr().String(), begun: bytes.Clone(begun), place: p}
	err := c.move(from)
	if err != nil {
		s.options.Logger.Warn("an HTTP request cannot be served", "error", err)
		err = errNoSocket
	} else if err = s.admit(c); err != nil {
		_ = c.socket.Close()
	}
	if err != nil {
		p.Leave()
	}
	return err
}

// admit starts serving c, evicting the longest-idle connection if the limit is reached.
func (s *Server) admit(c *conn) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shut {
		return errStopping
	}
	for len(s.conns) >= ConnectionsMax {
		var oldest *conn
		since := int64(math.MaxInt64)
		for c := range s.conns {
			if idle := c.idle.Load(); idle > 0 && idle < since {
				oldest, since = c, idle
			}
		}
		if oldest == nil {
			return errTooMany
		}
		s.dismiss(oldest)
	}
	s.conns[c] = struct{}{}
	s.serving.Go(c.serve)
	return nil
}

// dismiss closes a connection if it is idle. The caller holds mu.
func (s *Server) dismiss(c *conn) {
	if idle := c.idle.Load(); idle > 0 && c.idle.CompareAndSwap(idle, dismissed) {
		delete(s.conns, c)
		go c.Close() // sending a TLS close alert may block
	}
}

// release unregisters a connection.
func (s *Server) release(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, c)
}

// KeepAlive enables or disables connection reuse. Disabling it closes idle connections now and busy
// ones after their response, so that clients reconnect elsewhere.
func (s *Server) KeepAlive(is bool) {
	if s == nil {
		return
	}
	if s.closes.Store(!is); is {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.conns {
		s.dismiss(c)
	}
}

// Shutdown waits up to stopTimeout for requests in progress and then closes all connections.
func (s *Server) Shutdown(ctx context.Context) {
	if s == nil {
		return
	}
	s.refuse()
	s.KeepAlive(false)
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	go func() {
		s.serving.Wait()
		cancel()
	}()
	<-ctx.Done()
	s.Close()
}

// Close cuts off all connections.
func (s *Server) Close() {
	if s == nil {
		return
	}
	s.refuse()
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.conns {
		_ = c.socket.Close()
	}
}

// refuse stops all transfers of connections to and from the event loops. Once it returns, the loops
// may stop.
func (s *Server) refuse() {
	s.mu.Lock()
	s.shut = true
	s.mu.Unlock()
	s.returns.Wait()
}
