package admin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/thronggrid/throng/netio/credential"
)

// Server is the admin HTTP server. It runs until Shutdown is called, and is safe for concurrent
// use.
type Server struct {
	options  Options
	listener net.Listener
	http     http.Server
	metrics  http.Handler
	ended    chan struct{}
	tokens   credential.Accepted

	staffRequests atomic.Int32 // requests of staff and named keys that are in progress
	contention    contention
}

// Start listens on o.Addr and serves in the background.
func Start(o Options) (*Server, error) {
	if err := o.validate(); err != nil {
		return nil, fmt.Errorf("invalid admin server options: %w", err)
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	metrics, err := newMetrics(&o.Node)
	if err != nil {
		return nil, fmt.Errorf("set up metrics: %w", err)
	}
	l, err := net.Listen("tcp", o.Addr)
	if err != nil {
		return nil, err
	}
	s := &Server{options: o, listener: l, metrics: metrics, ended: make(chan struct{})}
	s.SetTokens(o.Token)
	s.http = http.Server{
		Handler:           s,
		ReadHeaderTimeout: ReadTimeout,
		ReadTimeout:       ReadTimeout,
		WriteTimeout:      WriteTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    HeadBytesMax,
		ConnContext:       withConn,
		ErrorLog:          slog.NewLogLogger(o.Logger.Handler(), slog.LevelDebug),
		// By default, net/http would answer "OPTIONS *" without checking the token.
		DisableGeneralOptionsHandler: true,
	}
	go s.run()
	return s, nil
}

func (s *Server) run() {
	defer close(s.ended)
	err := s.http.Serve(newConnLimiter(s.listener, ConnectionsMax))
	if !errors.Is(err, http.ErrServerClosed) {
		s.options.Logger.Error("the admin HTTP server stopped unexpectedly", "error", err)
	}
}

// SetTokens replaces the accepted admin tokens. The argument has one token per line.
func (s *Server) SetTokens(tokens string) { s.tokens.Set(tokens) }

// Addr returns the address that the server is listening on.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Shutdown stops the server. Requests in progress are aborted after stopTimeout or when ctx ends.
func (s *Server) Shutdown(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if err != nil && ctx.Err() != nil {
		err = s.http.Close()
	}
	<-s.ended
	if err != nil {
		return fmt.Errorf("stop the HTTP port: %w", err)
	}
	return nil
}
