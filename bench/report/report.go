package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Report is the outcome of one benchmark.
type Report struct {
	Bench   string   `json:"bench"`
	OK      bool     `json:"ok"` // all checks passed; maintained by Check
	Checks  []Check  `json:"checks"`
	Metrics []Metric `json:"metrics"`
	Peers   []*Peer  `json:"peers"`
	Targets []Target `json:"targets"`
	Faults  []Fault  `json:"faults,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	Env     Env      `json:"env"`
}

// Check is the result of one correctness check.
type Check struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// Metric is one measured number.
type Metric struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit"` // "1/s", "ms", "µs CPU/op", "B", "" for a ratio or a count
}

// Peer holds the results of another program, such as Redis, that ran the same workload for
// comparison.
type Peer struct {
	Name    string            `json:"name"`
	Config  map[string]string `json:"config"` // settings, as reported by the peer
	Metrics []Metric          `json:"metrics"`
}

// Target compares a measurement with one of the project's performance goals.
type Target struct {
	ID    string    `json:"id"` // such as "T3"; see bench/README.md
	Value float64   `json:"value"`
	Want  string    `json:"want"` // the goal as text, such as "≥ 2.5 × Redis"
	Met   bool      `json:"met"`
	Limit float64   `json:"limit"`
	Runs  []float64 `json:"runs,omitempty"` // individual results; Value is their median

	// Floor is the result of a baseline server that only makes system calls, or 0 if none ran.
	// AtFloor is set if Throng's result is within 10% of Floor, or better.
	Floor   float64 `json:"floor,omitempty"`
	AtFloor bool    `json:"at_floor,omitempty"`
}

// Verdict returns "met" or "MISSED". It returns "at floor" for a missed target if a baseline server
// that only makes system calls did little better (see AtFloor).
func (t Target) Verdict() string {
	switch {
	case t.Met:
		return "met"
	case t.AtFloor:
		return "at floor"
	}
	return "MISSED"
}

// IsUpper reports whether the limit is an upper bound.
func (t Target) IsUpper() bool { return strings.HasPrefix(t.Want, "≤") }

// New returns an empty report of the benchmark called name, on this machine.
func New(name string) *Report {
	return &Report{
		Bench: name, Env: readEnv(),
		Checks: []Check{}, Metrics: []Metric{}, Peers: []*Peer{}, Targets: []Target{},
	}
}

// Check records the result of a correctness check.
func (r *Report) Check(name string, ok bool, format string, args ...any) {
	r.Checks = append(r.Checks, Check{Name: name, OK: ok, Detail: fmt.Sprintf(format, args...)})
	r.OK = ok && (r.OK || len(r.Checks) == 1)
}

// Note records a caveat about the results, such as a comparison that could not run.
func (r *Report) Note(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
}

// Metric records a measurement. NaN and infinities become -1, because JSON cannot encode them.
func (r *Report) Metric(name string, value float64, unit string) {
	r.Metrics = append(r.Metrics, Metric{Name: name, Value: finite(value), Unit: unit})
}

// Peer adds a section for another program, such as Redis, to the report. It returns the section so
// that the caller can add that program's metrics.
func (r *Report) Peer(name string, config map[string]string) *Peer {
	r.Peers = append(r.Peers, &Peer{Name: name, Config: config, Metrics: []Metric{}})
	return r.Peers[len(r.Peers)-1]
}

// Metric records a measurement of the program that Throng is compared with.
func (p *Peer) Metric(name string, value float64, unit string) {
	p.Metrics = append(p.Metrics, Metric{Name: name, Value: finite(value), Unit: unit})
}

// AtLeast records a target that is met if value >= limit.
func (r *Report) AtLeast(id string, value, limit float64, unit string) {
	r.target(id, value, limit, fmt.Sprintf("≥ %g %s", limit, unit), value >= limit)
}

