package idle_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/idle"
)

// The benchmark measures two idle clusters in turn, with one shard and with three.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := idle.Defaults()
	o.Nodes, o.Shards, o.Seconds, o.Settle = 2, 3, 0.2, 0
	r, m := small.Run(t, o.Run)
	if m["live heap of a node"] == 0 || m["goroutines of a node"] <= m["goroutines of a node with one shard"] ||
		len(r.Targets) != 1 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}
