package program

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Metric is a row of docs/reference/metrics.md, which is generated from the declarations.
type Metric struct {
	Type   string
	Labels []string
}

// DocumentedMetrics returns the metrics that a node can export, by name.
func DocumentedMetrics(t testing.TB) map[string]*Metric {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(Root(t), "docs/reference/metrics.md"))
	Must(t, err)
	all := map[string]*Metric{}
	for line := range strings.Lines(string(page)) {
		if cells := strings.Split(line, " | "); strings.HasPrefix(line, "| `throng_") {
			name, labels, _ := strings.Cut(strings.Trim(cells[0], "| `}"), "{")
			all[name] = &Metric{cells[1], strings.Split(labels, ", ")}
		}
	}
	return all
}

// Documented checks that the exported metrics match the documented ones. Pass true for alone if the
// metrics come from a single node, which has no per-peer metrics.
func (s Metrics) Documented(t testing.TB, alone bool) {
	t.Helper()
	documented := DocumentedMetrics(t)
	for name, m := range documented {
		missing := alone && slices.Contains(m.Labels, "node") ||
			strings.HasPrefix(name, "throng_certificate_") || // only with TLS
			slices.Contains(m.Labels, "index") // only Lua modules create indexes
		if s.Types[name] != m.Type && !missing {
			t.Errorf("%s is exported as %q, want a %s", name, s.Types[name], m.Type)
		}
	}
	for name := range s.Types {
		if strings.HasPrefix(name, "throng_") && documented[name] == nil {
			t.Errorf("%s is not in docs/reference/metrics.md: run make generate", name)
		}
	}
	if s.Types["go_goroutines"] == "" || s.Types["process_open_fds"] == "" {
		t.Error("Go runtime or process metrics are missing")
	}
}

// Metrics holds a node's Prometheus metrics.
type Metrics struct {
	Values map[string]float64 // values by metric name and labels
	Types  map[string]string  // Prometheus types by metric name
}

// Scrape reads the metrics of a node.
func Scrape(t testing.TB, addr string) Metrics {
	t.Helper()
	status, body := Fetch(t, addr, "/metrics", "")
	if status != http.StatusOK {
		t.Fatalf("/metrics: %d %s", status, body)
	}
	m := Metrics{map[string]float64{}, map[string]string{}}
	for line := range strings.Lines(body) {
		words := strings.Fields(line)
		if len(words) == 4 && words[1] == "TYPE" {
			m.Types[words[2]] = words[3]
		}
		if len(words) < 2 || words[0] == "#" {
			continue
		}
		v, err := strconv.ParseFloat(words[len(words)-1], 64)
		if err != nil {
			t.Errorf("the line %q: %v", line, err)
		}
		m.Values[strings.Join(words[:len(words)-1], " ")] = v
	}
	return m
}
