package suite

import (
	"bytes"
	_ "embed" // the page
	"fmt"
	"html/template"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

//go:embed page.html
var pageText string

// page is what the template gets.
type page struct {
	Began time.Time
	Only  string // the value of that flag
	All   *report.Report
	Parts []part
}

// A plot is so wide, with the limit in its middle, and a third and three times that at its ends.
const plotWidth, plotFactor = 300, 3

// place returns where a value of a target is in its plot: the better, the further right.
func place(t report.Target, value float64) float64 {
	better := math.Log(value/t.Limit) / math.Log(plotFactor)
	if value < 0 { // none was measured
		return 0
	} else if value == t.Limit { // 0, too
		better = 0
	}
	if t.IsUpper() {
		better = -better
	}
	return math.Round(plotWidth / 2 * (1 + max(-1, min(better, 1))))
}

// writePage writes index.html, which needs no other file and no network, and beside it the report
// of each part.
func writePage(dir string, p page) error {
	t := template.Must(template.New("").Funcs(template.FuncMap{"number": report.Number,
		"place": place, "peers": peerValues}).Parse(pageText))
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

// peerValues returns what each peer has for a metric; "": nothing.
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
