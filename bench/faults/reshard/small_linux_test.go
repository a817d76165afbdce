package reshard_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/faults/reshard"
	"github.com/thronggrid/throng/bench/internal/small"
)

// Adding four shards and removing three loses no data.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := reshard.Defaults()
	o.Records, o.Rooms, o.Rate, o.Quiet = 10_000, 20, 100, 100*time.Millisecond
	o.Aged = 300
	r, m := small.Run(t, o.Run)
	if m["records moved"] == 0 || m["slots moved in"] == 0 || m["longest freeze of a slot"] == 0 ||
		len(r.Targets) != 3 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}
