package matchmaker

import (
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/query"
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

// rest is the wildcards, regular expressions and exclusions of a query. No index knows these, but a
// game's tickets have the same few: a search tries each once.
type rest struct {
	hash    uint64       // query.Query.Rest
	number  uint32       // by which postings name it
	query   *query.Query // any that has them
	tickets int
	search  int // the last one that has tried them, and what it has found
	holds   bool
}

// draw makes the sketch of a ticket, and finds the rest of its query.
func (x *index) draw(w *waiter) {
	x.sketches[w.place] = w.sketch()
	if w.query == nil {
		return
	}
	if hash := w.query.Rest(); hash != 0 {
		if x.rests[hash] == nil {
			x.restsMade = max(1, x.restsMade+1)
			x.rests[hash] = &rest{hash: hash, number: x.restsMade, query: w.query}
		}
		w.rest = x.rests[hash]
		w.rest.tickets++
	}
}

// erase undoes what draw did.
func (x *index) erase(w *waiter) {
	if r := w.rest; r != nil {
		if w.rest, r.tickets = nil, r.tickets-1; r.tickets == 0 {
			delete(x.rests, r.hash)
		}
	}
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
