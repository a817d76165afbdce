package sql

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// Bounds of the backoff after a serialization failure or a lost connection.
	pauseMin = time.Millisecond
	pauseMax = 200 * time.Millisecond
	// txTimeout is a transaction's timeout, including all retries.
	txTimeout = 10 * time.Second
	// refusedMax is how many failed connection attempts a transaction tolerates.
	refusedMax = 2
	// retryAfter is the retry delay suggested to clients when the database is unavailable.
	retryAfter = time.Second
)

// errLate is the cause of a context that has exceeded txTimeout.
var errLate = errors.New("the database has not answered in time")

// run executes f in a transaction and retries transient errors. It is read-only if needs is nil.
func (s *Store) run(ctx context.Context, needs *needs, f func(*tx) error) error {
	within, cancel := s.withTimeout(ctx)
	defer cancel(nil)
	all, err := s.shapes(within)
	if err != nil {
		return s.explain(&tx{broken: err})
	}
	refused := 0  // attempts that found no server that accepts writes
	long := false // true once a View is known to read more than once
	noCopy := s.noCopy.Load()
	var waitUntil int64 // the end of the wait for a move to another server, in µs
	for pause := pauseMin; ; pause = min(2*pause, pauseMax) {
		x := &tx{Attempt: record.NewAttempt(ctx), ctx: within, store: s,
			shapes: all, needs: needs, long: long, noCopy: noCopy}
		err := x.do(f)
		switch {
		case x.broken == nil: // no database error
			if s.away.Load() && s.away.CompareAndSwap(true, false) {
				s.options.Logger.Info("the database answers again")
			}
			return err
		case ctx.Err() != nil && !x.unknown:
			return record.Interrupted(ctx)
		case x.unknown || within.Err() != nil:
			return s.explain(x)
		case errors.Is(x.broken, errReadAgain):
			long = true
		case x.restarts():
		case errors.Is(x.broken, errNotCopied):
			noCopy = true
		case classify(x.broken) == misdirected:
			waitUntil = cmp.Or(waitUntil, s.noteRefusal())
			if s.options.Clock.Micros() >= waitUntil {
				return s.explain(x)
			}
			s.rest(within, pause)
		default:
			kind := classify(x.broken)
			if kind == unreachable {
				refused++
			}
			// If the server is at its connection limit, retry briefly, because a connection may be
			// about to close.
			if kind == permanent || refused > refusedMax || kind == full && pause == pauseMax {
				return s.explain(x)
			}
			s.rest(within, pause/2+time.Duration(s.options.Random(int64(pause))))
			if kind == busy && errors.Is(context.Cause(within), errLate) {
				return s.explain(x) // stop now; another attempt would only report a timeout
			}
		}
	}
}

// withTimeout returns a context that ends when the database takes too long.
func (s *Store) withTimeout(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := s.options.Clock.AfterFunc(txTimeout, func() { cancel(errLate) })
	return ctx, func(cause error) {
		timer.Stop()
		cancel(cause)
	}
}

func (s *Store) rest(ctx context.Context, d time.Duration) {
	_ = clock.Sleep(ctx, s.options.Clock, d)
}

// explain logs a transaction's database error and converts it to an error for clients.
func (s *Store) explain(x *tx) error {
	e := &fault.Error{Code: fault.Unavailable, Retry: retryAfter, Unknown: x.unknown,
		Message: "the database does not answer: nothing was stored; retry later"}
	switch classify(x.broken) {
	case permanent:
		s.options.Logger.Error("the database rejected a transaction", "error", x.broken)
		return fault.New(fault.Internal, "the database rejected the request; see the server's log")
	case conflict:
		e.Code, e.Message = fault.Aborted, "too many concurrent changes to the same data: "+
			"nothing was stored; retry later"
	case busy:
		s.options.Logger.Warn("the database is too busy for a transaction", "error", x.broken)
		e.Message = "the database is busy: nothing was stored; retry later"
	default:
		if !s.away.Swap(true) {
			s.options.Logger.Warn("the database does not answer", "error", x.broken)
		}
		if x.unknown {
			e.Message = "the database does not answer: the write may or may not have been stored"
		}
	}
	return e
}
