package crash_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/faults/crash"
	"github.com/thronggrid/throng/bench/internal/power"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/needs"
)

// The server survives a full disk three times: filled at once, quickly and slowly. Mounting the disk needs root.
func TestSmallFullDisk(t *testing.T) {
	needs.Met(t, power.Check())
	t.Parallel()
	o := crash.Defaults()
	o.Full, o.Cycles, o.Clients, o.WritesMin, o.Seed = true, 3, 2, 10, 1
	_, m := small.Run(t, o.Run)
	if m["times the disk was filled"] != 3 || m["records compared, last cycle"] == 0 {
		t.Errorf("%+v", m)
	}
}
