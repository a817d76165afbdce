package scale

import (
	"bytes"
	_ "embed" // for page.html
	"errors"
	"fmt"
	"html/template"
	"math"
	"os"
	"path/filepath"
	"sort"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/report"
)

//go:embed page.html
var pageText string

// The size of a plot's area, as in page.html.
const plotWidth, plotHeight = 400, 140

// plot is a line chart of one value over time.
type plot struct {
	Title        string
	Top, Seconds float64 // the ends of the axes
	Line         string  // SVG points
	Phases       []marker
}

// marker is the start of a phase.
type marker struct {
	Name string
	X, Y int // the position of the label
}

func (t *timeline) plot(title string, value func(point) float64) plot {
	p := plot{Title: title, Top: 0.1}
	for _, at := range t.points {
		p.Top, p.Seconds = max(p.Top, value(at)), math.Ceil(at.seconds)
	}
	step := math.Pow(10, math.Floor(math.Log10(p.Top))) / 2
	p.Top = math.Ceil(p.Top/step) * step
	var line []byte
	for i, at := range t.points {
		x := at.seconds / p.Seconds * plotWidth
		line = fmt.Appendf(line, "%.1f,%.1f ", x, plotHeight*(1-value(at)/p.Top))
		if i == 0 || at.phase != t.points[i-1].phase {
			// Labels alternate between two rows, because phases can be short.
			p.Phases = append(p.Phases, marker{at.phase, int(x), -4 - len(p.Phases)%2*11})
		}
	}
	p.Line = string(line)
	return p
}

// plotLatency plots the p99 of requests at the time when they were due. Plotted by their end, a
// stall would show as an interval without latency.
func (t *timeline) plotLatency(of string, all population.Samples, kinds ...population.Kind) plot {
	due := map[int64]*population.Tally{} // by the end of a point
	for _, p := range t.points {
		due[p.end] = population.NewTally(1)
	}
	for second, tally := range all {
		middle := (second + time.Second/2).Milliseconds()
		i := sort.Search(len(t.points)-1, func(i int) bool { return t.points[i].end >= middle })
		if i < len(t.points) {
			due[t.points[i].end].Add(tally)
		}
	}
	return t.plot("Latency of "+of+", p99 in ms",
		func(p point) float64 { return report.Millis(due[p.end].Merged(kinds...).Percentile(99)) })
}

// finish writes the page even if the run has failed, because the plots then show what happened.
func (b *bench) finish(failure error) error {
	if failure != nil {
		b.Check("the run finished", false, "%v", failure)
	}
	return errors.Join(failure, b.writePage())
}

// writePage writes the report as index.html and report.json, if the options ask for it.
func (b *bench) writePage() error {
	if b.PageDir == "" {
		return nil
	}
	t := &b.timeline
	plots := []plot{
		t.plot("Players online", func(p point) float64 { return p.online }),
		t.plot("Joins, actions and read-backs per second", func(p point) float64 { return p.rate }),
		t.plotLatency("actions", b.total.Requests, b.total.actionKinds()...),
		t.plotLatency("joins", b.total.Requests, joins),
		t.plot("Errors per second", func(p point) float64 { return p.errors }),
	}
	if b.Kill {
		plots = append(plots,
			t.plotLatency("the bystanders' actions", b.total.Requests, bystanders))
	}
	if b.Server.Owned() {
		plots = append(plots,
			t.plot("Memory of all nodes, RSS in MiB", func(p point) float64 { return p.mibytes }),
			t.plot("CPU of all nodes, in cores", func(p point) float64 { return p.cores }))
	}
	page := template.Must(template.New("").
		Funcs(template.FuncMap{"number": report.Number, "count": count}).Parse(pageText))
	var html, data bytes.Buffer
	err := errors.Join(b.WriteJSON(&data),
		page.Execute(&html, map[string]any{"Report": b.Report, "Game": b.Options, "Plots": plots}),
		os.WriteFile(filepath.Join(b.PageDir, "index.html"), html.Bytes(), 0o644),
		os.WriteFile(filepath.Join(b.PageDir, "report.json"), data.Bytes(), 0o644))
	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	b.Logf("wrote %s", filepath.Join(b.PageDir, "index.html"))
	return nil
}
