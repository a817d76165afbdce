package netio

import (
	"context"
	"fmt"
	"time"
)

const (
	// Shutdown closes new and idle connections once none has been used for idleWait, or after
	// idleWaitMax.
	idleWait, idleWaitMax = 500 * time.Millisecond, 5 * time.Second
	// shutdownPoll is how often a stopping server checks its progress.
	shutdownPoll = 2 * time.Millisecond
)

// Working reports whether an HTTP handler, function or hook is running.
func (s *Server) Working() bool { return s.conns.Working() }

// AwaitRequests waits for a moment at which no HTTP handler, function or hook is running, or until
// ctx ends.
func (s *Server) AwaitRequests(ctx context.Context) {
	s.await(ctx, func() bool { return !s.conns.Working() })
}

// Shutdown stops the server gracefully. It closes the listeners, finishes the requests that it has
// received, and asks sockets to reconnect. It returns once the clients have disconnected.
//
// If ctx ends first, Shutdown closes the remaining connections and returns an error. Give ctx a
// deadline, because a write to a shard without a quorum never completes.
func (s *Server) Shutdown(ctx context.Context) (err error) {
	if ctx.Err() == nil {
		s.StopAccepting()
	}
	s.awaitBroadcasts(ctx)
	s.conns.Leave()
	s.awaitIdleUnused(ctx)
	s.conns.CloseIdle()
	if !s.await(ctx, s.conns.Empty) {
		open := s.conns.Counts.Open.Load()
		err = fmt.Errorf("shut down with %d connections still open: %w", open, ctx.Err())
	}
	s.stop()
	return err
}

// awaitBroadcasts lets queued pushes, such as a match's last message, precede the goodbyes. A busy
// server always has some, so the wait is limited.
func (s *Server) awaitBroadcasts(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	s.await(ctx, func() bool {
		b := s.fan.Stats()
		return b.Active+b.Waits == 0
	})
}

// awaitIdleUnused waits for as long as requests keep arriving on idle HTTP connections. Each
// request uses up its connection, so a busy proxy's pool is soon empty.
func (s *Server) awaitIdleUnused(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, idleWaitMax)
	defer cancel()
	idle, since := s.conns.Idle(), time.Now()
	s.await(ctx, func() bool {
		if now := s.conns.Idle(); now != idle {
			idle, since = now, time.Now()
		}
		return s.conns.Empty() || time.Since(since) >= idleWait
	})
}

// await waits until done returns true or the server has stopped. It returns false if ctx ends
// first.
func (s *Server) await(ctx context.Context, done func() bool) bool {
	for !done() && s.running.Err() == nil {
		if ctx.Err() != nil {
			return false
		}
		time.Sleep(shutdownPoll)
	}
	return true
}

// Isolate(true) closes all connections and rejects new ones until Isolate(false) is called. A node
// isolates itself when it loses contact with its cluster, because other nodes may take over its
// sessions.
func (s *Server) Isolate(isolated bool) { s.conns.Isolate(isolated) }
