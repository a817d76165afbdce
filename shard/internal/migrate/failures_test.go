package migrate

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// planMoves replaces the node's table with one in which count slots move from shard 0 to shard 1.
func (n *twoShards) planMoves(count int) (slots []grid.Slot) {
	table := shard.NewTable(2)
	var all []shard.Destination
	for s := grid.Slot(0); len(all) < count; s++ {
		if table.Shard(s) == 0 {
			all = append(all, shard.Destination{Slot: s, To: 1})
			slots = append(slots, s)
		}
	}
	n.table.Store(table.Reshard(1, 0, all))
	return slots
}

// step applies a step of a move to a shard, behind the mover's back.
func (n *twoShards) step(number int, s grid.Slot, kind grid.Kind, b slot.Move) {
	got := n.apply(number, &slot.Command{Slot: s, Kind: kind, Body: b.Append(nil)})
	if err := got.err(); err != nil {
		n.t.Errorf("step %#x of slot %d: %v", kind, s, err)
	}
}

func (n *twoShards) pending() (slots []grid.Slot) {
	for _, x := range n.Table().Migrations() {
		slots = append(slots, x.Slot)
	}
	return slots
}

func TestStuckSlotsDoNotHoldUpTheirBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		slots := n.planMoves(3 * batchMax)
		// More slots are stuck than batches run at once. The source refuses the first, and the target the others.
		stuck := []grid.Slot{slots[0], slots[1], slots[2], slots[40], slots[batchMax+5]}
		for _, kind := range []grid.Kind{slot.KindMoveBegin, slot.KindMoveFreeze, slot.KindMoveDrop} {
			n.step(0, stuck[0], kind, slot.Move{Epoch: shard.RestoreEpoch})
		}
		var lastRepaired atomic.Bool
		n.refuse = func(s grid.Slot) error {
			isRepaired := s == stuck[4] && lastRepaired.Load()
			if slices.Contains(stuck[1:], s) && !isRepaired {
				return fault.New(fault.FailedPrecondition, "the target refuses the slot")
			}
			return nil
		}
		m := n.start(n.execute)
		time.Sleep(2 * failingTime)
		var failing []grid.Slot
		for _, f := range m.Failing() {
			failing = append(failing, f.Slot)
		}
		if left := n.pending(); !slices.Equal(left, stuck) || !slices.Equal(failing, stuck) {
			t.Fatalf("slots %v are stuck, but %d are left, and %d are reported", stuck, len(left), len(failing))
		}
		lastRepaired.Store(true)
		time.Sleep(5 * time.Second)
		if left := n.pending(); !slices.Equal(left, stuck[:4]) {
			t.Errorf("the repaired slot does not get its turn: %v are left", left)
		}
	})
}

func TestOutageDoesNotSplitBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		n.planMoves(batchMax)
		healed := time.Now().Add(5 * time.Second)
		n.refuse = func(grid.Slot) error {
			if time.Now().Before(healed) {
				return errSilent
			}
			return nil
		}
		n.start(func(ctx context.Context, c meta.Command) error {
			if c, is := c.(*meta.Switch); is && len(c.Moves) != batchMax {
				t.Errorf("a batch has %d slots", len(c.Moves))
			}
			return n.execute(ctx, c)
		})
		time.Sleep(10 * time.Second)
		if left := n.pending(); len(left) > 0 {
			t.Errorf("slots %v are left", left)
		}
	})
}

func TestRestartedSlotOfABatchIsNotActivated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		slots := n.planMoves(2)
		var once sync.Once
		m := n.start(func(ctx context.Context, c meta.Command) error {
			if c, is := c.(*meta.Switch); is {
				once.Do(func() { n.table.Store(n.Table().Restart(c.Moves[:1])) })
			}
			return n.execute(ctx, c)
		})
		for range 1000 {
			time.Sleep(time.Millisecond)
			m.Kick()
			synctest.Wait()
			if n.machines[1].Serves(slots[0]) && n.Table().Shard(slots[0]) != 1 {
				t.Fatal("the target serves a slot that the table has not switched")
			}
		}
		if !n.machines[1].Serves(slots[0]) || !n.machines[1].Serves(slots[1]) {
			t.Errorf("slots %v are left", n.pending())
		}
	})
}
