// Package httpserver parses HTTP/1.1 requests and runs their handlers, without doing any I/O. An
// event loop feeds a connection's input to an Exchange until a request is complete. A pooled
// goroutine then runs the handler, and the loop sends the buffered response (see
// docs/internals/decisions/0022-http-loop.md).
//
// The header parser and the handler interface come from net/http; simple.go adds a fast path for
// ordinary headers. A request's context is never cancelled, so a handler uses Watch to notice that
// its client has gone. Statuses without a body (1xx, 204, 304) are not supported. HTTP/2 requests
// reach the same handler through http2.go.
//
// A request, its URL and its header map are reused, so a handler must copy them to keep them.
package httpserver

import (
	"cmp"
	"log/slog"
	"net/http"
	"runtime/debug"

	"github.com/thronggrid/throng/grid"
)

// Options configures New. All fields except Priorities are required.
type Options struct {
	Handler http.Handler
	Paths   []string // the API's path prefixes; see Serves
	// Priorities holds the priorities of requests by URL path. All others are ordinary.
	Priorities map[string]grid.Priority
	// BodyBytesMax is the size limit of a request body. A larger body is not received, and the
	// handler gets an *http.MaxBytesError when it reads.
	BodyBytesMax int
	Logger       *slog.Logger
}

// Server runs HTTP handlers for event loops. A nil one serves nothing.
type Server struct {
	options Options
	dates   dates
}

// New returns a server.
func New(o Options) *Server { return &Server{options: o} }

// Priority returns the priority of a request.
func (s *Server) Priority(r *http.Request) grid.Priority {
	return cmp.Or(s.options.Priorities[r.URL.Path], grid.Ordinary)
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