// AtMost records a target that is met if value <= limit.
func (r *Report) AtMost(id string, value, limit float64, unit string) {
	r.target(id, value, limit, fmt.Sprintf("≤ %g %s", limit, unit), value <= limit)
}

// MedianAtLeast records a target that is met if the median of the runs is at least limit.
func (r *Report) MedianAtLeast(id string, runs []float64, limit float64, unit string) {
	r.AtLeast(id, Median(runs), limit, unit)
	r.noteRuns(runs)
}

// MedianAtMost records a target that is met if the median of the runs is at most limit.
func (r *Report) MedianAtMost(id string, runs []float64, limit float64, unit string) {
	r.AtMost(id, Median(runs), limit, unit)
	r.noteRuns(runs)
}

// Floor adds the baseline server's results, one per run, to the most recent target. That target
// must have been recorded with MedianAtLeast or MedianAtMost.
func (r *Report) Floor(runs []float64) {
	t := &r.Targets[len(r.Targets)-1]
	shares := make([]float64, len(runs))
	for i := range runs {
		shares[i] = t.Runs[i] / runs[i]
	}
	t.Floor, t.AtFloor = finite(Median(runs)), Median(shares) >= 0.9
	if t.IsUpper() {
		t.AtFloor = t.Value >= 0 && Median(shares) <= 1.1
	}
}

func (r *Report) noteRuns(runs []float64) {
	t := &r.Targets[len(r.Targets)-1]
	for _, v := range runs {
		t.Runs = append(t.Runs, finite(v))
	}
}

func (r *Report) target(id string, value, limit float64, want string, met bool) {
	met = met && !math.IsNaN(value) && !math.IsInf(value, 0)
	r.Targets = append(r.Targets,
		Target{ID: id, Value: finite(value), Want: want, Met: met, Limit: limit})
}

// Add merges another report into r, prefixing its checks and metrics with name.
func (r *Report) Add(name string, part *Report) {
	for _, c := range part.Checks {
		r.Check(name+": "+c.Name, c.OK, "%s", c.Detail)
	}
	for _, m := range part.Metrics {
		r.Metric(name+": "+m.Name, m.Value, m.Unit)
	}
	for _, p := range part.Peers {
		peer := r.Peer(p.Name, p.Config)
		for _, m := range p.Metrics {
			peer.Metric(name+": "+m.Name, m.Value, m.Unit)
		}
	}
	r.Targets, r.Faults = append(r.Targets, part.Targets...), append(r.Faults, part.Faults...)
	r.Notes = append(r.Notes, part.Notes...)
	maps.Copy(r.Env.Versions, part.Env.Versions)
}

func finite(v float64) float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return -1
	}
	return v
}

// WriteJSON writes the report as one JSON object, with control characters escaped.
func (r *Report) WriteJSON(w io.Writer) error {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(r)
	if err == nil {
		_, err = w.Write(jsonscan.Printable(text.Bytes()))
	}
	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}

// Millis records a duration as a metric in milliseconds.
func (r *Report) Millis(name string, d time.Duration) { r.Metric(name, Millis(d), "ms") }

// Millis converts a duration to milliseconds.
func Millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// Examples formats the first few problems that a check found, for appending to the check's detail
// text. It returns "" if there are none.
func Examples(findings []string) string {
	if len(findings) == 0 {
		return ""
	}
	return ": " + strings.Join(findings[:min(len(findings), 5)], "; ")
}

// Median returns the median, or 0 for an empty slice.
func Median(of []float64) float64 {
	v := slices.Sorted(slices.Values(of))
	n := len(v)
	if n == 0 {
		return 0
	}
	return (v[(n-1)/2] + v[n/2]) / 2
}

// MedianOf returns the median of the values that the callback extracts from the samples.
func MedianOf[T any](samples []T, get func(*T) float64) float64 {
	var v []float64
	for i := range samples {
		v = append(v, get(&samples[i]))
	}
	return Median(v)
}
