package migrate

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
)

const (
	// A node's usual write p99 is the median over its last usualPeriods periods without a
	// migration, so that one bad period does not count. A period lasts for at least usualPeriod,
	// and for usualWritesMin writes, so that its p99 is not simply its slowest write.
	usualPeriods   = 3
	usualPeriod    = 5 * time.Second
	usualWritesMin = 200

	// A write that takes at most slowMin is never slow, because a single part can delay it that
	// long. A node that has not measured its usual p99 uses slowDefault, which is a few
	// syncs of an ordinary disk.
	slowMin     = 2 * time.Millisecond
	slowDefault = 16 * time.Millisecond
)

// Writes counts the writes that a node has executed as a leader since it started.
type Writes struct {
	All  uint64
	Slow uint64 // writes that took much longer than the node's usual p99; see Mover.slowAbove
}

// Writes returns this node's counts. They can be compared only within one reshard, because the
// usual p99 changes between reshards.
func (m *Mover) Writes() (w Writes) {
	limit := m.slowAbove()
	for bucket, n := range m.Host.Latency().Counts {
		w.All += n
		if bucket == meter.Bounds || meter.Bound(bucket) > limit {
			w.Slow += n
		}
	}
	return w
}

// slowAbove returns the latency above which a write is slow, in µs. That is the end of the bucket
// after the one with the usual p99, so it is between 1.33 and 2 times that p99.
func (m *Mover) slowAbove() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.usual) == 0 {
		return uint64(slowDefault.Microseconds())
	}
	median := slices.Sorted(slices.Values(m.usual))[(len(m.usual)-1)/2]
	next := min(median+1, meter.Bounds-1)
	return max(meter.Bound(next), uint64(slowMin.Microseconds()))
}

// measureUsual keeps m.usual up to date until the mover stops.
func (m *Mover) measureUsual() {
	table := m.Host.Table()
	before := m.Host.Latency()
	for clock.Wait(m.Clock, usualPeriod, m.ctx.Done()) {
		t := m.Host.Table()
		now := m.Host.Latency()
		// A whole reshard may have passed within the period, which only the version shows.
		isSameTable := t != nil && table != nil && t.Version == table.Version
		quiet := isSameTable && !underWay(t)
		if quiet && now.Count()-before.Count() < usualWritesMin {
			continue
		}
		if quiet {
			m.noteUsual(p99Bucket(&before, &now))
		}
		table = t
		before = now
	}
}

func (m *Mover) noteUsual(bucket int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.usual = append(m.usual, bucket)
	m.usual = m.usual[max(0, len(m.usual)-usualPeriods):]
}

// p99Bucket returns the bucket with the 99th percentile of the values between two readings.
func p99Bucket(before, now *meter.Reading) int {
	allowed := (now.Count() - before.Count()) / 100
	var slower uint64
	for bucket := meter.Bounds; bucket > 0; bucket-- {
		slower += now.Counts[bucket] - before.Counts[bucket]
		if slower > allowed {
			return bucket
		}
	}
	return 0
}
