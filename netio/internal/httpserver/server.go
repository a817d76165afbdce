// Package httpserver parses HTTP/1.1 requests and runs their handlers, without doing any I/O. An
// event loop feeds a connection's input to an Exchange until a request is complete. A pooled
// goroutine then runs the handler, and the loop sends the buffered response (see
// docs/internals/decisions/0022-http-loop.md).
//
// The header parser and the handler interface come from net/http; simple.go adds a fast path for
// ordinary headers. A request's context is never cancelled. Statuses without a body (1xx, 204, 304)
// are not supported. HTTP/2 requests reach the same handler through http2.go.
//
// Server.mu guards the idle goroutines. No other lock is taken under it.
package httpserver

import (
	"bytes"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"sync"
)

// idleWorkersMax is how many goroutines are kept for later requests. Reusing a goroutine saves
// growing a new stack.
const idleWorkersMax = 512

// Options configures New. All fields are required.
type Options struct {
	Handler http.Handler
	Paths   []string // path prefixes to serve
	// BodyBytesMax is the size limit of a request body. A larger body is not received, and the
	// handler gets an *http.MaxBytesError when it reads.
	BodyBytesMax int
	Logger       *slog.Logger
}

// Server runs HTTP handlers for event loops. A nil one serves nothing.
type Server struct {
	options Options
	dates   dates

	mu     sync.Mutex
	idle   []chan *Exchange // one channel per idle goroutine, most recently used last
	closed bool
}

// New returns a server. Close ends its goroutines.
func New(o Options) *Server { return &Server{options: o} }

// Serves reports whether the path starts with one of the prefixes in Options.Paths.
func (s *Server) Serves(path []byte) bool {
	return s != nil && slices.ContainsFunc(s.options.Paths, func(prefix string) bool {
		return bytes.HasPrefix(path, []byte(prefix))
	})
}

// Handle runs the handler for x's request on the calling goroutine.
func (s *Server) Handle(x *Exchange) {
	defer func() {
		if cause := recover(); cause != nil {
			x.Panicked = true
			s.options.Logger.Error("panic while serving an HTTP request",
				"cause", cause, "stack", string(debug.Stack()))
		}
	}()
	s.options.Handler.ServeHTTP(&x.response, x.Request)
}

// Start runs the handler for x's request on another goroutine, which then calls the function that
// was passed to NewExchange. The caller limits how many handlers run at once.
func (s *Server) Start(x *Exchange) {
	s.mu.Lock()
	last := len(s.idle) - 1
	if last < 0 {
		s.mu.Unlock()
		go s.work(x)
		return
	}
	worker := s.idle[last]
	s.idle = s.idle[:last]
	s.mu.Unlock()
	worker <- x
}

// work handles x and later requests, until the goroutine is no longer needed.
func (s *Server) work(x *Exchange) {
	for next := make(chan *Exchange, 1); x != nil; x = <-next {
		s.Handle(x)
		s.mu.Lock()
		if s.closed || len(s.idle) == idleWorkersMax {
			close(next)
		} else {
			s.idle = append(s.idle, next)
		}
		s.mu.Unlock()
		x.handled()
	}
}

// Close ends the idle goroutines. The others end when their handlers return.
func (s *Server) Close() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, worker := range s.idle {
		close(worker)
	}
	s.idle, s.closed = nil, true
}
