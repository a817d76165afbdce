package nemesis_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/faults/nemesis"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/runner"
)

// A three-node cluster passes the benchmark's checks after a fault or two. The check that leaders changed is exempt,
// because so few faults may not hit a leader. So is the write rate, which depends on the machine.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := nemesis.Defaults()
	o.Nodes, o.Minutes, o.Clients, o.Seed, o.Slack = 3, 0.05, 3, 1, time.Minute
	r, err := runner.Do(t.Context(), "nemesis", small.Config(t), o.Run)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range r.Checks {
		if !c.OK && c.Name != "leaders changed" && c.Name != "writes kept coming" {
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
