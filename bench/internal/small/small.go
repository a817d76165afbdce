// Package small runs benchmarks at a small scale against real servers, for their tests.
package small

import (
	"os"
	"slices"
	"testing"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/shard"
)

// Config returns the configuration for one benchmark. It skips the test under -short.
func Config(t testing.TB) runner.Config {
	t.Helper()
	if testing.Short() {
		t.Skip("starts real servers")
	}
	c := runner.Config{Table: func(shards int) load.Table { return shard.NewTable(shards) }}
	c.Program, c.Dir = program.Path(t), t.TempDir()
	return c
}

// Run runs a benchmark and returns its report and its metrics by name. The test fails unless all
// checks pass, every metric was measured and no files are left behind.
//
// timed names the checks that depend on the wall clock. They must be in the report, but may fail,
// because a starved machine fails them. Test their verdicts with synthetic samples.
func Run(t testing.TB, bench runner.Func, timed ...string) (*report.Report, map[string]float64) {
	t.Helper()
	c := Config(t)
	r, err := runner.Do(t.Context(), t.Name(), c, bench)
	program.Must(t, err)
	if len(r.Checks) == 0 {
		t.Error("the benchmark checked nothing")
	}
	missing := slices.Clone(timed)
	for _, check := range r.Checks {
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == check.Name })
		if !check.OK && slices.Contains(timed, check.Name) {
			t.Logf("not required: %s: %s", check.Name, check.Detail)
		} else if !check.OK {
			t.Errorf("%s: %s", check.Name, check.Detail)
		}
	}
	if len(missing) > 0 {
		t.Errorf("checks are missing: %q", missing)
	}
	metrics := map[string]float64{}
	for _, m := range r.Metrics {
		// Memory growth can be negative at this scale, because the process may shrink meanwhile.
		if metrics[m.Name] = m.Value; m.Value < 0 && m.Unit != "B" {
			t.Errorf("%s is %g %s", m.Name, m.Value, m.Unit)
		}
	}
	if left, err := os.ReadDir(c.Dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
	return r, metrics
}
