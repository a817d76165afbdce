package authoritative_test

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
)

// createMany creates 20 matches, and returns how many of them node 2 hosts.
func (w *world) createMany(ctx context.Context) int {
	before := w.hosts[2].Stats().Running
	for range 20 {
		_, err := call.Do(ctx, w.calls, backend, authoritative.Create, &authoritative.CreateRequest{Module: "any"})
		if err != nil {
			w.Fatal(err)
		}
	}
	return w.hosts[2].Stats().Running - before
}

func TestMatchStartsWithItsPlayers(t *testing.T) {
	inWorld(t, func(w *world) {
		w.leader.Store(0)
		if n := w.createMany(w.Context()); n < 8 || n > 12 {
			t.Errorf("node 2 has %d of a backend's 20 matches", n)
		}
		inRPC := budget.For(w.Context(), grid.UserID("test", "ann"))
		w.wantText(w.createMany(inRPC), "20")
		w.wantText(w.createMany(match.Near(w.Context(), 1)), "0")

		for s := range grid.Slot(grid.Slots) {
			w.hosts[2].Vacate(s)
		}
		w.wantText(w.createMany(inRPC), "0")
		time.Sleep(time.Minute)
		w.wantText(w.createMany(inRPC), "20")

		_, err := call.Do(inRPC, w.calls, backend, authoritative.Create, &authoritative.CreateRequest{Module: "slow"})
		w.wantText(err, "<nil>")
		time.Sleep(10 * time.Second)
		w.wantText(w.createMany(inRPC), "0")
	})
}
