package job_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/grid/script/job"
)

// useDatabase gives a world a store with the tables of the step log.
func (w *world) useDatabase(t *testing.T) *steplog.Past {
	database, err := memory.New(slices.Concat(slot.Tables(), steplog.Tables)...)
	slottest.Must(t, err)
	services := grid.Services{Records: database, Clock: w, FeatureLevel: w.shards.Level}
	shards := commit.Over(w.shards, commit.Options{Ops: slot.Ops(&services), Records: database, Clock: w})
	w.calls = call.New(call.Options{Shards: shards, Ops: slot.Ops, Services: services, Random: w.calls.Random,
		Now: clock.Nanos()})
	return &steplog.Past{Database: database, Clock: w}
}

// TestRestoredJobRepeatsNothing runs a job, and then again in a second grid that has only the first one's database.
func TestRestoredJobRepeatsNothing(t *testing.T) {
	pay := func(ctx context.Context, calls grid.Calls) error {
		_, err := coins(ctx, calls, grid.ID{1}, 10, "")
		return err
	}
	payAndFail := func(ctx context.Context, calls grid.Calls) error {
		return errors.Join(pay(ctx, calls), errors.New("no"))
	}
	writeToSlot := func(ctx context.Context, calls grid.Calls) error {
		_, err := calls.Command(ctx, writtenSlot, call.KindRemember, emptyValue())
		return err
	}
	for name, c := range map[string]struct {
		earlier  func(context.Context, grid.Calls) error
		holds    bool
		runs     int
		waitsFor string
	}{
		"finished":                  {earlier: pay},
		"finished, and held":        {earlier: pay, holds: true},
		"begun":                     {earlier: payAndFail, waitsFor: "coins +10"},
		"its writes have gone back": {earlier: writeToSlot, runs: 1},
		"never run":                 {runs: 1},
		"nothing can tell":          {holds: true, waitsFor: steplog.Held},
	} {
		t.Run(name, func(t *testing.T) {
			first := newPayday(t)
			past := first.useDatabase(t)
			if c.earlier != nil {
				_, _ = job.Runner{Calls: first.calls, Clock: first, Past: past}.RunNext(t.Context(), 1,
					func(ctx context.Context, _ job.Job) error { return c.earlier(ctx, job.WithHistory(first.calls)) })
			}

			w := newPayday(t)
			w.pass(time.Hour)
			past = &steplog.Past{Database: past.Database, Clock: w, At: w.Micros(), To: 1, Holds: c.holds}
			runs := 0
			runNext := func() {
				_, err := job.Runner{Calls: w.calls, Clock: w, Past: past}.RunNext(t.Context(), 1,
					func(context.Context, job.Job) error {
						runs++
						return nil
					})
				if err != nil && !errors.Is(err, job.ErrRestored) {
					t.Fatal(err)
				}
				w.pass(time.Hour)
			}
			runNext()
			runNext()
			slottest.Equal(t, runs, c.runs)
			page, err := job.ListUnsettled(t.Context(), w.calls, 0, 10)
			slottest.Must(t, err)
			if c.waitsFor == "" {
				slottest.Equal(t, len(page.Jobs), 0)
				return
			}
			if len(page.Jobs) != 1 || !strings.Contains(page.Jobs[0].Failure, c.waitsFor) {
				t.Fatalf("the unsettled jobs are %+v", page.Jobs)
			}
			slottest.Must(t, job.Retry(t.Context(), w.calls, page.Jobs[0].ID))
			runNext()
			slottest.Equal(t, runs, 1)
		})
	}
}
