package job

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// Queued describes a job in the queue.
//
//codec:generate reply
type Queued struct {
	ID          uint64
	Job         Job
	IsUnsettled bool
	Failure     string // the error of the latest attempt that has failed
}

// The errors for a job that an operator has named.
var (
	errNoJob = fault.New(fault.NotFound,
		"there is no such job: it has succeeded, or was discarded")
	errNotUnsettled = fault.New(fault.FailedPrecondition,
		"the job is not unsettled: it is running, or about to run")
)

//codec:generate command
type jobID struct{ id uint64 }

//codec:generate command
type listQuery struct{ after, limit uint64 }

// Page is a part of the unsettled jobs.
//
//codec:generate reply
type Page struct {
	Jobs    []Queued
	HasMore bool
}

// ListUnsettled returns up to limit unsettled jobs whose IDs follow after, in order of their IDs.
func ListUnsettled(ctx context.Context, calls grid.Calls, after uint64, limit int) (Page, error) {
	if !calls.AtLevel(stepLevel) {
		return Page{}, nil
	}
	return call.Query[Page](ctx, calls, home(), kindList, listQuery{after, uint64(limit)})
}

// Find returns a job in any state, or NOT_FOUND.
func Find(ctx context.Context, calls grid.Calls, id uint64) (Queued, error) {
	if !calls.AtLevel(stepLevel) {
		return Queued{}, errNoJob
	}
	return call.Query[Queued](ctx, calls, home(), kindFind, jobID{id})
}

// Retry gives an unsettled job one more attempt, and does not wait for it. The job's earlier writes
// are not repeated. The error is FAILED_PRECONDITION if the job is not unsettled.
func Retry(ctx context.Context, calls grid.Calls, id uint64) error {
	_, err := calls.Command(ctx, home(), kindRetry, appendJobID(nil, jobID{id}))
	return err
}

// Discard deletes an unsettled job without running it again. It has the same errors as Retry.
func Discard(ctx context.Context, calls grid.Calls, id uint64) error {
	_, err := calls.Command(ctx, home(), kindDiscard, appendJobID(nil, jobID{id}))
	return err
}

// fail counts a failed attempt, and pauses the job or leaves it to an operator.
func (s *Jobs) fail(t *grid.Turn, w *waiting, c endCommand) {
	if _, has := s.index.turns.Get(w.Subject); has && w.Handler == TurnDue {
		s.remove(c.id) // the match has queued the same work again
		return
	}
	now := *w
	now.dropIncompleteEntry()
	now.replaceEnd(c.cut, c.tail)
	now.failures++
	if c.waits {
		now.failures = max(now.failures, AttemptsMax)
	}
	now.failure = c.failure
	now.claim = 0
	now.until = 0
	now.isUnsettled = now.failures >= AttemptsMax
	if !now.isUnsettled {
		now.until = t.Stamp + PauseAfter(now.failures).Microseconds()
	}
	s.put(c.id, &now)
}

// replaceEnd replaces the last bytes of a history that has only complete entries.
func (w *waiting) replaceEnd(cut uint64, tail []byte) {
	keep := w.bytes - int(min(cut, uint64(w.bytes)))
	var kept []string
	w.bytes = 0
	for _, piece := range w.history {
		if n := min(len(piece), keep-w.bytes); n > 0 {
			kept = append(kept, piece[:n])
			w.bytes += n
		}
	}
	if len(tail) > 0 {
		kept = append(kept, string(tail))
		w.bytes += len(tail)
	}
	w.history = kept
	w.whole = len(kept)
}

func (s *Jobs) unsettledJob(id uint64) (*waiting, error) {
	w, found := s.byID.Get(id)
	switch {
	case !found:
		return nil, errNoJob
	case !w.isUnsettled:
		return nil, errNotUnsettled
	}
	return w, nil
}

// retry keeps the count of failures, so the next one makes the job unsettled again.
func (s *Jobs) retry(_ *grid.Turn, c jobID) error {
	w, err := s.unsettledJob(c.id)
	if err != nil {
		return err
	}
	now := *w
	now.isUnsettled = false
	s.put(c.id, &now)
	return nil
}

func (s *Jobs) discard(t *grid.Turn, c jobID) error {
	w, err := s.unsettledJob(c.id)
	if err != nil {
		return err
	}
	s.remove(c.id)
	w.sendReceipt(t)
	return nil
}

func (s *Jobs) find(q jobID) (Queued, error) {
	w, found := s.byID.Get(q.id)
	if !found {
		return Queued{}, errNoJob
	}
	return Queued{q.id, w.Job, w.isUnsettled, w.failure}, nil
}

func (s *Jobs) list(q listQuery) (page Page, _ error) {
	size := 0
	s.index.unsettled.Ascend(q.after+1, func(id uint64) bool {
		page.HasMore = uint64(len(page.Jobs)) >= q.limit || size >= pieceBytes
		if page.HasMore {
			return false
		}
		j, _ := s.find(jobID{id})
		page.Jobs = append(page.Jobs, j)
		size += len(j.Job.Subject) + len(j.Job.Data) + len(j.Failure)
		return true
	})
	return page, nil
}
