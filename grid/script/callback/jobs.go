package callback

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/grid/turn"
)

// boardJobs lists the job types that leaderboards and tournaments create.
var boardJobs = []string{job.BoardReset, job.TournamentEnd, job.TournamentReset}

// IsJob reports whether a function runs as a job, which has higher limits than other calls.
func IsJob(k nk.Key) bool {
	return k.Mode == job.Scheduled || k.Mode == turn.JobEnded || k.Mode == job.MatchTask ||
		slices.Contains(boardJobs, k.Mode)
}

// Plan returns the job handlers and schedules that the modules need.
func (s *Set) Plan() *job.Plan {
	p, modes := &job.Plan{}, make(map[string]bool)
	for k := range s.Registered {
		modes[k.Mode] = true
	}
	modes[turn.JobDue] = modes[nk.TurnMove]
	for _, handler := range slices.Concat(boardJobs, []string{turn.JobDue, turn.JobEnded}) {
		if modes[handler] {
			p.Handlers = append(p.Handlers, handler)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Schedules)) {
		p.Schedules = append(p.Schedules, job.Schedule{Name: name, Cron: s.Schedules[name]})
	}
	return p
}

// RunJob calls the function registered for a job, if any. It is the callback of job.Runner.
func (s *Set) RunJob(ctx context.Context, j job.Job) error {
	switch j.Handler {
	case turn.JobDue:
		return s.settle(ctx, j.Subject)
	case turn.JobEnded:
		return s.ended(ctx, j)
	case job.MatchTask:
		return s.task(ctx, j)
	case job.Scheduled:
		return s.runJob(ctx, j, j.Subject,
			func(vm nk.VM) ([]any, error) { return (&Due{At: j.At}).arguments(vm), nil })
	}
	return s.runJob(ctx, j, "", func(vm nk.VM) (_ []any, err error) {
		var due *Due
		if read := func() { due, err = s.boardDue(ctx, j) }; vm == nil {
			read()
		} else {
			vm.Wait(read)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", job.ErrInterrupted, err)
		}
		return due.arguments(vm), nil
	})
}

// task runs a match's task. Its function gets the task's data.
func (s *Set) task(ctx context.Context, j job.Job) error {
	name, _, _ := strings.CutLast(j.Subject, "/") // without the match's id
	if !s.Registered[nk.Key{Mode: j.Handler, Name: name}] {
		// The task is owed, so an operator must decide.
		return fmt.Errorf("the active version of the modules has no task %s", name)
	}
	return s.runJob(ctx, j, name,
		func(nk.VM) ([]any, error) { return []any{nk.JSON(j.Data)}, nil })
}

// Due describes a job to its function. For a schedule, only At is set.
type Due struct {
	At         int64 // in Unix seconds
	Board      *backend.Board
	Tournament *tournament.Tournament
}

func (d *Due) arguments(vm nk.VM) []any {
	switch {
	case d == nil:
		return nil
	case vm == nil:
		return []any{d}
	case d.Board != nil:
		return []any{nk.Leaderboard(d.Board), d.At}
	case d.Tournament != nil:
		return []any{nk.Tournament(d.Tournament), d.Tournament.Round.Closes,
			d.Tournament.Round.Reset}
	}
	return []any{d.At}
}

var errStripeOpen = errors.New("a stripe of the board still takes scores: its clock is behind")

// boardDue describes a leaderboard or tournament job. It returns nil if the board has been deleted.
// After an error, such as errStripeOpen, the job is interrupted and tried again.
func (s *Set) boardDue(ctx context.Context, j job.Job) (*Due, error) {
	// A resumed job must ask again, so the answer stays out of its history.
	closed, err := leaderboard.StripesClosed(job.WithoutHistory(ctx), s.Host.Calls, j.Subject, j.At)
	if err != nil {
		return nil, err
	}
	if !closed {
		return nil, errStripeOpen
	}
	r := leaderboard.InfoRequest{Board: j.Subject}
	info, err := backend.Do(ctx, s.backend(), leaderboard.Info, &r)
	switch {
	case err != nil:
		return nil, backend.IgnoreMissing(err)
	case j.Handler == job.BoardReset:
		return &Due{At: j.At, Board: &backend.Board{Name: j.Subject, InfoReply: info}}, nil
	case info.Tournament == nil || info.Tournament.Created >= j.At: // the tournament was replaced
		return nil, nil
	}
	// Give the function the tournament's state at the last second of the round, even if the job
	// runs much later.
	t := tournament.Tournament{Board: j.Subject, Info: info}.At(j.At - 1)
	return &Due{At: j.At, Tournament: &t}, nil
}

// runJob calls the script function registered for the job's type and the given name. The callback
// builds the function's arguments, and can return nil to skip the call.
func (s *Set) runJob(
	ctx context.Context, j job.Job, name string, arguments func(nk.VM) ([]any, error),
) error {
	defer s.logAnomalies(ctx, j)
	k := nk.Key{Mode: j.Handler, Name: name}
	if !s.Registered[k] {
		return checkNotBegun(ctx)
	}
	started, timedOut := false, false
	err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
		started = true
		args, err := arguments(vm)
		if err != nil || args == nil {
			return err
		}
		deadline := s.Host.Clock.Micros() + s.JobTime.Microseconds()
		_, err = run(k, 0, args...)
		// Detect a timeout from the clock, because the script may have caught the timeout error.
		timedOut = s.Host.Clock.Micros() >= deadline
		return err
	})
	if !started {
		return fmt.Errorf("%w: %w", job.ErrInterrupted, err)
	}
	if timedOut && job.ReplayOf(ctx).Waited {
		return fmt.Errorf("%w: its time ran out after it had waited for the grid or the database",
			job.ErrInterrupted)
	}
	return err
}

// checkNotBegun returns the result of a job whose function a deploy has removed. That is no error,
// unless the job has already written or failed, so that someone may be unpaid.
func checkNotBegun(ctx context.Context) error {
	if n := job.ReplayOf(ctx).Before; n > 0 {
		return fmt.Errorf("it has made %d writes, and its function is gone", n)
	}
	if step := job.StepOf(ctx); step != nil && step.Failures > 0 {
		return errors.New("it has failed before, and its function is gone")
	}
	return nil
}

// logAnomalies logs a resumed job that made different writes, which may need a correction.
func (s *Set) logAnomalies(ctx context.Context, j job.Job) {
	c := job.ReplayOf(ctx)
	log := s.Host.Log.With("job", j.Handler, "of", j.Subject, "due", time.Unix(j.At, 0).UTC())
	if c.Reloaded {
		log.Warn("a job resumed with a different version of the modules",
			"writes_before", c.Before)
	}
	if c.Inexact+c.Late+c.Left > 0 {
		log.Warn("a replayed job made different writes than its earlier run",
			"writes_before", c.Before, "inexact", c.Inexact, "late", c.Late,
			"late_refused", c.Refused, "left", c.Left)
	}
}
