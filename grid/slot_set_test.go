package grid_test

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
)

func TestSlotSetIsASet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s, other grid.SlotSet
		model := make(map[grid.Slot]bool)
		slot := rapid.Map(rapid.Uint16Range(0, grid.Slots-1), func(n uint16) grid.Slot { return grid.Slot(n) })
		near := rapid.OneOf(slot, rapid.SampledFrom([]grid.Slot{0, 63, 64, 4032, grid.Slots - 1}))
		for range rapid.IntRange(0, 60).Draw(t, "steps") {
			at := near.Draw(t, "slot")
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0, 1:
				s.Add(at)
				model[at] = true
			case 2:
				s.Remove(at)
				delete(model, at)
			case 3:
				other.Add(at)
				s.Merge(&other)
				for o := range other.All() {
					model[o] = true
				}
			}
		}
		var want []grid.Slot
		for at := range model {
			want = append(want, at)
		}
		slices.Sort(want)
		if got := slices.Collect(s.All()); !slices.Equal(got, want) {
			t.Fatalf("the set has %v, want %v", got, want)
		}
		from := near.Draw(t, "from")
		got, some := s.After(from)
		if some != (len(want) > 0) {
			t.Fatalf("after %d: %v, in a set of %d", from, some, len(want))
		}
		if i, _ := slices.BinarySearch(want, from); some && got != want[i%len(want)] {
			t.Fatalf("after %d comes %d, want %d", from, got, want[i%len(want)])
		}
		for at := range model {
			if !s.Has(at) {
				t.Fatalf("%d is not in the set", at)
			}
		}
	})
}

// Released nodes send and expect these bytes in presence.KindStatusesLost.
func TestSlotBitmapKeepsItsEncoding(t *testing.T) {
	slots := grid.SlotSetOf(0, 10, 63, 64, 4095)
	bitmap := make([]byte, 512)
	copy(bitmap, []byte{0x01, 0x04, 0, 0, 0, 0, 0, 0x80, 0x01})
	bitmap[511] = 0x80
	if got := slots.AppendBitmap(nil); !bytes.Equal(got, bitmap) {
		t.Errorf("encoded as %x", got)
	}
	for length, want := range map[int]*grid.SlotSet{0: {}, 2: grid.SlotSetOf(0, 10), 512: slots, 513: slots} {
		got := grid.SlotsOfBitmap(append(bitmap, 0xff)[:length])
		if *got != *want {
			t.Errorf("%d bytes are decoded as %v", length, slices.Collect(got.All()))
		}
	}
}
