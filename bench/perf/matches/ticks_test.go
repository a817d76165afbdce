package matches

import (
	"fmt"
	"math"
	"testing"

	"github.com/thronggrid/throng/bench/report"
)

// Percentiles of tick lateness cover all nodes' ticks between two readings of the metrics. They are never
// underestimated.
func TestLateness(t *testing.T) {
	of := func(nodes ...[3]int) *tally {
		sum := &tally{within: map[float64]float64{}}
		for _, n := range nodes {
			for i, bound := range []string{"0.001024", "0.008192", "+Inf"} {
				sum.add(fmt.Sprintf("throng_match_tick_lateness_seconds_bucket{le=%q} %d\n", bound, n[i]))
			}
		}
		return sum
	}
	before, after := of([3]int{0, 500, 500}), of([3]int{100, 600, 600}, [3]int{96, 99, 100})
	for percent, want := range map[float64]float64{98: 1.024, 99: 8.192, 99.9: math.Inf(1)} {
		if got := after.lateness(before, percent); got != want {
			t.Errorf("p%g is %g, want %g", percent, got, want)
		}
	}
	if got := after.lateness(after, 99); got <= latenessMax {
		t.Errorf("no ticks meet the target, with %g", got)
	}
}

func TestTickCount(t *testing.T) {
	o := Options{Matches: 2, Rate: 10}
	for ticks, want := range map[float64][2]bool{
		13: {false, true}, 14: {true, true}, 46: {true, true}, 47: {false, false},
	} {
		r := report.New("")
		if o.checkTicks(r, ticks, 1, 2); [2]bool{r.Checks[0].OK, r.Checks[1].OK} != want {
			t.Errorf("%g ticks: %+v", ticks, r.Checks)
		}
	}
}
