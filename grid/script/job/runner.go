package job

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/steplog"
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

// Runner runs steps on one node. It is safe for concurrent use.
type Runner struct {
	Calls Calls
	Clock clock.Clock
	// OnlyTasks makes RunNext skip all jobs other than MatchTask.
	OnlyTasks bool
	// Past keeps RunNext from repeating a job after a rollback. It may be nil.
	Past *steplog.Past
}

// ErrInterrupted means that a step did not finish and will run again, without counting as a
// failure. Its function may return or wrap it if the step could not start.
var ErrInterrupted = errors.New("the job was interrupted and will resume")

// RunNext claims an available job, runs one attempt of it with Run, and returns the job. It returns
// nil if no job is available, or if the given modules version is not the active one. The error
// comes from the function or from the grid.
func (r Runner) RunNext(
	ctx context.Context, version uint64, do func(context.Context, Job) error,
) (*Job, error) {
	c, err := r.claim(ctx, version)
	if c == nil {
		return nil, err
	}
	leased, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r.Clock.AfterFunc(renewEvery, func() { c.renew(leased, stop) })
	if mayRun, err := c.checkPast(leased); !mayRun {
		return &c.Job, err
	}
	journal, err := c.openJournal(leased)
	if err != nil {
		return &c.Job, fmt.Errorf("%w: read its history: %w", ErrInterrupted, err)
	}
	failed := r.Run(WithStep(leased, c.step), journal, version,
		func(ctx context.Context) error { return do(ctx, c.Job) })
	unsaved, isExtended := bytes.CutPrefix(journal.Entries, c.stored)
	if errors.Is(failed, errWaited) && isExtended && !c.isTorn {
		// Without its last answer, a function that writes after its time limit would never advance.
		_ = c.appendHistory(leased, unsaved) // it resumes in any case
	}
	if errors.Is(failed, ErrInterrupted) {
		return &c.Job, failed
	}
	if failed == nil {
		c.logEnd(ctx, journal)
	}
	if err := c.end(ctx, journal, failed); err != nil {
		return &c.Job, fmt.Errorf("%w: end it: %w", ErrInterrupted, err)
	}
	return &c.Job, failed
}

// claim is a runner's lease on a job.
type claim struct {
	*retrier
	Job
	leaseID
	step   *Step  // nil below stepLevel
	pieces uint64 // number of chunks in the job's stored history
	stored []byte // the complete entries in those chunks
	isTorn bool   // the chunks may end with a part of an entry
}

// end reports the outcome of an attempt. Without a failure, the job is over for good.
func (c *claim) end(ctx context.Context, journal *Journal, failed error) error {
	end := endCommand{leaseID: c.leaseID}
	if failed != nil {
		end.failed = true
		end.failure = FailureText(failed)
		same := commonPrefix(c.stored, journal.Entries)
		// If the change does not fit into a command, the next attempt resumes as after a crash.
		if tail := journal.Entries[same:]; len(tail) <= pieceBytes {
			end.cut = uint64(len(c.stored) - same)
			end.tail = tail
		}
	}
	_, err := c.command(ctx, kindEnd, appendEndCommand(nil, end))
	return err
}

func commonPrefix(a, b []byte) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}

// claim leases the next available job, or returns nil if there is none. It first checks for a job
// with a read-only query, so that an idle cluster writes nothing.
func (r Runner) claim(ctx context.Context, version uint64) (*claim, error) {
	ctx, cancel := context.WithTimeout(ctx, lease)
	defer cancel()
	hasSteps := r.Calls.AtLevel(stepLevel)
	if r.OnlyTasks && !hasSteps {
		return nil, nil
	}
	due, err := call.Query[call.BoolReply](ctx, r.Calls, home(), kindDue,
		dueQuery{version, r.Clock.Micros(), r.OnlyTasks})
	if err != nil || !due.Yes {
		return nil, err
	}
	command := claimCommand{version: version, onlyTasks: r.OnlyTasks}
	if hasSteps {
		seed := make([]byte, len(Step{}.Seed))
		r.Calls.Random(seed)
		command.seed = string(seed)
	}
	got, err := call.Reply[claimReply](
		r.Calls.Repeat(ctx, home(), kindClaim, appendClaimCommand(nil, command)))
	if err != nil || got.id == 0 {
		return nil, err
	}
	c := &claim{retrier: &retrier{Runner: r}, Job: Job{got.handler, got.subject, got.at, got.data},
		leaseID: leaseID{got.id, got.stamp}, pieces: got.pieces}
	if got.seed != "" {
		c.step = &Step{Now: time.UnixMicro(got.started), Failures: got.failures}
		copy(c.step.Seed[:], got.seed)
	}
	return c, nil
}

// openJournal returns a journal that the queue's slot stores. The context ends with the lease.
func (c *claim) openJournal(leased context.Context) (*Journal, error) {
	entries, err := c.readHistory(leased)
	if err != nil {
		return nil, err
	}
	c.stored = slices.Clip(entries)
	store := func(added []byte) error {
		err := c.appendHistory(leased, added)
		c.isTorn = err != nil
		switch {
		case err == nil:
			c.stored = append(c.stored, added...)
		case fault.CodeOf(err) == fault.ResourceExhausted && !isTransient(err):
			return fault.New(fault.OutOfRange, "%s", fault.Of(err).Message)
		}
		return err
	}
	owner, _ := c.logName()
	return &Journal{ID: c.clientID(), Owner: c.Past.Owner(owner), Entries: entries, Store: store,
		IsOwner: func() bool { return leased.Err() == nil }, isNeverRetried: c.step == nil}, nil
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
