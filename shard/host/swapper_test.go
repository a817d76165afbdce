package host

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestIdleBoardLeavesMemoryUnlessTheDiskIsLow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var shortage gate.Gate
		h := open(t, vfs.NewMem(), func(o *Options) { o.SwapAfter, o.Gate = time.Second, &shortage })
		c := newCaller(t, h)
		c.write("b", leaderboard.KindCreate, createBody("b"))
		c.write("b", leaderboard.KindSubmit, submitBody("b", 1, 42))
		after := func(d time.Duration, inMemory bool) {
			t.Helper()
			time.Sleep(d)
			if z := h.group(grid.SlotOf("b")).machine.Sizes(); z.Of("records").Bytes > 0 != inMemory {
				t.Errorf("records: %+v", z.Of("records"))
			}
		}
		after(990*time.Millisecond, true)
		after(300*time.Millisecond, false)
		if score := c.score("b", 1, grid.Leader); score != 42 {
			t.Errorf("the score comes back as %d", score)
		}
		after(300*time.Millisecond, true)
		shortage.Close(gate.DiskLow, fault.New(fault.ResourceExhausted, "low"))
		after(3*time.Second, true)
		shortage.Open(gate.DiskLow)
		after(2*time.Second, false)
	})
}

func TestReceiptsAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), func(o *Options) { o.SwapAfter = time.Second })
		user, room := apart(h)
		newCaller(t, h).open(h, user, 1, false).track(room, "")
		machine := h.group(grid.SlotOf(roomKey(room))).machine
		for _, want := range []int{1, 0} {
			time.Sleep(100 * time.Millisecond)
			if got := machine.Receipts(); got != want {
				t.Errorf("%d receipts, want %d", got, want)
			}
			time.Sleep(40 * time.Second)
		}
	})
}
