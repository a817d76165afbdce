package failover_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/faults/failover"
	"github.com/thronggrid/throng/bench/internal/small"
)

// Writes resume after a leader is killed, and after one is paused.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := failover.Defaults()
	o.Kills, o.Pauses, o.Cuts, o.Rate = 1, 1, 0, 100
	r, m := small.Run(t, o.Run)
	if len(r.Faults) != 2 || m["leader killed, next write, max"] == 0 ||
		m["leader paused, next write, max"] == 0 || len(r.Targets) != 2 {
		t.Errorf("%+v, faults %+v, targets %+v", m, r.Faults, r.Targets)
	}
}
