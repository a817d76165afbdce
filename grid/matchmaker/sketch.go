package matchmaker

import (
	"math"

	"github.com/cespare/xxhash/v2"
)

// sketched is how many numbers, and how many ranges, a sketch has.
const sketched = 3

// sketch has the first numbers of a ticket, and the first ranges that its query demands, in one
// line of a cache. A list is in the order of one number, and says nothing of the others, nor of
// what its tickets want. To try a query misses a processor's cache some ten times.
type sketch struct {
	names, ranged    [sketched]uint32 // hashes; 0: there are no more
	values, from, to [sketched]float32
	offers, needs    uint16 // as those of a posting, with other bits: few are mistaken by both
}

func hashOf(name string) uint32 { return uint32(xxhash.Sum64String(name)) | 1 }

func otherBitOf(key uint64) uint16 { return 1 << (key * 0xD6E8FEB86659FD93 >> 60) }

// near rounds a number. Those that were in order stay so, or become equal.
func near(x float64) float32 { return float32(max(-math.MaxFloat32, min(x, math.MaxFloat32))) }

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
			s.names[i], s.values[i], i = hashOf(name), near(value), i+1
		}
	}
	for i, r := range w.ranges[:min(len(w.ranges), sketched)] {
		s.ranged[i], s.from[i], s.to[i] = hashOf(r.Name), near(r.Min), near(r.Max)
	}
	return s
}

// refuses says whether the query of one ticket cannot hold for another.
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
