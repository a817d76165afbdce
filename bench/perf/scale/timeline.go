package scale

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/report"
)

const pointEvery = time.Second

// point summarises about a second of the run.
type point struct {
	phase          string
	end            int64   // in Unix milliseconds
	seconds        float64 // since the start of the run
	online         float64
	rate, errors   float64 // per second; rate counts joins, actions and verifications
	p99            float64 // latency of the actions that ended, in ms
	cores, mibytes float64 // CPU and RSS of all nodes; 0 for external nodes
}

// String formats p as a line of progress.
func (p point) String() string {
	line := fmt.Sprintf("%4.0f s  %-6s %s online, %s/s", p.seconds, p.phase,
		count(int(p.online)), count(int(p.rate)))
	if p.p99 > 0 {
		line += fmt.Sprintf(", p99 %.0f ms", p.p99)
	}
	if p.mibytes > 0 {
		line += fmt.Sprintf(", %.2f cores, %s MiB", p.cores, count(int(p.mibytes)))
	}
	return line
}

// timeline records the course of a run, for progress lines and plots.
type timeline struct {
	began  time.Time
	points []point
	last   population.Usage // resource use at the last point
	since  *stats           // player activity since the last point
}

func newTimeline(u population.Usage) timeline {
	return timeline{began: u.At, last: u, since: newStats()}
}

// add accumulates the load processes' statistics. Once per pointEvery, it also appends a point to
// the timeline and returns that point.
func (t *timeline) add(phase string, s status, read func() population.Usage) (p point, isNew bool) {
	t.since.add(s.Stats)
	if time.Since(t.last.At) < pointEvery {
		return p, false
	}
	u, acted := read(), t.since.acted()
	seconds := u.At.Sub(t.last.At).Seconds()
	p = point{phase: phase, end: u.At.UnixMilli(), seconds: u.At.Sub(t.began).Seconds(),
		online: float64(s.Online),
		rate:   float64(acted.Ended+t.since.of(joins).Ended+t.since.Verified) / seconds,
		errors: float64(t.since.Errors.Total()) / seconds, p99: report.Millis(acted.Percentile(99)),
		cores: u.Cores(t.last), mibytes: u.RSS / (1 << 20)}
	t.points, t.last, t.since = append(t.points, p), u, newStats()
	return p, true
}
