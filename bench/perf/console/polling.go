package console

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// view is a console page that refreshes itself by calling some routes.
type view struct {
	name    string
	seconds float64 // the polling interval
	routes  []string
}

// views must match the pages in netio/console/web. Charts and logs are fetched in full each time,
// although the console asks only for what is new.
var views = []view{
	{"overview", 2, []string{"cluster.status", "cluster.traffic"}},
	{"cluster", 2, []string{"cluster.status", "cluster.slots", "reshard.progress"}},
	{"modules", 2, []string{"modules.get", "modules.functions"}},
	{"logs", 2, []string{"modules.logs"}},
	{"jobs", 2, []string{"modules.jobs"}},
	{"sessions", 5, []string{"session.list"}},
	{"matches", 5, []string{"match.list"}},
	{"matchmaker", 5, []string{"matchmaker.stats", "matchmaker.tickets"}},
	{"parties", 30, []string{"party.list"}},
}

const (
	targetPercent = 2
	rounds        = 3
	pollsPerRound = 20
)

func (b *bench) poll(ctx context.Context, v view) error {
	for _, name := range v.routes {
		i := slices.IndexFunc(b.options.Routes, func(r Route) bool { return r.Name == name })
		if i < 0 {
			return fmt.Errorf("the %s page polls the unknown route %s", v.name, name)
		}
		path := b.options.Routes[i].Path + "?" + b.queryOf(b.options.Routes[i], "").Encode()
		if _, err := b.send(ctx, http.MethodGet, path, ""); err != nil {
			return err
		}
	}
	return nil
}

// measurePolling measures the CPU time that each page costs all nodes together. It then compares
// the throughput with and without the most expensive page.
func (b *bench) measurePolling(ctx context.Context) error {
	costliest, highest := views[0], 0.0
	for _, v := range views {
		var percents []float64
		for range rounds {
			meter := process.NewMeter(b.Processes()...)
			for range pollsPerRound {
				if err := b.poll(ctx, v); err != nil {
					return err
				}
			}
			percents = append(percents, meter.PerOp(pollsPerRound)/1e6/v.seconds*100)
		}
		b.MedianAtMost("CPU for the "+v.name+" page", percents, targetPercent, "% of one core")
		if median := report.Median(percents); median > highest {
			costliest, highest = v, median
		}
	}
	return b.compareThroughput(ctx, costliest)
}

// compareThroughput submits scores at full speed, while a page is alternately closed and open.
func (b *bench) compareThroughput(ctx context.Context, v view) error {
	const board, members = "load", 10_000
	b.Logf("measuring throughput with and without the %s page", v.name)
	err := b.Server.CreateBoards(ctx, board)
	rates := map[bool][]float64{}
	for i := 0; i < 2*rounds && err == nil; i++ {
		open := i%2 == 1
		err = b.Sub(ctx, func(ctx context.Context, phase *runner.Runner) error {
			phase.Go(func() {
				for ; open && ctx.Err() == nil; process.Pause(ctx, load.Seconds(v.seconds)) {
					phase.Fail(b.poll(ctx, v))
				}
			})
			m, err := b.Measure(ctx, b.options.Timing, load.Plan{Conns: 16, Depth: 16, Seed: 1,
				Sliding: true, Dialect: load.Throng(b.Server.Key, []string{board}, members),
				Source: load.Random(load.Submit, 1, members)})
			rates[open] = append(rates[open], float64(m.Ops)/m.Elapsed.Seconds())
			return err
		})
	}
	if err != nil {
		return err
	}
	closed, open := report.Median(rates[false]), report.Median(rates[true])
	b.Metric("throughput, console closed", closed, "ops/s")
	b.Metric("throughput, console open", open, "ops/s")
	b.Metric("throughput lost", 100*(1-open/closed), "%")
	b.Metric("throughput spread, console closed",
		100*(slices.Max(rates[false])-slices.Min(rates[false]))/closed, "%")
	return nil
}
