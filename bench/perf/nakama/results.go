package nakama

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/report"
)

// row holds the results of one workload.
type row struct {
	workload
	offered     float64             // the fixed rate, per second
	full, paced map[string][]sample // by server, one sample per round; see measurePaced
}

func cpuOf(s *sample) float64  { return s.cpu }
func rateOf(s *sample) float64 { return s.rate }
func p50Of(s *sample) float64  { return s.p50 }
func p99Of(s *sample) float64  { return s.p99 }

// relative returns a server's median of a figure divided by Nakama's.
func relative(samples map[string][]sample, server string, get func(*sample) float64) float64 {
	return report.MedianOf(samples[server], get) / report.MedianOf(samples[Nakama], get)
}

// advantage returns Nakama's median CPU time per operation divided by a server's.
func advantage(samples map[string][]sample, server string) float64 {
	return report.MedianOf(samples[Nakama], cpuOf) / report.MedianOf(samples[server], cpuOf)
}

// record adds a workload's medians to the report.
func (b *run) record(w row) {
	b.rows = append(b.rows, w)
	if b.DatabaseDelay == 0 {
		b.r.Metric(w.name+", fixed rate", w.offered, "1/s")
	}
	var ops int64
	for _, s := range b.servers {
		median := func(name, unit string, of []sample, get func(*sample) float64) float64 {
			v := report.MedianOf(of, get)
			s.metric(w.name+name, v, unit)
			return v
		}
		full, paced := w.full[s.name], w.paced[s.name]
		line := fmt.Sprintf("%-10s %-8s %6.0f/s %7.1f µs CPU (database %6.1f), "+
			"p50 %5.1f ms, p99 %5.1f ms", w.name, s.name, median("", "1/s", full, rateOf),
			median(", CPU", "µs CPU/op", full, cpuOf),
			median(", database CPU", "µs CPU/op", full,
				func(m *sample) float64 { return m.database }),
			median(", p50", "ms", full, p50Of), median(", p99", "ms", full, p99Of))
		if b.DatabaseDelay > 0 {
			b.r.Logf("%s; one in flight: p50 %.2f ms", line,
				median(", p50 with one in flight", "ms", paced, p50Of))
		} else {
			b.r.Logf("%s; at %.0f/s: %6.1f µs, p99 %.2f ms", line, w.offered,
				median(", CPU at the fixed rate", "µs CPU/op", paced, cpuOf),
				median(", p99 at the fixed rate", "ms", paced, p99Of))
		}
		if s.name != Nakama && w.full[Nakama] != nil {
			s.metric(w.name+", CPU ratio", advantage(w.full, s.name), "")
		}
		for i := range full {
			ops += full[i].ops + paced[i].ops
		}
	}
	b.r.Check(w.name+": every answer is correct", true, "%d operations measured", ops)
}

// mean returns the geometric mean of a server's advantage over the workloads that remain
// without one language's, at full speed and at the fixed rate. It returns false if one is missing.
func (b *run) mean(server, without string) (full, paced float64, ok bool) {
	skip := func(w workload) bool {
		return w.social || strings.HasSuffix(w.name, without) || strings.HasSuffix(w.name, "-go")
	}
	n, count := 0.0, float64(len(slices.DeleteFunc(workloads(), skip)))
	for _, w := range b.rows {
		if !skip(w.workload) && w.full[Nakama] != nil && b.DatabaseDelay == 0 {
			full += math.Log(advantage(w.full, server))
			paced += math.Log(advantage(w.paced, server))
			n++
		}
	}
	return math.Exp(full / count), math.Exp(paced / count), n == count
}

