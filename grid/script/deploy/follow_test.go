package deploy

import (
	"log/slog"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/lua/luatest"
)

// outbox adapts a function to send messages between slots, without queuing them.
type outbox func(grid.Slot, grid.Kind, []byte)

func (o outbox) Send(to grid.Slot, kind grid.Kind, body []byte) { o(to, kind, body) }

// TestDroppedResets checks that leaderboard reset jobs dropped from a full queue are counted once.
func TestDroppedResets(t *testing.T) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	const source = `require("nakama").register_leaderboard_reset(print)`
	modules, err := luatest.Read(fstest.MapFS{"a.lua": {Data: []byte(source)}})
	must(err)
	n := New(Options{Clock: clock.Real(), Languages: luatest.Languages,
		Scripts: script.Options{Log: slog.New(slog.DiscardHandler)}})
	const level, queueMax = 2, 1 << 18 // filling the queue of a later level takes gigabytes
	shards := slottest.New()
	shards.SetLevel(level)
	n.calls = shards.Client()
	n.services.Calls = n.calls
	v := n.load(0, modules.Archive())
	must(v.err)
	v.number, err = module.Client{Calls: n.calls}.Publish(t.Context(), 0, v.archive, v.runtime.Plan())
	must(err)
	n.current.Store(v)
	turn := grid.Turn{FeatureLevel: 2, Outbox: outbox(func(to grid.Slot, kind grid.Kind, body []byte) {
		_, err := n.calls.Command(t.Context(), to, kind, body)
		must(err)
	})}
	for range queueMax + 3 {
		job.Add(&turn, job.Job{Handler: job.BoardReset, Subject: "race"})
	}
	n.runJob(t.Context())
	n.runJob(t.Context())
	r := metrics.Read(n.Metrics)
	done, dropped := r.Get("throng_lua_jobs_done_total").Value, r.Get("throng_lua_jobs_dropped_total").Value
	if done != 2 || dropped != 3 {
		t.Errorf("%v jobs are done and %v dropped, want 2 and 3", done, dropped)
	}
}
