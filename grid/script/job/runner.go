package job

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// Calls is the part of call.Client that a Runner needs.
type Calls interface {
	grid.Calls
	// Changes reports whether an operation may modify data.
	Changes(kind grid.Kind) bool
	// AtLevel reports whether a feature level is active.
	AtLevel(level uint64) bool
	// CallNumbered calls an operation with an explicit request ID, so that a retry is applied only
	// once.
	CallNumbered(ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request,
		id grid.RequestID) ([]byte, error)
}

// Runner claims and runs jobs on one node. It is safe for concurrent use.
type Runner struct {
	Calls Calls
	Clock clock.Clock
}

// ErrInterrupted means that a job did not finish and will run again. The callback of RunNext may
// return or wrap it if the job could not start.
var ErrInterrupted = errors.New("the job was interrupted and will resume")

// RunNext claims the oldest available job, passes it to the callback, and returns the job. It
// returns nil if no job is available, or if the given modules version is not the active one. The
// error comes from the callback or from the grid.
//
// The callback must make its calls through WithHistory with the context that it receives, and must
// stop when that context ends.
func (r Runner) RunNext(
	ctx context.Context, version uint64, do func(context.Context, Job) error,
) (*Job, error) {
	c, err := r.claim(ctx, version)
	if c == nil {
		return nil, err
	}
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	j := &history{claim: c, stop: stop}
	r.Clock.AfterFunc(renewEvery, func() { c.renew(running, stop) })
	if err := j.load(running, version); err != nil {
		return &c.Job, fmt.Errorf("%w: read its history: %w", ErrInterrupted, err)
	}
	failed := do(context.WithValue(running, historyKey{}, j), c.Job)
	if running.Err() != nil {
		return &c.Job, fmt.Errorf("%w: %w", ErrInterrupted, context.Cause(running))
	}
	if errors.Is(failed, ErrInterrupted) {
		return &c.Job, failed
	}
	if _, err := c.command(running, kindEnd, appendLeaseID(nil, c.leaseID)); err != nil {
		return &c.Job, fmt.Errorf("%w: end it: %w", ErrInterrupted, err)
	}
	return &c.Job, failed
}

// claim is a runner's lease on a job.
type claim struct {
	Runner
	Job
	leaseID
	pieces  uint64      // number of chunks in the job's stored history
	dropped uint64      // jobs dropped from a full queue, for this runner to log
	waited  atomic.Bool // a call had to be retried
}

// claim leases the next available job, or returns nil if there is none. It first checks for a job
// with a read-only query, so that an idle cluster writes nothing.
func (r Runner) claim(ctx context.Context, version uint64) (*claim, error) {
	ctx, cancel := context.WithTimeout(ctx, lease)
	defer cancel()
	due, err := call.Query[call.BoolReply](ctx, r.Calls, home(), kindDue,
		dueQuery{version, r.Clock.Micros()})
	if err != nil || !due.Yes {
		return nil, err
	}
	c, err := call.Reply[claimReply](
		r.Calls.Repeat(ctx, home(), kindClaim, appendClaimCommand(nil, claimCommand{version})))
	if err != nil || c.id == 0 {
		return nil, err
	}
	return &claim{Runner: r, Job: Job{c.handler, c.subject, c.at}, leaseID: leaseID{c.id, c.stamp},
		pieces: c.pieces, dropped: c.dropped}, nil
}

// note renews the job's lease. If piece is not empty, it is also stored as the next chunk of the
// job's history.
func (c *claim) note(ctx context.Context, place uint64, piece []byte, last bool) error {
	body := appendNoteCommand(nil, noteCommand{c.leaseID, place, piece, last})
	_, err := c.command(ctx, kindNote, body)
	return err
}

// renew renews the lease periodically, until the job ends or another runner takes it over.
func (c *claim) renew(running context.Context, stop context.CancelCauseFunc) {
	if running.Err() != nil {
		return
	}
	if err := c.note(running, 0, nil, false); err != nil {
		stop(err)
		return
	}
	c.Clock.AfterFunc(renewEvery, func() { c.renew(running, stop) })
}

func (c *claim) command(ctx context.Context, kind grid.Kind, body []byte) ([]byte, error) {
	return c.retry(ctx, func(ctx context.Context) ([]byte, error) {
		return c.Calls.Repeat(ctx, home(), kind, body)
	})
}

// unanswered wraps the error of a call whose outcome is still unknown.
type unanswered struct{ error }

func (e unanswered) Unwrap() error { return e.error }

// tryMax is the timeout of one attempt of a call.
const tryMax = 10 * time.Second

// retry repeats a call until it succeeds or fails permanently. If ctx ends during the retries, the
// outcome is unknown and the error is wrapped in the type unanswered.
func (c *claim) retry(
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
		c.waited.Store(true)
		_ = clock.Sleep(ctx, c.Clock, retryDelay)
	}
}

// isTransient reports whether an error is transient, so that a retry may succeed.
func isTransient(err error) bool {
	e := fault.Of(err)
	if e.Code == fault.Internal || ReplyDropped(err) || errors.Is(err, grid.ErrForgotten) {
		return false
	}
	return e.Retry > 0 || e.Unknown || e.Code == fault.Unavailable
}

// ReplyDropped reports whether err means that a job's write succeeded but its reply is lost. The
// job should continue. This happens when a write is resent after a runner crashed, and the original
// reply was too large for the slot to store for retries.
func ReplyDropped(err error) bool { return errors.Is(err, grid.ErrDropped) }
