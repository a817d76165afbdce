// Package meter provides cheap histograms and counters for metrics on hot paths. Only the pace of
// slot migration depends on their values.
//
// Invariants:
//
//	I1. Adding to a Histogram takes a few atomic additions, and no lock, allocation or
//	    clock read. Callers read the clock themselves, once per batch where possible.
//	I2. Reading never blocks writing. A reading may miss concurrent additions, but
//	    counts never decrease.
//
// A Histogram is safe for concurrent use. A Sketch, which is meant for short profiling runs, is
// not.
package meter

import (
	"math/bits"
	"sync/atomic"
)

// Bounds is the number of buckets in a Histogram, excluding the overflow bucket. The largest upper
// bound is 2^35, which is 9 hours in microseconds or 32 GiB in bytes.
const Bounds = 70

// Histogram records a distribution of durations in microseconds, sizes or counts. A bucket's upper
// bound is at most 1.5 times any value in it. The zero value is empty.
type Histogram struct {
	counts [Bounds + 1]atomic.Uint64 // the last bucket counts values above every bound
	sum    atomic.Uint64
}

// Record records one value.
func (h *Histogram) Record(amount uint64) { h.RecordMany(amount, 1) }

// RecordMany records the same value n times.
func (h *Histogram) RecordMany(amount, n uint64) {
	h.counts[bucketOf(amount)].Add(n)
	h.sum.Add(amount * n)
}

// bucketOf returns the first bucket whose bound is >= amount. There are two buckets per power of
// two.
func bucketOf(amount uint64) int {
	if amount <= 2 {
		return int(max(amount, 1)) - 1
	}
	log := bits.Len64(amount - 1) // 2^(log-1) < amount ≤ 2^log
	at := 2*log - 2
	if amount > 3<<(log-2) {
		at++
	}
	return min(at, Bounds)
}

// Bound returns the inclusive upper bound of bucket i, for i < Bounds: 1, 2, 3, 4, 6, 8, 12, 16, 24
// and so on.
func Bound(i int) uint64 {
	switch {
	case i < 2:
		return uint64(i + 1)
	case i%2 == 1:
		return 2 << (i / 2)
	}
	return 3 << (i/2 - 1)
}

// Reading is an approximate snapshot of a Histogram.
type Reading struct {
	Counts [Bounds + 1]uint64 // number of values in each bucket; not cumulative
	Sum    uint64             // sum of all values
}

// Read returns a snapshot of the histogram.
func (h *Histogram) Read() (r Reading) {
	r.Sum = h.sum.Load()
	for i := range h.counts {
		r.Counts[i] = h.counts[i].Load()
	}
	return r
}

// Add merges another reading into r.
func (r *Reading) Add(other *Reading) {
	r.Sum += other.Sum
	for i, n := range other.Counts {
		r.Counts[i] += n
	}
}

// Count returns the number of recorded values.
func (r *Reading) Count() (n uint64) {
	for _, c := range r.Counts {
		n += c
	}
	return n
}
