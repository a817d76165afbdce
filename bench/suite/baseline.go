package suite

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/report"
)

// row is a metric or target of a report.
type row struct {
	report.Metric
	better int // 1 if a higher value is better, -1 if a lower one is, and 0 if neither is
}

// surroundings matches the metrics of the load generator, the disk and the kernel.
var surroundings = regexp.MustCompile(`load CPU|of the load|fsync meanwhile|bare connect`)

// rows returns the rows that a report has measured, without the peers'. Released reports do not
// state a metric's direction, so it follows from the name and unit. Plain counts have none.
func rows(r *report.Report) (all []row) {
	costs := []string{"s", "ms", "µs", "µs/op", "B", "KiB", "MiB", "% of a core", "× the board"}
	for _, m := range r.Metrics {
		better := 0
		switch {
		case surroundings.MatchString(m.Name):
		case strings.HasSuffix(m.Unit, "/s") || strings.Contains(m.Name, " rate over "):
			better = 1
		case slices.Contains(costs, m.Unit) || strings.HasPrefix(m.Name, "goroutines"):
			better = -1
		}
		all = append(all, row{m, better})
	}
	for _, t := range r.Targets {
		want := append(strings.SplitN(t.Want, " ", 3), "", "") // the sign, the limit and the unit
		all = append(all, row{report.Metric{Name: t.ID, Value: t.Value, Unit: want[2]},
			map[string]int{"≥": 1, "≤": -1}[want[0]]})
	}
	return slices.DeleteFunc(all, func(r row) bool { return r.Value == -1 })
}

// compare adds a target to r for each row that the baseline has too, and notes for the rows that
// got worse or were not judged. Rows must also agree in their unit, as targets may be redefined.
func compare(name string, r, baseline *report.Report) {
	old := rows(baseline)
	for _, now := range rows(r) {
		same := func(o row) bool { return o.Name == now.Name && o.Unit == now.Unit }
		id, i := name+": "+now.Name, slices.IndexFunc(old, same)
		if i < 0 {
			r.Note("only in this release: %s, %s %s", id, report.Number(now.Value), now.Unit)
			continue
		}
		then, ratio := old[i].Value, 1.0
		if old = slices.Delete(old, i, i+1); now.Value != then {
			ratio += (now.Value - then) / math.Abs(then)
		}
		verdict := "not judged"
		if now.better != 0 {
			// JSON has no infinity, which a change from 0 would be.
			ratio, verdict = max(0, min(ratio, 1000)), "WORSE than the baseline"
			if now.better > 0 {
				r.AtLeast(id, ratio, 0.9, "× the baseline")
			} else {
				r.AtMost(id, ratio, 1.1, "× the baseline")
			}
		}
		if now.better == 0 || !r.Targets[len(r.Targets)-1].Met {
			r.Note("%s: %s, from %s to %s %s", verdict, id,
				report.Number(then), report.Number(now.Value), now.Unit)
		}
	}
	for _, o := range old {
		r.Note("only in the baseline: %s: %s, %s %s", name, o.Name, report.Number(o.Value), o.Unit)
	}
	r.Peer("baseline release", nil).Metrics = baseline.Metrics
}
