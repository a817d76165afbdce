package nemesis_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/faults/nemesis"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/runner"
)

// A three-node cluster passes the benchmark's checks after a fault or two. The check that leaders changed is exempt,
// because so few faults may not hit a leader.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := nemesis.Defaults()
	o.Nodes, o.Minutes, o.Clients, o.Seed = 3, 0.05, 3, 1
	r, err := runner.Do(t.Context(), "nemesis", small.Config(t), o.Run)
	// A stalled machine can fail the checks that depend on the wall clock, so repeat the benchmark if only those checks
	// failed.
	if err == nil && small.OnlyFailed(r, "writes soon went on after every fault", "writes kept coming") {
		r, err = runner.Do(t.Context(), "nemesis", small.Config(t), o.Run)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range r.Checks {
		if !c.OK && c.Name != "leaders changed" {
			t.Errorf("%s: %s", c.Name, c.Detail)
		}
	}
	m := map[string]float64{}
	for _, x := range r.Metrics {
		m[x.Name] = x.Value
	}
	if m["faults"] == 0 || m["writes acknowledged"] == 0 || len(r.Faults) == 0 {
		t.Errorf("%+v", m)
	}
}
