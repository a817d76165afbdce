package connect

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

type sample struct {
	rate float64 // connections a second
	cpu  float64 // server CPU time per connection, in µs
}

// round holds two consecutive measurements: TCP connects without a login, and full logins.
type round struct{ bare, login sample }

func bareOf(r *round) sample  { return r.bare }
func loginOf(r *round) sample { return r.login }

// noteMedians records the median connection rate and CPU time, as metrics named by the rate and cpu
// arguments. It returns the median rate.
func noteMedians(r *report.Report, rate, cpu string, all []round, of func(*round) sample) float64 {
	median := report.MedianOf(all, func(r *round) float64 { return of(r).rate })
	r.Metric(rate, median, "1/s")
	r.Metric(cpu, report.MedianOf(all, func(r *round) float64 { return of(r).cpu }), "µs")
	return median
}

// noteLogins reports the cost of logins. For Throng's protocol, it also evaluates the target for
// login rate and CPU time (T2 in bench/README.md).
func noteLogins(r *report.Report, native bool, rounds []round) {
	noteMedians(r, "bare connects", "bare connect CPU", rounds, bareOf)
	rate := noteMedians(r, "logins on new connections", "login CPU", rounds, loginOf)
	if !native {
		return
	}
	r.AtLeast("T2", rate, 5300, "logins/s")
	// Subtract a connect's CPU time from a login's within each round, so that machine noise affects
	// both measurements alike.
	beyond := report.MedianOf(rounds, func(r *round) float64 { return r.login.cpu - r.bare.cpu })
	r.AtMost("T2 CPU", beyond, 60, "µs beyond the bare connect")
}

// noteHandshakes reports the cost of TLS handshakes (target T24 in bench/README.md).
// In each round, the login field holds Throng's handshakes and the bare field the baseline
// server's.
func noteHandshakes(r *report.Report, rounds []round) {
	noteMedians(r, "handshakes", "handshake CPU", rounds, loginOf)
	noteMedians(r, "handshakes of crypto/tls alone", "handshake CPU of crypto/tls alone",
		rounds, bareOf)
	ratio := report.MedianOf(rounds, func(r *round) float64 { return r.login.rate / r.bare.rate })
	r.AtLeast("T24 handshakes", ratio, 0.9, "× crypto/tls alone")
}

type memory struct {
	sessions int
	rss      int64 // bytes
}

// target is a limit on memory per session, in KiB.
type target struct {
	id   string
	most float64
}

func (b *bench) target() target {
	switch {
	case !b.native():
		return target{"T20 memory", 2}
	case b.Config.TLS:
		return target{"T24", 12}
	}
	return target{"T1", 1}
}

// noteMemory reports the memory per session. It uses the growth in RSS between two session counts,
// which excludes fixed overhead.
func noteMemory(r *report.Report, t target, small, large memory) {
	for _, m := range []memory{small, large} {
		r.Metric(fmt.Sprintf("RSS with %d sessions", m.sessions), mib(m.rss), "MiB")
	}
	each := float64(large.rss-small.rss) / float64(large.sessions-small.sessions)
	r.Metric("memory of a session with a presence", each, "B")
	r.AtMost(t.id, each/(1<<10), t.most, "KiB")
}

func mib(bytes int64) float64 { return float64(bytes) / (1 << 20) }

// lowWater tracks the server's lowest RSS, and when the RSS fell to that level.
type lowWater struct {
	least int64         // lowest RSS in bytes, or 0 before the first sample
	since time.Duration // when the lowest RSS was sampled
}

// look records an RSS sample and returns the time since the RSS last fell by more than 0.5%.
func (c *lowWater) look(rss int64, now time.Duration) time.Duration {
	if c.least == 0 || rss < c.least-c.least/200 {
		c.least, c.since = rss, now
	}
	return now - c.since
}
