package playing

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/runner"
)

// Every kind of action succeeds, and the verification finds a lost write and a surplus one.
func TestSmall(t *testing.T) {
	t.Parallel()
	t.Run("nakama", func(t *testing.T) { runSmall(t, Options{SlowFunction: true}) })
	t.Run("binary", func(t *testing.T) { runSmall(t, Options{Binary: true}) })
}

func runSmall(t *testing.T, o Options) {
	o.Matches = Mixed
	o.Sessions = 16
	o.Seconds = 1
	o.OverloadSeconds = 1
	o.Friends = 3
	o.Shorten()
	_, metrics := small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		one := o.trials()[0]
		one.Runner = r
		err := one.start(ctx, &o)
		if errors.Is(err, postgres.ErrMissing) {
			needs.Met(t, err)
		}
		program.Must(t, err)
		program.Must(t, runner.Steps(ctx, one.calibrate, one.findCapacity, one.overload))
		// On a busy machine, the measurements may have been too short for a whole session.
		var seen *population.Tally
		complete := process.Poll(ctx, process.ReadyWait, pollEvery, func() bool {
			seen = one.tally(0, one.samples.Now())
			return !slices.ContainsFunc(o.expected(), func(k kind) bool { return seen.Of(k).Completed == 0 })
		})
		r.Check("every kind of action succeeded", complete, "%s", seen.Errors)
		program.Must(t, one.verify(ctx))

		one.accounts[0].finished += one.accounts[0].unknown + 1
		one.accounts[1].finished -= one.accounts[1].unknown + 1
		found, err := one.readBack(ctx)
		r.Check("a lost script and an unacknowledged one are found",
			found.lost == 3 && found.surplus == 3, "%+v", found)
		return err
	}, "1 node: no leader changed in the overload")
	if metrics["1 node: players"] != 16 || metrics["1 node: overload: players offered"] != 32 {
		t.Error(metrics)
	}
	if o.SlowFunction && metrics["1 node: slow function: CPU time"] <= 0 {
		t.Errorf("the slow function was not measured: %v", metrics)
	}
}
