package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// redoMargin covers deletions that were in progress when the lost period began.
const redoMargin = 10 * time.Minute

// lossRepair is the progress of a repair. The zero value means that none has begun.
type lossRepair struct {
	dbhistory.Repair
	left []grid.Slot // the slots to write again
}

// repairLoss writes the node's data to a database that has lost commits, if that is due. After an
// error, the next call continues from r.
func (n *Node) repairLoss(ctx context.Context, r *lossRepair) error {
	wanted, pending := n.history.PendingRepair()
	if !pending || !n.history.Admitted() {
		return nil
	}
	if r.Repair != wanted {
		if err := n.forgetDatabase(ctx); err != nil {
			return err
		}
		*r = lossRepair{Repair: wanted, left: allSlots()}
	}
	for len(r.left) > 0 {
		slot := r.left[0]
		r.left = r.left[1:]
		if err := n.redoSlot(ctx, slot, r.From-redoMargin.Microseconds()); err != nil {
			r.left = append(r.left, slot) // last, so that it does not hold up the others
			return err
		}
	}
	if err := outbox.Sweep(ctx, &n.services, n.log); err != nil {
		return err
	}
	if err := n.pauseRetention(ctx); err != nil {
		return err
	}
	if n.history.FinishRepair(r.Repair) {
		n.log.Info("wrote this node's chat messages and deletions to the database again")
	}
	return nil
}

// forgetDatabase resets everything that this process remembers about the database. A new cache
// belongs here. Requests are running meanwhile, so a reset must also discard the reads in flight.
func (n *Node) forgetDatabase(ctx context.Context) error {
	if err := n.database.Remigrate(ctx); err != nil {
		return err
	}
	n.tasks.Load(ctx)
	n.indexes.Rebuild()
	return nil
}

// redoSlot repeats a slot's writes to the database since a time in µs, if this node has a replica.
// Every replica does so, so that no change of leader can leave a slot out.
func (n *Node) redoSlot(ctx context.Context, slot grid.Slot, since int64) error {
	machine := n.core.Shards.Machine(n.core.Shards.ShardOf(slot))
	if machine == nil {
		return nil
	}
	redo := machine.Redo(slot, since)
	return redo.Write(ctx, &n.services)
}

// mayHaveLostCommits reports whether memory may hold the only copy of something that was archived.
func (n *Node) mayHaveLostCommits() bool {
	if n.database == nil {
		return false
	}
	checked := n.history.Status().Checked // first, because a check records its loss before it ends
	_, pending := n.history.PendingRepair()
	return !checked || pending
}

func allSlots() []grid.Slot {
	slots := make([]grid.Slot, grid.Slots)
	for i := range slots {
		slots[i] = grid.Slot(i)
	}
	return slots
}
