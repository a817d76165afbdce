package job_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/script/job"
)

// TestCallOutside checks that a runner that takes over a job gets the results of the finished calls without repeating
// them, and that the previous runner makes no further call.
func TestCallOutside(t *testing.T) {
	w := newWorld(t, job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}})
	w.pass(time.Minute)
	runner, made, seen := job.Runner{Calls: w.calls, Clock: w}, byte(0), ""
	calls := func(ctx context.Context, n int) (err error) {
		for range n {
			var reply []byte
			reply, err = job.CallOutside(ctx, "insert", func() ([]byte, error) {
				if made++; made == 2 {
					return nil, errLost
				}
				return []byte{made}, nil
			})
			seen += fmt.Sprint(reply)
		}
		seen += " "
		return err
	}
	_, err := runner.RunNext(t.Context(), 1, func(ctx context.Context, _ job.Job) error {
		_ = calls(ctx, 3)
		w.pass(6 * time.Second)
		_, _ = runner.RunNext(t.Context(), 1, func(ctx context.Context, _ job.Job) error { return calls(ctx, 4) })
		return calls(ctx, 1)
	})
	if made != 4 || seen != "[1][][3] [1][][3][4] [] " || !errors.Is(err, job.ErrInterrupted) {
		t.Errorf("%d calls returned %q; the first runner ended with %v", made, seen, err)
	}
}
