package matchmaker

import (
	"math"

	"github.com/cespare/xxhash/v2"
)

// sketched is how many numeric properties, and how many query ranges, fit in a ticket's compact
// summary (see sketch).
const sketched = 3

// sketch is a summary of a ticket that fits in one cache line. It holds the first few numeric
// properties, and the first few ranges that the query requires. The index filters on only one
// numeric property, so scans use sketches to check the others. Evaluating the full query would cost
// about ten cache misses.
type sketch struct {
	names, ranged    [sketched]uint32 // hashes of property names; 0 marks unused entries
	values, from, to [sketched]float32
	offers, needs    uint16 // Bloom filters of own and required property values
}

func hashOf(name string) uint32 { return uint32(xxhash.Sum64String(name)) | 1 }

func otherBitOf(key uint64) uint16 { return 1 << (key * 0xD6E8FEB86659FD93 >> 60) }

// toFloat32 converts x to float32, clamped to the finite range. The conversion preserves order, so
// a value that is within a range stays within the converted range.
func toFloat32(x float64) float32 { return float32(max(-math.MaxFloat32, min(x, math.MaxFloat32))) }

func (w *waiter) sketch() (s sketch) {
	for _, key := range w.keys {
		s.needs |= otherBitOf(key)
	}
	for key := range w.properties.Keys() {
		s.offers |= otherBitOf(key)
	}
	i := 0
	for name, value := range w.properties.Numbers() {
		if i < sketched {
			s.names[i], s.values[i], i = hashOf(name), toFloat32(value), i+1
		}
	}
	for i, r := range w.ranges[:min(len(w.ranges), sketched)] {
		s.ranged[i], s.from[i], s.to[i] = hashOf(r.Name), toFloat32(r.Min), toFloat32(r.Max)
	}
	return s
}

// refuses reports whether this ticket's query certainly rejects the other ticket.
func (s *sketch) refuses(other *sketch) bool {
	if s.needs&^other.offers != 0 {
		return true
	}
	for i := 0; i < sketched && s.ranged[i] != 0; i++ {
		for j, name := range other.names {
			if name == s.ranged[i] && (other.values[j] < s.from[i] || other.values[j] > s.to[i]) {
				return true
			}
		}
	}
	return false
}
