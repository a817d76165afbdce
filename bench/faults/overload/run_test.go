package overload_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/faults/overload"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

func TestSmallRun(t *testing.T) {
	small.Config(t)   // skips the test under -short
	postgres.Start(t) // skips the test without PostgreSQL
	o := overload.Defaults()
	o.Seconds = 3
	timed := []string{"hung database: a new player can chat in a new room"}
	for _, phase := range []string{"saves", "password logins", "waiting function", "hung database"} {
		timed = append(timed, phase+": refusals are quick", phase+": a modest player is served beside a greedy one",
			phase+": pings and unrelated requests are served", phase+": /livez and the admin port answer")
	}
	r, m := small.Run(t, o.Run, timed...)
	if len(r.Targets) != 7 || m["hung database, refused"] == 0 || m["waiting function, goodput"] == 0 {
		t.Errorf("%+v, targets %+v", m, r.Targets)
	}
}
