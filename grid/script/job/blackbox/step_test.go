package job_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
)

func newPayday(t *testing.T) *world {
	w := newWorld(t, job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}})
	w.pass(time.Minute)
	return w
}

// attempt runs the next job, if there is one, and restores all slots from their snapshots.
func (w *world) attempt(do func(context.Context, job.Job) error) (ran bool, _ error) {
	j, err := job.Runner{Calls: w.calls, Clock: w}.RunNext(context.Background(), 1, do)
	if err := w.shards.Freeze()(); err != nil {
		w.Fatal(err)
	}
	return j != nil, err
}

func TestFailingJobPaysOnceAndWaitsForAnOperator(t *testing.T) {
	w := newPayday(t)
	ctx, calls := t.Context(), job.WithHistory(w.calls)
	winner, sponsor := grid.ID{1}, grid.ID{2}
	surroundings := map[job.Step]bool{}
	pay := func(ctx context.Context, _ job.Job) error {
		step := job.StepOf(ctx)
		surroundings[job.Step{Now: step.Now, Seed: step.Seed}] = true
		if _, err := coins(ctx, calls, winner, 10, ""); err != nil {
			return err
		}
		_, err := coins(ctx, calls, sponsor, -10, "")
		return err
	}
	for failures := 1; failures <= job.AttemptsMax; failures++ {
		if ran, err := w.attempt(pay); !ran || err == nil || errors.Is(err, job.ErrInterrupted) {
			t.Fatalf("attempt %d: %t, %v", failures, ran, err)
		}
		w.pass(job.PauseAfter(failures) - 100*time.Millisecond)
		slottest.Equal(t, len(w.runAll(1)), 0)
		w.pass(200 * time.Millisecond)
	}
	w.pass(24 * time.Hour)
	slottest.Equal(t, len(w.runAll(1)), 1) // the schedule goes on
	page, err := job.ListUnsettled(ctx, w.calls, 0, 10)
	if err != nil || len(page.Jobs) != 1 || page.Jobs[0].Failure == "" {
		t.Fatalf("got %+v, %v", page, err)
	}

	id := page.Jobs[0].ID
	_, err = coins(ctx, w.calls, sponsor, 15, "")
	slottest.Must(t, errors.Join(err, job.Retry(ctx, w.calls, id)))
	slottest.Equal(t, fault.CodeOf(job.Discard(ctx, w.calls, id)), fault.FailedPrecondition)
	_, err = w.attempt(pay)
	slottest.Must(t, err)
	slottest.Equal(t, fault.CodeOf(job.Retry(ctx, w.calls, id)), fault.NotFound)
	won, _ := coins(ctx, w.calls, winner, 0, "")
	left, _ := coins(ctx, w.calls, sponsor, 0, "")
	slottest.Equal(t, [3]int64{won, left, int64(len(surroundings))}, [3]int64{10, 5, 1})
}

func TestJobOfLevelSevenIsRetriedAfterTheUpgrade(t *testing.T) {
	w := newPayday(t)
	w.shards.SetLevel(7)
	calls := job.WithHistory(w.calls)
	for _, result := range []error{job.ErrInterrupted, errors.New("no"), nil} {
		ran, err := w.attempt(func(ctx context.Context, _ job.Job) error {
			_, err := coins(ctx, calls, grid.ID{1}, 10, "")
			return errors.Join(err, result)
		})
		if !ran || !errors.Is(err, result) {
			t.Fatalf("got %t and %v, want %v", ran, err, result)
		}
		w.shards.SetLevel(8)
		w.pass(time.Minute)
	}
	won, _ := coins(t.Context(), w.calls, grid.ID{1}, 0, "")
	slottest.Equal(t, won, 10)
}

// Go code cannot be stopped at its time limit.
func TestJobThatWritesAfterItsTimeLimitEnds(t *testing.T) {
	w := newPayday(t)
	pay := func(ctx context.Context, _ job.Job) error {
		overdue, cancel := context.WithCancel(ctx)
		cancel()
		_, err := coins(overdue, job.WithHistory(w.calls), grid.ID{1}, 10, "")
		return err
	}
	_, err := w.attempt(pay)
	slottest.Equal(t, errors.Is(err, job.ErrInterrupted), true)
	w.pass(time.Minute)
	_, err = w.attempt(pay)
	slottest.Must(t, err)
}
