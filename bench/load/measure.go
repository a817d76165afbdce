package load

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// Measured is what was measured of a load behind its warm-up.
type Measured struct {
	Stats
	Total  int64   // operations from the load's start to its end, the warm-up included
	CPU    float64 // µs of the server's processor time for each operation; NaN: not known
	OwnCPU float64 // µs of this process's
}

// stallMax is how much longer is measured while nothing at all was counted.
const stallMax = 10 * time.Second

// Window waits for as long as something is measured. A busy machine may stand still for all of a
// short time, so it goes on until something was counted, or for stallMax.
func Window(ctx context.Context, d time.Duration, counted func() bool) {
	process.Pause(ctx, d)
	process.Await(ctx, stallMax, counted)
}

// Measure runs a load for a while to warm up, and then for as long as it is
// measured. The servers are those that the plan names; nil: not the benchmark's own.
func Measure(
	ctx context.Context, p Plan, warm, d time.Duration, servers ...*process.Process,
) (m Measured, err error) {
	g, err := Start(ctx, p)
	if err != nil {
		return m, err
	}
	process.Pause(ctx, warm)
	before := g.Interval()
	meter := process.NewMeter(servers...)
	Window(ctx, d, g.hasNews)
	m.Stats = g.Interval()
	m.CPU, m.OwnCPU = meter.PerOp(m.Ops), meter.OwnPerOp(m.Ops)
	if err := g.Stop(); err != nil {
		return m, err
	}
	if m.Ops == 0 {
		return m, fmt.Errorf("no request was answered in %v", m.Elapsed.Round(time.Second))
	}
	after := g.Interval()
	m.Total = before.Ops + m.Ops + after.Ops
	return m, nil
}

// Preload submits a random score for every member of every board, as fast as the servers
// take them, and returns how many a second that were.
func Preload(
	ctx context.Context, addrs []string, dialect func(depth int) Dialect, boards, members int,
) (float64, error) {
	const conns = 16
	g, err := Start(ctx, Plan{
		Addrs: addrs, Conns: conns, Depth: DepthMax, Seed: 1,
		Dialect: dialect, Source: Fill(boards, members, conns),
	})
	if err != nil {
		return 0, err
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	s := g.Interval()
	if want := int64(boards * members); s.Ops != want {
		return 0, fmt.Errorf("%d scores were submitted, want %d", s.Ops, want)
	}
	return s.PerSecond(), nil
}

// First returns the first n operations of each connection's source.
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
