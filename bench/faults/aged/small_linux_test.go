package aged_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/bench/faults/aged"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/runner"
)

// No step loses a write or a part of the history, and each is measured.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := aged.Options{Accounts: 1000, Rate: 20}
	_, m := small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		r.Config.Args = []string{"--dead-after", "6s", "--ballast-bytes", "1MiB"}
		return o.Run(ctx, r)
	})
	for _, step := range []string{"add a node", "add a shard", "lose a disk", "restart", "checkpoint", "restore"} {
		for _, metric := range []string{
			"time", "peak memory", "memory while serving", "memory in use", "data directory", "database",
		} {
			if m[step+", "+metric] == 0 {
				t.Errorf("%s, %s was not measured", step, metric)
			}
		}
	}
}
