package suite

import (
	"bytes"
	_ "embed" // for page.html
	"fmt"
	"html/template"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/manual"
)

//go:embed page.html
var pageText string

type page struct {
	Began   time.Time
	Flags   string // the flags that selected the benchmarks
	All     *report.Report
	Parts   []part // the benchmarks that have ended
	Planned int
}

// A target's plot has a logarithmic axis from limit/plotFactor to limit*plotFactor.
const plotWidth, plotFactor = 300, 3

// place returns the x coordinate of a value in a target's plot. Better values are further right.
func place(t report.Target, value float64) float64 {
	better := math.Log(value/t.Limit) / math.Log(plotFactor)
	if value < 0 { // a negative value means that nothing was measured
		return 0
	} else if value == t.Limit { // avoids 0/0 when the limit is 0
		better = 0
	}
	if t.IsUpper() {
		better = -better
	}
	return math.Round(plotWidth / 2 * (1 + max(-1, min(better, 1))))
}

// writePage writes a self-contained index.html and each benchmark's JSON report.
func writePage(dir string, p page) error {
	t := template.Must(template.New("").Funcs(template.FuncMap{"number": report.Number,
		"place": place, "peers": peerValues, "method": methodLink}).Parse(pageText))
	var b bytes.Buffer
	err := t.Execute(&b, p)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "index.html"), b.Bytes(), 0o644)
	}
	for i := 0; i < len(p.Parts) && err == nil; i++ {
		b.Reset()
		if err = p.Parts[i].Report.WriteJSON(&b); err == nil {
			err = os.WriteFile(filepath.Join(dir, p.Parts[i].Name+".json"), b.Bytes(), 0o644)
		}
	}
	if err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}

func methodLink() string { return manual.Pin(manual.Main + "bench/README.md") }

// peerValues returns the named metric for each program that Throng is compared with, or "" for a
// program without that metric.
func peerValues(peers []*report.Peer, name string) []string {
	all := make([]string, len(peers))
	for i, p := range peers {
		for _, m := range p.Metrics {
			if m.Name == name {
				all[i] = report.Number(m.Value)
			}
		}
	}
	return all
}
