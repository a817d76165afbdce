package connect

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// met returns whether each performance target in the report is met, by target ID.
func met(r *report.Report) map[string]bool {
	out := map[string]bool{}
	for _, t := range r.Targets {
		out[t.ID] = t.Met
	}
	return out
}

func TestMemoryIsTheSlope(t *testing.T) {
	const base = 300 << 20 // the server's fixed memory, which must not count as session memory
	for _, c := range []struct {
		each     int64 // bytes a session
		tls      bool
		protocol protocol
		met      string
	}{
		{300, false, nativeProtocol{}, "T1"}, {1024, false, nativeProtocol{}, "T1"},
		{1025, false, nativeProtocol{}, ""},
		{12 << 10, true, nativeProtocol{}, "T24"}, {12<<10 + 1, true, nativeProtocol{}, ""},
		{2 << 10, false, nakamaProtocol{}, "T20 memory"}, {2<<10 + 1, false, nakamaProtocol{}, ""},
	} {
		b := bench{Runner: new(runner.Runner), protocol: c.protocol}
		b.Config.TLS = c.tls
		r := report.New("connect")
		noteMemory(r, b.target(), memory{2000, base + 2000*c.each}, memory{14_000, base + 14_000*c.each})
		want := report.Metric{Name: "memory of a session with a presence", Value: float64(c.each), Unit: "B"}
		if is := met(r); len(is) != 1 || is[c.met] != (c.met != "") || !slices.Contains(r.Metrics, want) {
			t.Errorf("%d B each: %+v, %+v", c.each, r.Targets, r.Metrics)
		}
	}
}

func TestLoginsAreComparedRoundByRound(t *testing.T) {
	// In the third round, a busy machine slows down both the connects and the logins.
	rounds := []round{
		{sample{16_000, 9}, sample{6000, 60}},
		{sample{15_000, 10}, sample{5300, 70}},
		{sample{2000, 90}, sample{900, 151}},
	}
	r := report.New("connect")
	noteLogins(r, true, rounds)
	if got := met(r); !got["T2"] || !got["T2 CPU"] {
		t.Errorf("%+v", r.Targets)
	}
	rounds[0].login, rounds[1].login = sample{5299, 70}, sample{5299, 71}
	r = report.New("connect")
	noteLogins(r, true, rounds)
	if got := met(r); got["T2"] || got["T2 CPU"] {
		t.Errorf("%+v", r.Targets)
	}
}

// lowWater.look returns the time since the server's resident memory (RSS) last reached a new low. A rise in RSS does
// not restart that time.
func TestMemoryComesToRest(t *testing.T) {
	var c lowWater
	for i, step := range []struct {
		at   time.Duration
		rss  int64
		rest time.Duration
	}{
		{0, 1000, 0}, {1, 1000, 1}, {2, 1200, 2}, {3, 996, 3}, // 996 is within 0.5% of 1000, so not a new low
		{4, 994, 0}, {5, 990, 1}, {6, 800, 0}, {9, 5000, 3},
	} {
		if got := c.look(step.rss, step.at); got != step.rest {
			t.Errorf("look %d: at rest for %d, want %d", i, got, step.rest)
		}
	}
}
