package job

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// retrier repeats the calls of one run until they get a reply.
type retrier struct {
	Runner
	waited atomic.Bool // a call had to be retried
}

// unanswered wraps the error of a call whose outcome is still unknown.
type unanswered struct{ error }

func (e unanswered) Unwrap() error { return e.error }

// givenUp wraps a transient error that the step's function gets; see Journal.IsImpatient.
type givenUp struct{ error }

func (e givenUp) Unwrap() error { return e.error }

var errNoTimeLeft = givenUp{fault.New(fault.DeadlineExceeded, "no time is left for the call")}

// ErrUnanswered ends a step's wait for a match, which may be waiting for that step.
var ErrUnanswered = &fault.Error{Code: fault.Aborted, Unknown: true, Reason: "match.no_answer",
	Message: "the match has not answered in time, and may yet handle the signal"}

// tryMax is the timeout of one attempt of a call.
const tryMax = 10 * time.Second

// retry repeats a call until it succeeds or fails permanently. If ctx ends during the retries, the
// outcome is unknown and the error is wrapped in the type unanswered.
func (r *retrier) retry(
	ctx context.Context, send func(context.Context) ([]byte, error),
) ([]byte, error) {
	for lastErr := error(nil); ; {
		try, cancel := context.WithTimeout(ctx, tryMax)
		reply, err := send(try)
		cancel()
		switch {
		case err == nil || !isTransient(err):
			return reply, err
		case ctx.Err() != nil && lastErr == nil:
			return nil, err // the job's time limit expired before any retry
		case ctx.Err() != nil:
			return nil, unanswered{lastErr}
		}
		lastErr = err
		r.waited.Store(true)
		_ = clock.Sleep(ctx, r.Clock, retryDelay)
	}
}

// isTransient reports whether a step should repeat a call that has failed.
func isTransient(err error) bool {
	e := fault.Of(err)
	if e.Code == fault.Internal || ReplyDropped(err) || errors.Is(err, grid.ErrForgotten) {
		return false
	}
	if errors.Is(err, ErrUnanswered) || errors.As(err, new(givenUp)) {
		return false
	}
	return e.IsTransient()
}

// ReplyDropped reports whether err means that a job's write succeeded but its reply is lost. The
// job should continue. This happens when a write is resent after a runner crashed, and the original
// reply was too large for the slot to store for retries.
func ReplyDropped(err error) bool { return errors.Is(err, grid.ErrDropped) }
