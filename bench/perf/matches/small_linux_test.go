package matches_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/matches"
)

func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := matches.Defaults()
	o.Matches, o.Seconds, o.Warm = 3, 0.3, 0
	r, m := small.Run(t, o.Run)
	if m["as fast as they go, server CPU"] == 0 || m["at the rate, p99"] == 0 || len(r.Checks) != 3 ||
		len(r.Targets) != 2 || len(r.Targets[0].Runs) != 5 || r.Targets[0].Value <= 0 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}

// With players on three nodes sending 60 messages a second, every message arrives once and in order.
func TestAcrossNodes(t *testing.T) {
	t.Parallel()
	o := matches.Defaults()
	o.Nodes, o.Matches, o.Rate, o.Seconds, o.Warm = 3, 2, 60, 1, 0
	o.NoBare = true
	r, m := small.Run(t, o.Run)
	if m["at the rate, deliveries"] == 0 || len(r.Checks) != 2 || len(r.Notes) != 1 {
		t.Errorf("%+v, checks %+v", m, r.Checks)
	}
}

func TestAuthoritative(t *testing.T) {
	t.Parallel()
	o := matches.Defaults()
	o.Authoritative, o.Matches, o.Rate, o.Seconds, o.Warm = true, 5, 10, 0.5, 0
	r, m := small.Run(t, o.Run, "there were as many ticks as are due")
	if m["ticks"] == 0 || m["lateness, p99 at most"] == 0 || len(r.Checks) != 4 || len(r.Targets) != 2 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}
