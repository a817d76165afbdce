package boards

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// baselineRounds is how often each cluster is measured, for a fifth of Options.Seconds.
const baselineRounds = 5

// compareBaseline compares the CPU time per write with a second cluster that runs the baseline
// binary (performance target T12).
func (b *replicated) compareBaseline(ctx context.Context) error {
	if b.options.Baseline == "" {
		b.Note("T12 has no verdict: a replicated write took %s µs of CPU time; "+
			"pass --baseline to compare it with an earlier release", report.Number(b.cpu))
		return nil
	}
	err := b.Sub(ctx, func(ctx context.Context, r *runner.Runner) error {
		// A separate report keeps the baseline's version from replacing this binary's.
		r.Report, r.Config.Program = report.New("baseline"), b.options.Baseline
		if err := r.StartNodes(ctx, b.options.Nodes); err != nil {
			return err
		}
		b.Env.Versions["baseline"] = r.Env.Versions["throng"]
		old := &replicated{Runner: r, options: b.options, names: b.names}
		// Running the same loads first gives both clusters equally aged boards and heaps.
		if err := runner.Steps(ctx, old.fill, old.fast); err != nil {
			return err
		}
		return b.alternate(ctx, old)
	})
	if err != nil {
		return fmt.Errorf("compare with the baseline %s: %w", b.options.Baseline, err)
	}
	return nil
}

func (b *replicated) alternate(ctx context.Context, old *replicated) error {
	sides := [2]*replicated{b, old}
	var cpu [2][]float64
	var ratios []float64
	for i := range baselineRounds {
		for _, at := range [2]int{i % 2, 1 - i%2} {
			// A repeated seed would write scores that the records already have.
			m, err := sides[at].submit(ctx, 0,
				load.Seconds(b.options.Seconds/baselineRounds), uint64(10+i))
			if err != nil {
				return err
			}
			cpu[at] = append(cpu[at], m.CPU)
		}
		b.Logf("round %d: %.2f µs CPU, baseline %.2f µs", i+1, cpu[0][i], cpu[1][i])
		ratios = append(ratios, cpu[0][i]/cpu[1][i])
	}
	const name = "alternating submits, CPU of all servers"
	b.Metric(name, report.Median(cpu[0]), "µs/op")
	b.Peer("baseline", map[string]string{"program": b.options.Baseline}).
		Metric(name, report.Median(cpu[1]), "µs/op")
	b.MedianAtMost("T12 CPU", ratios, 1, "× the baseline")
	return nil
}
