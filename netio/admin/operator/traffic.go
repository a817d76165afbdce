package operator

import (
	"maps"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// Step is the time between two samples.
	Step        = stepSeconds * time.Second
	stepSeconds = 2
	// historySeconds is how long a node keeps its samples.
	historySeconds = 15 * 60
)

// Sample is one node's traffic during one step. Nodes exchange it as JSON.
type Sample struct {
	Time             int // the end of the step in Unix seconds, a multiple of Step
	Players          int
	Requests, Errors float64         // per second
	Latency          map[int]float64 // requests per second in each bucket of a meter.Histogram
}

// History holds a node's recent samples. The zero value is empty and safe for concurrent use.
type History struct {
	mu      sync.Mutex
	last    counters
	samples []Sample
}

// counters holds a node's totals since it started.
type counters struct {
	at               time.Time
	requests, errors uint64
	latency          meter.Reading
}

// Record adds a sample for each step that has ended since the previous call.
func (h *History) Record(now time.Time, players int, totals *telemetry.Totals) {
	next := counters{at: now}
	for _, r := range totals.Replies {
		next.requests += r.Count
		if r.Code != fault.OK {
			next.errors += r.Count
		}
	}
	for i := range totals.Took {
		next.latency.Add(&totals.Took[i].Micros)
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	from, to := int(h.last.at.Truncate(Step).Unix()), int(now.Truncate(Step).Unix())
	switch {
	case to == from:
		return
	case to < from || to-from > historySeconds: // the first call, or the system clock was changed
		h.last, h.samples = next, nil
		return
	}
	s := next.ratesSince(&h.last)
	s.Players = players
	for s.Time = from + stepSeconds; s.Time <= to; s.Time += stepSeconds {
		h.samples = append(h.samples, s)
	}
	h.last, h.samples = next, h.after(to-historySeconds)
}

func (c *counters) ratesSince(old *counters) Sample {
	seconds := c.at.Sub(old.at).Seconds()
	s := Sample{Requests: float64(c.requests-old.requests) / seconds,
		Errors: float64(c.errors-old.errors) / seconds, Latency: map[int]float64{}}
	for bucket, n := range c.latency.Counts {
		if n -= old.latency.Counts[bucket]; n > 0 {
			s.Latency[bucket] = float64(n) / seconds
		}
	}
	return s
}

// After returns the samples after a Unix time in seconds. The caller must not modify them.
func (h *History) After(seconds int) []Sample {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.after(seconds)
}

func (h *History) after(seconds int) []Sample {
	first := sort.Search(len(h.samples), func(i int) bool { return h.samples[i].Time > seconds })
	return h.samples[first:]
}

// TrafficPoint is the cluster's traffic during one step.
type TrafficPoint struct {
	Time     int     `json:"time"`     // Unix seconds
	Players  int     `json:"players"`  // client connections, except idle HTTP connections
	Requests float64 `json:"requests"` // per second, including errors
	Errors   float64 `json:"errors"`   // per second
	// P50 and P99 are latency percentiles in seconds, or 0 if there were no requests.
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
}

// merge adds up the nodes' samples for each time up to until. It computes percentiles from the
// combined histogram, because an average of each node's percentiles would be wrong.
func merge(byNode map[uint32][]Sample, until int) (points []TrafficPoint) {
	byTime := map[int][]Sample{}
	for _, samples := range byNode {
		for _, s := range samples {
			if s.Time <= until {
				byTime[s.Time] = append(byTime[s.Time], s)
			}
		}
	}
	for _, at := range slices.Sorted(maps.Keys(byTime)) {
		p, latency, total := TrafficPoint{Time: at}, map[int]float64{}, 0.0
		for _, s := range byTime[at] {
			p.Players += s.Players
			p.Requests += s.Requests
			p.Errors += s.Errors
			for bucket, n := range s.Latency {
				latency[bucket] += n
				total += n
			}
		}
		if total > 0 {
			p.P50, p.P99 = latencyAt(latency, 0.5*total), latencyAt(latency, 0.99*total)
		}
		points = append(points, p)
	}
	return points
}

// latencyAt estimates the latency in seconds at a positive rank, counted from the fastest request.
func latencyAt(buckets map[int]float64, rank float64) float64 {
	lower := 0.0
	for i := range meter.Bounds {
		upper := float64(meter.Bound(i)) / 1e6
		if rank <= buckets[i] {
			return lower + (upper-lower)*rank/buckets[i]
		}
		lower, rank = upper, rank-buckets[i]
	}
	return lower
}
