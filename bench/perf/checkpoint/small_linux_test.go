package checkpoint_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/checkpoint"
)

// The cluster is wiped twice, and each restore recovers the whole checkpoint.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := checkpoint.Defaults()
	o.Records, o.Rate, o.Quiet, o.Away = 5000, 100, 100*time.Millisecond, time.Second
	o.Aged = 300
	r, m := small.Run(t, o.Run)
	if m["first checkpoint"] == 0 || m["restore 2, recovery point"] == 0 || len(r.Targets) != 4 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}
