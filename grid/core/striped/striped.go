// Package striped divides a structure that all requests of a node use, such as a queue or a pool,
// into independent stripes. Each stripe has its own lock or goroutine, and serves about eight
// cores.
package striped

import "sync/atomic"

// Cores is how many cores share a stripe. More stripes would make smaller batches, and a lock that
// takes 1 % of the CPU time is still idle most of the time on eight cores.
const Cores = 8

// Count returns the number of stripes for a number of cores. It is at least one.
func Count(cores int) int { return max(1, (cores+Cores-1)/Cores) }

// Set holds the stripes of one structure. It is safe for concurrent use.
type Set[T any] struct {
	all  []*T
	turn atomic.Uint32
}

// New returns a Set of count stripes. It calls create with the index of each.
func New[T any](count int, create func(index int) *T) *Set[T] {
	s := &Set[T]{all: make([]*T, count)}
	for i := range s.all {
		s.all[i] = create(i)
	}
	return s
}

// Next returns each stripe in turn.
func (s *Set[T]) Next() *T {
	if len(s.all) == 1 {
		return s.all[0]
	}
	return s.At(uint64(s.turn.Add(1)))
}

// At returns the stripe that a hash or an index belongs to.
func (s *Set[T]) At(hash uint64) *T { return s.all[hash%uint64(len(s.all))] }

// All returns the stripes in the order of their indexes.
func (s *Set[T]) All() []*T { return s.all }
