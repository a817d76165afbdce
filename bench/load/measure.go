package load

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// Measured holds a load's measurements, excluding the warm-up.
type Measured struct {
	Stats
	Total  int64   // operations from the load's start to its end, the warm-up included
	CPU    float64 // server CPU time per operation in µs, or NaN if unknown
	OwnCPU float64 // this process's CPU time per operation in µs
}

// stallMax is how long a measurement may be extended if no operation has completed yet.
const stallMax = 10 * time.Second

// Window sleeps for a measurement period of length d. It then waits up to stallMax longer, until
// counted reports that an operation has completed. This is needed because a busy machine can stall
// for the whole of a short period.
func Window(ctx context.Context, d time.Duration, counted func() bool) {
	process.Pause(ctx, d)
	process.Await(ctx, stallMax, counted)
}

// Measure runs a load through a warm-up and then measures it for d. It also measures the CPU time
// of the given server processes. Pass nil for a server that the benchmark did not start.
func Measure(
	ctx context.Context, p Plan, warm, d time.Duration, servers ...*process.Process,
) (m Measured, err error) {
	g, err := Start(ctx, p)
	if err != nil {
		return m, err
	}
	audience := cmp.Or(p.Audience, new(Audience))
	process.Pause(ctx, warm)
	m.Total = g.Interval().Ops
	before, _ := audience.Received()
	meter := process.NewMeter(servers...)
	Window(ctx, d, func() bool {
		now, _ := audience.Received()
		return g.stop.Load() || g.progressed() && (p.Audience == nil || now > before)
	})
	m.Stats = g.Interval()
	m.Total += m.Ops
	if after, _ := audience.Received(); p.Audience != nil {
		m.Ops = after - before + m.Pushes
	}
	m.CPU, m.OwnCPU = meter.PerOp(m.Ops), meter.OwnPerOp(m.Ops)
	err = g.Stop()
	m.Total += g.Interval().Ops
	if err == nil && p.Audience != nil {
		err = audience.Await(ctx, m.Total, deliveryTimeout)
	}
	if err == nil && m.Ops == 0 {
		err = fmt.Errorf("no request was answered in %v", m.Elapsed.Round(time.Second))
	}
	return m, err
}

// Preload submits a random score for every member of every leaderboard. It returns the submits per
// second that it achieved.
func Preload(
	ctx context.Context, addrs []string, dialect func(depth int) Dialect, boards, members int,
) (float64, error) {
	const conns = 16
	s, err := Complete(ctx, Plan{
		Addrs: addrs, Conns: conns, Depth: DepthMax, Seed: 1,
		Dialect: dialect, Source: Fill(boards, members, conns),
	})
	if err != nil {
		return 0, err
	}
	if want := int64(boards * members); s.Ops != want {
		return 0, fmt.Errorf("%d scores were submitted, want %d", s.Ops, want)
	}
	return s.PerSecond(), nil
}

// First wraps a source of operations so that each connection sends only its first n.
func First(n int, of func(int, *rand.Rand) Source) func(int, *rand.Rand) Source {
	return func(conn int, r *rand.Rand) Source {
		left, next := n, of(conn, r)
		return func() (Op, bool) {
			left--
			op, more := next()
			return op, more && left >= 0
		}
	}
}

// deliveryTimeout limits the wait for all listeners to receive the last messages.
const deliveryTimeout = 10 * time.Second

// Complete runs a load until all of its operations have been sent and answered.
func Complete(ctx context.Context, p Plan) (Stats, error) {
	g, err := Start(ctx, p)
	if err != nil {
		return Stats{}, err
	}
	err = g.Wait()
	return g.Interval(), err
}

// Report adds the operations per second, the server's CPU time and the latency to r, as metrics
// whose names start with name.
func (m *Measured) Report(r *report.Report, name string) {
	r.Metric(name, m.PerSecond(), "1/s")
	r.Metric(name+", server CPU", m.CPU, "µs/op")
	ReportLatency(r, name, m.Latency)
}
