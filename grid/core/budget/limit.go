package budget

import (
	"slices"
	"time"
)

const (
	// limitMin is the lowest concurrency to which an adaptive budget is reduced.
	limitMin = 8
	// sampleCalls is the number of finished calls that are evaluated together.
	sampleCalls = 8
	// harmless is the call duration up to which the concurrency limit is never lowered.
	harmless = 500 * time.Millisecond
	// loweredFor is how long a lowered concurrency limit remains after it last delayed a call.
	loweredFor = 5 * time.Second
)

// limit adapts a budget's concurrency to a dependency of unknown capacity.
//
// A saturated dependency queues the calls that it cannot serve, until they all time out. Slow calls
// alone do not prove saturation, because some dependencies always take seconds. A dependency counts
// as saturated if its latency rises and falls with the number of concurrent calls. The limit then
// aims for 1.5 times the unloaded latency, which keeps the dependency busy.
type limit struct {
	least, most, current int
	needed               time.Duration // when the limit was last lowered or last delayed a call

	// The calls that have finished since the limit was last evaluated.
	durations       [sampleCalls]time.Duration
	loads           [sampleCalls]int
	calls, timeouts int

	reference sample        // an earlier sample, for comparison
	saturated bool          // whether more concurrency was found to make calls slower
	unloaded  time.Duration // the duration of a call without saturation
	timingOut bool          // most calls of the last sample timed out
}

// sample summarises the concurrency and duration of a batch of finished calls.
type sample struct {
	load int // median number of calls that were running when a call began
	// The shortest, median and longest duration, ignoring one outlier at each end.
	low, median, high time.Duration
}

// expire restores the full limit if the lowered one is no longer needed.
func (l *limit) expire(now time.Duration) {
	if now-l.needed > loweredFor {
		l.current = l.most
	}
}

// observe records a finished call that began at the given concurrency, and adjusts the limit.
func (l *limit) observe(load int, took time.Duration, timedOut bool, now time.Duration) {
	l.durations[l.calls], l.loads[l.calls] = took, load
	if timedOut {
		l.timeouts++
	}
	if l.calls++; l.calls < sampleCalls {
		return
	}
	d, n := l.durations[:], l.loads[:]
	slices.Sort(n)
	slices.Sort(d)
	s := sample{load: n[len(n)/2], low: d[1], median: d[len(d)/2], high: d[len(d)-2]}
	l.timingOut = l.timeouts >= sampleCalls-1
	if l.timeouts <= 1 { // a timeout hides how long the call would have taken
		l.compare(s)
	}
	l.calls, l.timeouts = 0, 0
	next := min(max(l.next(s), l.least), l.most)
	if next < l.current {
		l.needed = now
	}
	l.current = next
}

// compare updates l.saturated by comparing the call durations in s with an earlier sample. It
// decides only if one sample has at least twice the concurrency of the other.
func (l *limit) compare(s sample) {
	calm, busy := l.reference, s
	if calm.load > busy.load {
		calm, busy = busy, calm
	}
	switch {
	case calm.load == 0: // the first sample
		l.reference, l.unloaded = s, s.median
	case busy.load >= 2*calm.load:
		if !l.saturated || calm.median < l.unloaded {
			l.unloaded = calm.median
		}
		if busy.low > calm.high+calm.high/4 {
			l.saturated = true
		} else if busy.low <= calm.median+calm.median/4 {
			l.saturated, l.current = false, max(l.current, min(2*busy.load, l.most))
		}
		l.reference = s
	case busy.load <= calm.load+calm.load/8: // similar concurrency: refresh the reference
		l.reference = sample{l.reference.load, s.low, s.median, s.high}
	}
	if s.load <= l.least {
		l.unloaded = s.median
	}
}

// next computes the new concurrency limit from the latest sample of calls.
func (l *limit) next(s sample) int {
	if l.timingOut && s.median > harmless {
		l.saturated = true
		return min(l.current, s.load/2)
	}
	goal := max(harmless, l.unloaded+l.unloaded/2)
	fitting := int(time.Duration(s.load) * goal / max(s.median, time.Microsecond)) // Little's law
	if !l.saturated {
		return max(l.current, fitting, 2*s.load)
	}
	if s.low <= goal {
		return max(l.current, fitting)
	}
	return fitting
}
