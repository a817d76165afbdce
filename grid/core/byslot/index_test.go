package byslot

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
)

func TestWalkReturnsTheRowsOfItsSlots(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var x Index
		var walked grid.SlotSet
		slotOf := map[uint32]grid.Slot{}
		owed := map[uint32]bool{}    // rows that the walk must return
		allowed := map[uint32]bool{} // rows that it may return
		anyRow := rapid.SampledFrom([]uint32{0, 1, 2, 3, 4, 5, 600})
		anySlot := rapid.SampledFrom([]grid.Slot{0, 64, grid.Slots - 1})
		next := func(t *rapid.T) {
			wasWalking := x.Walking()
			row, slot, found := x.Next()
			if !found {
				if len(owed) > 0 || x.Walking() {
					t.Fatalf("the walk ends without %v; still walking: %v", owed, x.Walking())
				}
				return
			}
			if !wasWalking || !allowed[row] || slotOf[row] != slot {
				t.Fatalf("the walk returns row %d in slot %d; it was walking: %v", row, slot, wasWalking)
			}
			delete(owed, row)
			delete(allowed, row)
		}
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				row, slot := anyRow.Draw(t, "row"), anySlot.Draw(t, "slot")
				x.Put(row, slot)
				slotOf[row] = slot
				allowed[row] = walked.Has(slot)
				delete(owed, row)
			},
			"remove": func(t *rapid.T) {
				row := anyRow.Draw(t, "row")
				x.Remove(row)
				delete(slotOf, row)
				delete(allowed, row)
				delete(owed, row)
			},
			"walk": func(t *rapid.T) {
				walked = *grid.SlotSetOf(rapid.SliceOfN(anySlot, 0, 4).Draw(t, "slots")...)
				x.Walk(&walked)
				clear(owed)
				for row, slot := range slotOf {
					allowed[row] = walked.Has(slot)
					if allowed[row] {
						owed[row] = true
					}
				}
			},
			"next": next,
		})
		for len(owed) > 0 || x.Walking() {
			next(t)
		}
	})
}

func TestReusingARowAllocatesNothing(t *testing.T) {
	var x Index
	reuse := func() {
		x.Put(1000, 7)
		x.Remove(1000)
	}
	if n := testing.AllocsPerRun(100, reuse); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
