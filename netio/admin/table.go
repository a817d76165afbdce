package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/core/meter"
)

// Type is the type of a metric, as in Prometheus.
type Type uint8

// The types of metrics.
const (
	Counter   Type = iota // a running total since the process started
	Gauge                 // a current value
	Histogram             // a distribution since the process started
)

func (t Type) String() string { return [...]string{"counter", "gauge", "histogram"}[t] }

// Metric defines one exported metric.
type Metric struct {
	Name   string // starts with throng_ and ends with the base unit, plus _total for a counter
	Type   Type
	Help   string // a one-sentence description
	Labels []string
	// Buckets holds the bucket bounds. It is set only for histograms.
	Buckets Buckets

	emit func(*emitter) // outputs the metric's current values
}

// Buckets defines histogram bounds as the powers of two from 1<<From to 1<<To.
type Buckets struct {
	From, To int
	Scale    float64 // converts recorded values to the metric's unit
}

// Bucket ranges shared by several histograms.
var (
	times  = Buckets{From: 4, To: 24, Scale: 1e-6} // 16 µs to 17 s
	counts = Buckets{From: 0, To: 12, Scale: 1}    // 1 to 4,096
	bytes  = Buckets{From: 8, To: 24, Scale: 1}    // 256 B to 16 MiB
)

// Table returns all metrics, in the order in which they are documented.
func Table() []Metric { return metricsOf(new(Sample)) }

// metricsOf returns all metrics with their values in s. The list has the same order for every s.
func metricsOf(s *Sample) []Metric {
	return slices.Concat(nodeTable(s), connectionTable(s), requestTable(s), trafficTable(s),
		writeTable(s), shardTable(s), peerTable(s), logTable(s), recordTable(s), databaseTable(s),
		diskTable(s), memoryTable(s), stateTable(s), archiveTable(s), scriptsTable(s),
		matchesTable(s), matchmakerTable(s), indexesTable(s), eventsTable(s), ceilingsTable(s),
		budgetsTable(s), socialTable(s), secretsTable(s), purchasesTable(s), backupsTable(s))
}

// emitter receives a metric's values, one per label combination.
type emitter struct {
	value     func(v float64, labels []string)
	histogram func(r *meter.Reading, labels []string)
}

// gauge returns a gauge without labels.
func gauge[N int | int64 | uint64 | float64](name, help string, v N) Metric {
	return Metric{Name: name, Type: Gauge, Help: help,
		emit: func(e *emitter) { e.value(float64(v), nil) }}
}

// counter returns a counter without labels.
func counter[N int | int64 | uint64 | float64](name, help string, v N) Metric {
	return Metric{Name: name, Type: Counter, Help: help,
		emit: func(e *emitter) { e.value(float64(v), nil) }}
}

// histogram returns a histogram without labels.
func histogram(name, help string, b Buckets, r *meter.Reading) Metric {
	return Metric{Name: name, Type: Histogram, Help: help, Buckets: b,
		emit: func(e *emitter) { e.histogram(r, nil) }}
}

// perItem returns a constructor for metrics that have one value per item, such as one per shard.
// The metrics have a single label, and labelOf returns that label's value for an item.
func perItem[T any](
	label string, items []T, labelOf func(*T) string,
) func(name string, t Type, help string, get func(*T) float64) Metric {
	return func(name string, t Type, help string, get func(*T) float64) Metric {
		return Metric{Name: name, Type: t, Help: help, Labels: []string{label},
			emit: func(e *emitter) {
				for i := range items {
					e.value(get(&items[i]), []string{labelOf(&items[i])})
				}
			}}
	}
}

// Document returns a Markdown table that describes every exported metric.
func Document() string {
	var b strings.Builder
	b.WriteString("| metric | type | labels | description |\n| --- | --- | --- | --- |\n")
	for _, m := range Table() {
		labels := strings.Join(m.Labels, ", ")
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", m.Name, m.Type, labels, m.Help)
	}
	return b.String()
}
