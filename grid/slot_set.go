package grid

import (
	"encoding/binary"
	"iter"
	"math/bits"
)

// SlotSet is a set of slots. The zero value is empty.
type SlotSet [Slots / 64]uint64

// SlotsWhere returns the slots for which chosen returns true. It visits all slots.
func SlotsWhere(chosen func(Slot) bool) *SlotSet {
	s := new(SlotSet)
	for at := range Slot(Slots) {
		if chosen(at) {
			s.Add(at)
		}
	}
	return s
}

// EverySlot returns the set of all slots.
func EverySlot() *SlotSet { return SlotsWhere(func(Slot) bool { return true }) }

// SlotSetOf returns a set of the given slots.
func SlotSetOf(slots ...Slot) *SlotSet {
	s := new(SlotSet)
	for _, at := range slots {
		s.Add(at)
	}
	return s
}

// Add adds a slot.
func (s *SlotSet) Add(at Slot) { s[at/64] |= 1 << (at % 64) }

// Remove removes a slot.
func (s *SlotSet) Remove(at Slot) { s[at/64] &^= 1 << (at % 64) }

// Has reports whether the set contains a slot.
func (s *SlotSet) Has(at Slot) bool { return s[at/64]&(1<<(at%64)) != 0 }

// Empty reports whether the set has no slots.
func (s *SlotSet) Empty() bool { return *s == SlotSet{} }

// Merge adds all slots of another set.
func (s *SlotSet) Merge(other *SlotSet) {
	for i, w := range other {
		s[i] |= w
	}
}

// AppendBitmap appends the set as Slots/8 bytes, lowest bit first. Nodes exchange this encoding.
func (s *SlotSet) AppendBitmap(b []byte) []byte {
	for _, w := range s {
		b = binary.LittleEndian.AppendUint64(b, w)
	}
	return b
}

// SlotsOfBitmap decodes the result of AppendBitmap. It treats missing bytes as zero, and ignores
// extra bytes.
func SlotsOfBitmap(bitmap []byte) *SlotSet {
	s := new(SlotSet)
	for i := range min(len(bitmap), Slots/8) {
		s[i/8] |= uint64(bitmap[i]) << (i % 8 * 8)
	}
	return s
}

// All yields the slots in order. It may or may not yield slots added or removed during iteration.
func (s *SlotSet) All() iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
		for i := range s {
			for w := s[i]; w != 0; w &= w - 1 {
				if !yield(Slot(i*64 + bits.TrailingZeros64(w))) {
					return
				}
			}
		}
	}
}

// After returns the first slot at or after at, wrapping around, or false if the set is empty.
func (s *SlotSet) After(at Slot) (Slot, bool) {
	for i := range len(s) + 1 {
		n := (int(at)/64 + i) % len(s)
		w := s[n]
		if i == 0 {
			w &= ^uint64(0) << (at % 64)
		}
		if w != 0 {
			return Slot(n*64 + bits.TrailingZeros64(w)), true
		}
	}
	return 0, false
}
