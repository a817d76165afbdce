package job

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Calls is the part of call.Client that a Runner needs.
type Calls interface {
	grid.Calls
	// Changes reports whether an operation may modify data.
	Changes(kind grid.Kind) bool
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
	j := &history{retrier: c.retrier, stop: stop, client: c.clientID(), persist: c.appendHistory}
	j.course.Dropped = c.dropped
	r.Clock.AfterFunc(renewEvery, func() { c.renew(running, stop) })
	entries, err := c.readHistory(running)
	if err == nil {
		err = j.load(entries, version)
	}
	if err != nil {
		return &c.Job, fmt.Errorf("%w: read its history: %w", ErrInterrupted, err)
	}
	failed := do(context.WithValue(running, historyKey{}, j), c.Job)
	if running.Err() != nil {
		return &c.Job, fmt.Errorf("%w: %w", ErrInterrupted, context.Cause(running))
	}
	if errors.Is(failed, ErrInterrupted) {
		return &c.Job, failed
	}
	end := appendEndCommand(nil, endCommand{c.leaseID, failed != nil})
	if _, err := c.command(running, kindEnd, end); err != nil {
		return &c.Job, fmt.Errorf("%w: end it: %w", ErrInterrupted, err)
	}
	return &c.Job, failed
}

// claim is a runner's lease on a job.
type claim struct {
	*retrier
	Job
	leaseID
	pieces  uint64 // number of chunks in the job's stored history
	dropped uint64 // jobs dropped from a full queue, for this runner to log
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
	return &claim{retrier: &retrier{Runner: r}, Job: Job{c.handler, c.subject, c.at, c.data},
		leaseID: leaseID{c.id, c.stamp}, pieces: c.pieces, dropped: c.dropped}, nil
}

// clientID returns the client of the job's request IDs, which is the same in every run.
func (c *claim) clientID() (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], c.id)
	binary.BigEndian.PutUint64(id[8:], xxhash.Sum64(c.Job.Append(nil)))
	return id
}

// readHistory fetches the entries that earlier runs of the job have stored.
func (c *claim) readHistory(ctx context.Context) (entries []byte, _ error) {
	for place := range c.pieces {
		query := appendPieceQuery(nil, pieceQuery{c.id, place})
		r, err := call.Reply[pieceReply](c.retry(ctx, func(ctx context.Context) ([]byte, error) {
			return c.Calls.Query(ctx, home(), kindPiece, query)
		}))
		if err != nil {
			return nil, err
		}
		entries = append(entries, r.piece...)
	}
	return entries, nil
}

// appendHistory adds entries to the job's stored history. Without any, it only checks the lease.
func (c *claim) appendHistory(ctx context.Context, entries []byte) error {
	if len(entries) == 0 {
		return c.note(ctx, c.pieces, nil, true)
	}
	for len(entries) > 0 {
		n := min(len(entries), pieceBytes)
		if err := c.note(ctx, c.pieces, entries[:n], n == len(entries)); err != nil {
			return err
		}
		entries = entries[n:]
		c.pieces++
	}
	return nil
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