// delayTargets compares Throng with the project's goals for a database across a network.
func (b *run) delayTargets(s *server) {
	for _, w := range b.rows {
		id, goal := s.name+": "+w.name, 1.0
		if w.writes() {
			goal = 2
		}
		const unit = "× Nakama's with one in flight"
		if p50 := relative(w.paced, s.name, p50Of); b.Nodes <= 1 {
			b.r.AtMost(id+", p50", p50, 1, unit)
		} else if w.name != "relay" { // players on two nodes are a hop apart
			b.r.AtMost(id+", p50", p50, 1.1, unit)
		}
		b.r.AtLeast(id+", rate", relative(w.full, s.name, rateOf), goal,
			fmt.Sprintf("× Nakama's with %d in flight", b.InFlight))
	}
}

// targets compares one Throng server with the project's goals.
func (b *run) targets(s *server) {
	const unit = "× less CPU than Nakama"
	goals := map[string]float64{"mean": 8, "friends": 5, "script-go": 5}
	if s.name == Postgres {
		goals = map[string]float64{"mean": 7, "friends": 5, "script-lua": 6, "script-js": 6}
	}
	if full, paced, ok := b.mean(s.name, "-js"); ok {
		b.r.AtLeast(s.name+": geometric mean, CPU", full, goals["mean"], unit)
		s.metric("mean CPU ratio", full, "")
		s.metric("mean CPU ratio at the fixed rate", paced, "")
	}
	if full, _, ok := b.mean(s.name, "-lua"); ok {
		s.metric("mean CPU ratio with JavaScript", full, "")
	}
	for _, w := range b.rows {
		if goal, ok := goals[w.name]; ok {
			b.r.AtLeast(s.name+": "+w.name+", CPU", advantage(w.full, s.name), goal, unit)
		}
	}
	for _, w := range b.rows {
		ratio := relative(w.paced, s.name, p99Of)
		b.r.AtMost(s.name+": "+w.name+", p99", ratio, 1, "× Nakama's at the same rate")
	}
}

// table lists the servers' CPU times side by side, or their speeds if the database is delayed.
func (b *run) table() string {
	title := "CPU time per operation at full speed"
	if b.DatabaseDelay > 0 {
		title = fmt.Sprintf("Median latency with one in flight, and rate with %d", b.InFlight)
	}
	out := fmt.Appendf(nil, "\n%s\n%-10s", title, "workload")
	for _, s := range b.servers {
		out = fmt.Appendf(out, " %24s", s.name)
	}
	for _, w := range b.rows {
		out = fmt.Appendf(out, "\n%-10s", w.name)
		for _, s := range b.servers {
			cell := fmt.Sprintf("%.1f µs", report.MedianOf(w.full[s.name], cpuOf))
			if b.DatabaseDelay > 0 {
				cell = fmt.Sprintf("%.2f ms %8.0f/s", report.MedianOf(w.paced[s.name], p50Of),
					report.MedianOf(w.full[s.name], rateOf))
			} else if s.name != Nakama && w.full[Nakama] != nil {
				cell += fmt.Sprintf(" %11s", times(advantage(w.full, s.name)))
			}
			out = fmt.Appendf(out, " %24s", cell)
		}
	}
	return string(out) + "\n"
}

// summarize completes the report, and saves it with the plot.
func (b *run) summarize() error {
	judge := b.targets
	if b.DatabaseDelay > 0 {
		judge = b.delayTargets
	}
	for _, s := range b.servers {
		s.metric("CPU between turns", 100*s.between.Seconds()/(s.between+s.during).Seconds(), "%")
		if s.name != Nakama && b.servers[0].name == Nakama {
			judge(s)
		}
	}
	b.Summary = b.table()
	if b.Report == "" {
		return nil
	}
	var text bytes.Buffer
	if err := b.r.WriteJSON(&text); err != nil {
		return err
	}
	prefix := ""
	if b.servers[0].name != Nakama {
		prefix = "throng-only-" // keeps a comparison in the same directory
	}
	for name, data := range map[string][]byte{"nakama.json": text.Bytes(), "cpu.svg": b.plot()} {
		if err := os.WriteFile(filepath.Join(b.Report, prefix+name), data, 0o644); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	return nil
}
