package boards_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/boards"
)

// Three nodes accept score submissions on all shards. Afterwards, each shard's replicas are equal.
func TestSmallCluster(t *testing.T) {
	t.Parallel()
	o := boards.Defaults()
	o.Nodes, o.Members, o.Seconds = 3, 300, 0.5
	r, m := small.Run(t, o.Run)
	if m["submits"] == 0 || m["at half the rate, submits"] == 0 || m["fsync meanwhile, p99"] == 0 ||
		len(r.Targets) != 0 || len(r.Notes) != 1 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}

func TestBaseline(t *testing.T) {
	t.Parallel()
	o := boards.Defaults()
	o.Nodes, o.Members, o.Seconds, o.Baseline = 3, 300, 0.5, small.Config(t).Program
	r, _ := small.Run(t, o.Run)
	if len(r.Targets) != 1 || len(r.Targets[0].Runs) != 5 || len(r.Notes) != 0 || r.Env.Versions["baseline"] == "" {
		t.Errorf("%+v", r)
	}
}
