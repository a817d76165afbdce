package requests

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Options configures New.
type Options struct {
	Running context.Context // done once the event loops have stopped
	Ops     []grid.Op       // the requests that are served
	Calls   *call.Client    // executes operations for all client protocols
	Logger  *slog.Logger
	FanOut  *broadcast.FanOut
	Matches func() Matches // called once for each loop; optional
	Relays  func() Relays  // called once for each loop; optional

	PendingMax     int           // limit on a connection's unanswered requests
	ReconnectAfter time.Duration // minimum reconnect delay for flooding clients
	Timeout        time.Duration // time limit for a blocking operation, function or hook
}

// Server holds the request handling state shared by all loops.
type Server struct {
	options Options
	ops     []*grid.Op // indexed by request kind
	rates   atomic.Pointer[Rates]
	workers *conns.Workers // run blocking operations, hooks and slow reads
}

// Rates holds the per-connection and per-user rate limits.
type Rates struct{ Session, User rate.Limit }

// New returns a Server for c's connections, initially without rate limits.
func New(c *conns.Server, o Options) *Server {
	s := &Server{options: o, ops: opTable(o.Ops), workers: c.NewWorkers(BlockedMax)}
	s.SetRates(new(Rates))
	return s
}

// SetRates replaces the rate limits for later requests. It is safe for concurrent use.
func (s *Server) SetRates(r *Rates) { s.rates.Store(r) }

// Waiting returns the number of jobs that wait for a worker.
func (s *Server) Waiting() int { return s.workers.Waiting() }

// Wait waits for the workers, which end with the event loops.
func (s *Server) Wait() { s.workers.Wait() }

// op returns the operation for kind, or nil.
func (s *Server) op(kind grid.Kind) *grid.Op {
	if int(kind) >= len(s.ops) {
		return nil
	}
	return s.ops[kind]
}

// opTable returns the operations indexed by request kind.
func opTable(ops []grid.Op) []*grid.Op {
	size := 0
	for i := range ops {
		size = max(size, int(ops[i].Kind)+1)
	}
	table := make([]*grid.Op, size)
	for i := range ops {
		op := ops[i]
		table[op.Kind] = &op
	}
	return table
}
