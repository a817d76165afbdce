package migrate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// activateUnswitched takes the board's move through all steps up to the activation, except the table's switch.
func (n *twoShards) activateUnswitched() (x shard.Move, source, target int) {
	m := n.Table().Migrations()[0]
	source = n.Table().Shard(m.Slot)
	n.step(source, m.Slot, slot.KindMoveBegin, slot.Move{Epoch: m.Epoch})
	parts := shard.Parts{Send: func(number uint64, data []byte) error {
		n.step(m.To, m.Slot, slot.KindMovePart, slot.Move{Epoch: m.Epoch, Number: number, Data: data})
		return nil
	}}
	if err := parts.Copy(n.machines[source].TakeCopy(m.Slot, m.Epoch)); err != nil {
		n.t.Fatal(err)
	}
	n.step(source, m.Slot, slot.KindMoveFreeze, slot.Move{Epoch: m.Epoch})
	n.step(m.To, m.Slot, slot.KindMoveInstall, slot.Move{Epoch: m.Epoch, Number: parts.Number, Sum: parts.Sum})
	n.step(m.To, m.Slot, slot.KindMoveActivate, slot.Move{Epoch: m.Epoch})
	return shard.Move{Slot: m.Slot, Epoch: m.Epoch}, source, m.To
}

// An older release has activated a copy whose move had restarted. The source has taken a score since.
func TestStrayIsDeleted(t *testing.T) {
	for _, since := range []string{"retries", "a cancel", "a half-finished deletion"} {
		synctest.Test(t, func(t *testing.T) {
			n := newTwoShards(t, 100e6)
			x, source, target := n.activateUnswitched()
			n.table.Store(n.Table().Restart([]shard.Move{x}))
			n.step(source, x.Slot, slot.KindMoveCancel, slot.Move{Epoch: x.Epoch})
			n.score(records)
			owner := target
			switch since {
			case "a cancel":
				n.table.Store(n.Table().Cancel())
				owner = source
			case "a half-finished deletion":
				n.step(target, x.Slot, slot.KindMoveBegin, slot.Move{Epoch: x.Epoch + 1})
			}
			n.start(n.execute)
			time.Sleep(time.Minute)
			if n.Table().Shard(x.Slot) != owner || n.machines[1-owner].Serves(x.Slot) {
				t.Errorf("after %s, shard %d still has the slot", since, 1-owner)
			}
			if got := n.machines[owner].SlotBytes(x.Slot) / recordBytes; got != records+1 {
				t.Errorf("after %s, the owner has %d records, want %d", since, got, records+1)
			}
		})
	}
}

func TestSlotThatACommandCreatedElsewhereIsDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		at := n.planMoves(1)[0]
		n.apply(1, &slot.Command{Slot: at, Kind: slot.KindDue, Body: slot.AppendDue(nil)})
		n.start(n.execute)
		time.Sleep(time.Minute)
		if left := n.pending(); len(left) > 0 {
			t.Errorf("slots %v are left", left)
		}
	})
}

// A forced recovery has brought back a table from before the switch.
func TestOnlyCopyIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		x, source, target := n.activateUnswitched()
		n.step(source, x.Slot, slot.KindMoveDrop, slot.Move{Epoch: x.Epoch})
		n.table.Store(n.Table().Cancel())
		n.start(n.execute)
		time.Sleep(time.Minute)
		if !n.machines[target].Serves(grid.SlotOf(board)) {
			t.Error("the only copy was deleted")
		}
	})
}

// A forced recovery has set both shards back to before a move that the table has switched.
func TestCopyIsKeptIfTheOwnerNeverReceivedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		x := n.Table().Migrations()[0]
		source := n.Table().Shard(x.Slot)
		n.table.Store(n.Table().Switch([]shard.Move{{Slot: x.Slot, Epoch: x.Epoch}}))
		n.start(n.execute)
		time.Sleep(time.Minute)
		if !n.machines[source].Serves(x.Slot) {
			t.Error("the only copy was deleted")
		}
	})
}

// An older release has routed the parts by an old table, and the new table names a shard that has received nothing.
// That owner has since taken part in another attempt, so it answers stale reads.
func TestMisroutedCopyIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		x, source, holder := n.activateUnswitched()
		n.step(source, x.Slot, slot.KindMoveDrop, slot.Move{Epoch: x.Epoch})
		owner := source // stands in for a third shard
		n.machines[owner].Reset()
		for _, kind := range []grid.Kind{slot.KindMoveBegin, slot.KindMoveCancel} {
			n.step(owner, x.Slot, kind, slot.Move{Epoch: x.Epoch + 1})
		}
		before := shard.NewTable(2).Reshard(1, 0, []shard.Destination{{Slot: x.Slot, To: holder}})
		before.Migrations()[0].To = owner
		n.table.Store(before.Switch([]shard.Move{x}))
		n.start(n.execute)
		time.Sleep(time.Minute)
		if !n.machines[holder].Serves(x.Slot) {
			t.Error("the only copy was deleted")
		}
	})
}

func TestSlotIsNoStrayBeforeItsSwitchIsSeen(t *testing.T) {
	n := newTwoShards(t, 100e6)
	_, _, target := n.activateUnswitched()
	for _, table := range []*shard.Table{shard.NewTable(2), n.Table(), n.Table().WithPace(shard.Pace{Rate: 1})} {
		if all := n.machines[target].Strays(table, target); len(all) > 0 {
			t.Errorf("version %d of the table finds the strays %v", table.Version, all)
		}
	}
}
