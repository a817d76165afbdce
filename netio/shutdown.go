package netio

import (
	"context"
	"fmt"
)

// Shutdown stops the server gracefully. It rejects new connections and sends every client a goodbye
// frame. It then waits until pending requests are answered and the clients have disconnected.
//
// If ctx ends first, Shutdown closes the remaining connections and returns an error. Give ctx a
// deadline, because a write to a shard without a quorum never completes.
func (s *Server) Shutdown(ctx context.Context) error {
	s.conns.Leave()
	var err error
	select {
	case <-s.conns.Empty():
	case <-s.running.Done():
	case <-ctx.Done():
		open := s.conns.Counts.Open.Load()
		err = fmt.Errorf("shut down with %d connections still open: %w", open, ctx.Err())
	}
	s.stop()
	return err
}

// Isolate(true) closes all connections and rejects new ones until Isolate(false) is called. A node
// isolates itself when it loses contact with its cluster, because other nodes may take over its
// sessions.
func (s *Server) Isolate(isolated bool) { s.conns.Isolate(isolated) }
