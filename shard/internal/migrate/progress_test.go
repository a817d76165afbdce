package migrate

import (
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

func TestProgressWithinOneSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rate = 500_000
		n := newTwoShards(t, 100e6)
		n.table.Store(n.Table().WithPace(shard.Pace{Rate: rate}))
		m := n.start(n.execute)
		time.Sleep(boardBytes / rate / 2 * time.Second)
		p := m.Progress()
		if math.Abs(float64(p.Bytes)/(boardBytes/2)-1) > 0.1 || math.Abs(p.Speed/rate-1) > 0.1 {
			t.Errorf("halfway: %+v", p)
		}
		time.Sleep(time.Minute)
		if p := m.Progress(); p.Bytes != 0 || p.Speed != 0 {
			t.Errorf("at the end: %+v", p)
		}
	})
}

// Empty slots move first here. Their few bytes say nothing about how long the board will take.
func TestTimeLeftAfterSmallSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		n.survey = players(0, false)
		table := shard.NewTable(2)
		last := grid.SlotOf(board)
		from := table.Shard(last)
		var all []shard.Destination
		for s := range last + 1 {
			if table.Shard(s) == from {
				all = append(all, shard.Destination{Slot: s, To: 1 - from})
			}
		}
		n.table.Store(table.Reshard(1, 0, all))
		m := n.start(n.execute)
		time.Sleep(3 * adjustEvery)
		p := m.Progress()
		if p.Bytes < boardBytes {
			t.Fatalf("the board has begun to move, after only %d slots", len(all))
		}
		began := time.Now()
		for len(n.Table().Migrations()) > 0 {
			time.Sleep(pause)
		}
		expected, took := float64(p.Bytes)/p.Speed, time.Since(began).Seconds()
		if expected < took/3 || expected > took*3 {
			t.Errorf("%.1f s were expected, and it took %.1f s", expected, took)
		}
	})
}

func TestMoveThatKeepsFailingIsNamed(t *testing.T) {
	for _, end := range []string{"repair", "pause", "cancel"} {
		synctest.Test(t, func(t *testing.T) {
			n := newTwoShards(t, 100e6)
			var repaired atomic.Bool
			n.refuse = func(grid.Slot) error {
				if repaired.Load() {
					return nil
				}
				return errSilent
			}
			m := n.start(n.execute)
			time.Sleep(failingTime / 2)
			if all := m.Failing(); len(all) > 0 {
				t.Errorf("a short fault is reported: %+v", all)
			}
			time.Sleep(failingTime)
			synctest.Wait()
			all := m.Failing()
			if len(all) != 1 || all[0].Slot != grid.SlotOf(board) || all[0].Err != errSilent || all[0].Busy() {
				t.Errorf("got %+v", all)
			}
			switch end {
			case "repair":
				repaired.Store(true)
				time.Sleep(time.Minute)
			case "pause":
				n.table.Store(n.Table().WithPace(shard.Pace{Paused: true}))
			case "cancel":
				n.table.Store(n.Table().Cancel())
			}
			if all := m.Failing(); len(all) > 0 {
				t.Errorf("after a %s: %+v", end, all)
			}
		})
	}
}

func TestBusySlotsDoNotKeepOthersWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const busy = 2 * batchesMax
		n := newTwoShards(t, 100e6)
		slots := n.planMoves(2 * batchMax)
		n.refuse = func(s grid.Slot) error {
			if s < slots[busy] {
				return fault.New(fault.ResourceExhausted, "too many changes")
			}
			return nil
		}
		n.start(n.execute)
		time.Sleep(30 * time.Second)
		if left := len(n.Table().Migrations()); left != busy {
			t.Errorf("%d slots are left, want only the %d busy ones", left, busy)
		}
	})
}
