package matches

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// tally sums the match metrics of all nodes.
type tally struct {
	running       []float64 // running matches per node
	ticks, failed float64
	within        map[float64]float64 // ticks by maximum lateness in seconds (cumulative)
}

// matchMetric matches a line of Prometheus output about matches. It captures the metric's name, its
// optional bucket bound and its value.
var matchMetric = regexp.MustCompile(`(?m)^throng_(match\w+)(?:\{le="([^"]+)"\})? (\S+)$`)

func (b *ticking) tally(ctx context.Context) (t tally, _ error) {
	t.within = make(map[float64]float64)
	for _, n := range b.Cluster.Nodes {
		text, err := n.Get(ctx, "/metrics")
		if err != nil {
			return t, err
		}
		t.add(string(text))
	}
	return t, nil
}

// add adds one node's Prometheus metrics to the totals. A malformed value counts as 0, which makes
// the benchmark fail later.
func (t *tally) add(metrics string) {
	for _, m := range matchMetric.FindAllStringSubmatch(metrics, -1) {
		value, _ := strconv.ParseFloat(m[3], 64)
		switch m[1] {
		case "matches_running":
			t.running = append(t.running, value)
		case "match_ticks_total":
			t.ticks += value
		case "matches_failed_total":
			t.failed += value
		case "match_tick_lateness_seconds_bucket":
			bound, _ := strconv.ParseFloat(m[2], 64)
			t.within[bound] += value
		}
	}
}

// lateness returns a percentile of tick lateness in ms, for the ticks between the readings before
// and t. The result is the upper bound of a histogram bucket, or +Inf if there were no ticks.
func (t *tally) lateness(before *tally, percent float64) float64 {
	least := math.Inf(1)
	all := t.within[least] - before.within[least]
	for bound, n := range t.within {
		if all > 0 && 100*(n-before.within[bound]) >= percent*all {
			least = min(least, bound)
		}
	}
	return math.Round(least*1e6) / 1e3
}

// watch measures the rate, CPU cost and lateness of the matches' ticks.
func (b *ticking) watch(ctx context.Context) error {
	o, r := b.options, b.Report
	b.Logf("running %g ticks/s per match for %g s", o.Rate, o.Seconds)
	process.Pause(ctx, o.Warm)
	asked := time.Now()
	before, err := b.tally(ctx)
	if err != nil {
		return err
	}
	begin, meter := time.Now(), process.NewMeter(b.Processes()...)
	var after tally
	var cpu, least float64
	load.Window(ctx, load.Seconds(o.Seconds), func() bool {
		cpu, least = meter.PerOp(1), time.Since(begin).Seconds()
		after, err = b.tally(ctx)
		return err != nil || after.ticks > before.ticks
	})
	if err != nil {
		return err
	}
	// Reading the metrics takes time, so the exact interval between the two readings is unknown.
	// Compute its lower bound (least) and upper bound (most).
	most := time.Since(asked).Seconds()

	n, ticks := float64(o.Matches), after.ticks-before.ticks
	perSecond, cores := ticks/((least+most)/2), cpu/1e6/least
	r.Metric("ticks", perSecond, "1/s")
	r.Metric("server CPU", cores, "cores")
	r.Metric("server CPU for each tick", cores*1e6/perSecond, "µs")
	for _, p := range []float64{50, 99, 99.9} {
		r.Metric(fmt.Sprintf("lateness, p%g at most", p), after.lateness(&before, p), "ms")
	}
	b.noteMemory("memory for each match, with its players")
	running := 0.0
	for i, at := range after.running {
		if running += at; o.Nodes > 1 {
			r.Metric(fmt.Sprintf("matches at node %d", i+1), at, "")
		}
	}
	if cores >= 0 { // false if the CPU time is unknown (NaN)
		r.AtMost("T22", cores, n*o.Rate/ticksPerCoreMin, "cores")
	}
	r.AtMost("T22, p99", after.lateness(&before, 99), latenessMax, "ms")
	o.checkTicks(r, ticks, least, most)
	r.Check("all matches run, and none has failed", running == n && after.failed == 0,
		"%.0f of %.0f running, %.0f failed", running, n, after.failed)
	return nil
}

// checkTicks checks the number of ticks in an interval of between least and most seconds. A slow
// machine can only lower that number, because a match skips the ticks that it has missed.
func (o *Options) checkTicks(r *report.Report, ticks, least, most float64) {
	n := float64(o.Matches)
	low, high := n*max(o.Rate*least-ticksSlack, 0), n*(o.Rate*most+ticksSlack)
	r.Check("there were as many ticks as are due", low <= ticks && ticks <= high,
		"%.0f, want %.0f to %.0f", ticks, low, high)
	r.Check("matches did not tick too often", ticks <= high, "%.0f, at most %.0f", ticks, high)
}
