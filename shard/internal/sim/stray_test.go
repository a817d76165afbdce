package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// TestStrayCopyIsDeleted leaves an empty copy of a board's slot on the target, as older releases could. The rest of
// the batch must move at once. The stuck slot must follow when the copy is deleted, with all of its scores.
func TestStrayCopyIsDeleted(t *testing.T) {
	parallel(t)
	run := func(w *world) {
		go w.net.run()
		defer w.close()
		w.heal()
		w.createBoards()
		w.await(settleWithin, w.unsettled)
		time.Sleep(20 * time.Second) // the leaders spread over the nodes
		if w.failed() != nil {
			return
		}
		c := w.newClient(2, newNumbers(2))
		for range 50 {
			c.operate()
		}
		stuck := grid.SlotOf(boards[0].Board)
		table := w.topology().Table
		source := table.Shard(stuck)
		target := (source + 1) % w.shards
		batch := []grid.Slot{stuck}
		for s := grid.Slot(0); len(batch) < 10; s++ {
			if s != stuck && table.Shard(s) == source {
				batch = append(batch, s)
			}
		}
		slices.Sort(batch)

		w.plantStray(stuck, target)
		at, _ := w.serving(source).running()
		w.reshard(at, w.topology(), meta.ReshardRequest{Slots: batch, To: target})
		time.Sleep(2 * time.Second)
		for _, s := range batch {
			w.failIf(s != stuck && w.topology().Table.Shard(s) != target, "slot %d waits for the stuck one", s)
		}
		w.settles()
		w.failIf(w.topology().Table.Shard(stuck) != target, "the stuck slot has not moved")
		w.settleBoards()
		w.agrees()
	}
	withSeeds(t, 1, func(t *testing.T, seed uint64) { simulate(t, seed, size{5, 2}, run) })
}

// plantStray activates an empty copy of a slot on a shard that does not own it, in an attempt that is over.
func (w *world) plantStray(s grid.Slot, number int) {
	w.owners.allowStray(s)
	at, _ := w.serving(number).running()
	// Two versions of the table pass, so that the attempt has an epoch of its own.
	for rate := range uint64(2) {
		w.order(at, &meta.SetPace{Rate: new(100<<20 + rate)})
		time.Sleep(500 * time.Millisecond)
	}
	epoch := w.topology().Table.Version - 1
	var steps []slot.Command
	add := func(kind grid.Kind, b slot.Move) {
		b.Epoch = epoch
		steps = append(steps, slot.Command{Slot: s, Kind: kind, Body: b.Append(nil)})
	}
	parts := shard.Parts{Send: func(number uint64, data []byte) error {
		add(slot.KindMovePart, slot.Move{Number: number, Data: data})
		return nil
	}}
	w.failIf(parts.Copy(slot.New(), nil) != nil, "the slot cannot be encoded")
	add(slot.KindMoveInstall, slot.Move{Number: parts.Number, Sum: parts.Sum})
	add(slot.KindMoveActivate, slot.Move{})
	// All steps are queued at once, before the mover can discard the parts.
	done := make(chan error, len(steps))
	for i := range steps {
		at.Shards.ProposeTo(number, &steps[i], func(_ []byte, err error) { done <- err })
	}
	for range steps {
		err := <-done
		w.failIf(err != nil, "plant a stray copy: %v", err)
	}
}
