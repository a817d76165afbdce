package scripts_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/scripts"
	"github.com/thronggrid/throng/bench/runner"
)

func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := scripts.Defaults()
	o.Conns, o.Seconds, o.Warm, o.Rounds = 3, 0.2, 0, 2
	r, m := small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		// The timeout also applies to ordinary calls, so the other limits must stop the hostile ones.
		r.Config.Args = []string{"--lua-timeout", "1m", "--lua-instructions-max", "5000000"}
		return o.Run(ctx, r)
	})
	if m["echo"] == 0 || m["1,000 steps, server CPU"] == 0 || len(r.Targets) != 6 || len(r.Checks) != 3 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}

func TestSmallRunOfBothLanguages(t *testing.T) {
	t.Parallel()
	o := scripts.LanguageDefaults()
	o.Conns, o.Seconds, o.Warm, o.Rounds, o.Matches = 3, 0.3, 0, 1, 3
	_, m := small.Run(t, func(ctx context.Context, r *runner.Runner) error {
		r.Config.Args = []string{"--script-timeout", "1m", "--script-instructions-max", "1000000"}
		return o.Run(ctx, r)
	}, "Lua: there were as many ticks as are due", "JavaScript: there were as many ticks as are due")
	for _, name := range []string{"echo", "storage round trip", "ticks", "hostile-loop, other players' calls, p99"} {
		if m["Lua: "+name] == 0 || m["JavaScript: "+name] == 0 {
			t.Errorf("%q is missing for a language: %v", name, m)
		}
	}
}
