package operator

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
)

// totalsAt returns the counters of a node that has 9 successes and 1 error per second.
func totalsAt(second int64) *telemetry.Totals {
	n := uint64(second)
	t := &telemetry.Totals{Replies: []telemetry.ReplyCount{{Count: 9 * n}, {Code: fault.NotFound, Count: n}},
		Took: make([]telemetry.ClassLatency, 1)}
	t.Took[0].Micros.Counts[5] = 10 * n
	return t
}

func TestHistory(t *testing.T) {
	var h History
	for _, step := range []struct {
		what    string
		second  int64
		samples int
	}{
		{"the first call", 100, 0}, {"an early call", 101, 0}, {"one step", 102, 1}, {"a late call", 109, 4},
		{"a full history", 1000, 450}, {"old samples expire", 1100, 450}, {"the clock goes back", 500, 0},
	} {
		h.Record(time.Unix(step.second, 0), 7, totalsAt(step.second))
		all := h.After(0)
		if len(all) != step.samples {
			t.Fatalf("%s: %d samples, want %d", step.what, len(all), step.samples)
		}
		for i, s := range all {
			if s.Players != 7 || s.Requests != 10 || s.Errors != 1 || s.Latency[5] != 10 ||
				len(h.After(s.Time)) != len(all)-i-1 {
				t.Fatalf("%s: sample %d is %+v", step.what, i, s)
			}
		}
	}
}

func TestMergeCombinesHistograms(t *testing.T) {
	const fast, slow = 7, 19 // the buckets for 12 to 16 µs and for 768 to 1024 µs
	points := merge(map[uint32][]Sample{
		1: {{Time: 2}, {Time: 4, Players: 5, Requests: 98, Latency: map[int]float64{fast: 98}}, {Time: 6}},
		2: {{Time: 4, Players: 1, Requests: 2, Errors: 1, Latency: map[int]float64{slow: 2}}},
	}, 5)
	if len(points) != 2 || points[0] != (TrafficPoint{Time: 2}) {
		t.Fatalf("points: %+v", points)
	}
	if p := points[1]; p.Players != 6 || p.Requests != 100 || p.Errors != 1 ||
		p.P50 < 12e-6 || p.P50 > 16e-6 || p.P99 < 768e-6 || p.P99 > 1024e-6 {
		t.Errorf("the merged point is %+v", p)
	}
}
