package load

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// What Nakama delivered a second to a room of 1,000, with 4 and 64 messages in flight.
const (
	NakamaFan4  = 97_000
	NakamaFan64 = 111_000
)

// deliverIn is how long the last messages of a load may take to the whole audience.
const deliverIn = 10 * time.Second

// Deliver is Measure for a load whose every operation is a message to an audience, and perhaps to
// the load's own connections. What it measures are deliveries, but for the latency, which is that
// of the operations. Total is the number of messages: it is an error if the audience does not get
// them all.
func Deliver(
	ctx context.Context, a *Audience, p Plan, warm, d time.Duration, servers ...*process.Process,
) (m Measured, err error) {
	g, err := Start(ctx, p)
	if err != nil {
		return m, err
	}
	process.Pause(ctx, warm)
	m.Total = g.Interval().Ops
	before, _ := a.Received()
	meter := process.NewMeter(servers...)
	Window(ctx, d, func() bool {
		now, _ := a.Received()
		return g.stop.Load() || now > before && g.hasNews()
	})
	m.Stats = g.Interval()
	after, _ := a.Received()
	m.Total += m.Ops
	m.Ops = after - before + m.Pushes
	m.CPU, m.OwnCPU = meter.PerOp(m.Ops), meter.OwnPerOp(m.Ops)
	if err := g.Stop(); err != nil {
		return m, err
	}
	m.Total += g.Interval().Ops
	if err := a.Await(ctx, m.Total, deliverIn); err != nil {
		return m, err
	}
	if m.Ops == 0 {
		return m, fmt.Errorf("nothing was delivered in %v", m.Elapsed.Round(time.Second))
	}
	return m, nil
}
