// Package metrics lets a component declare each metric next to the counter behind it.
//
// Components count in their own atomics and meter histograms, so hot paths never call this package.
// For each scrape, the node passes an empty Registry to the Metrics method of every component. The
// method adds each metric's name, help text and current value:
//
//	r.Counter("throng_example_total", "Elections won by this node.", c.elections.Load())
//
// Values that are added to the same series are summed, so each event loop can add its own counters.
//
// A component's Metrics method must be safe for concurrent use. With a nil receiver, it must
// declare the same metrics with zero values. A node that is starting, or that does not use the
// component, thus exports the same names, and make generate documents them without starting a node.
//
// A name starts with throng_ and ends with the base unit, plus _total for a counter. Label values
// come from fixed sets, never from clients. A wrong declaration panics, which fails make generate.
package metrics

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/meter"
)

// The types of metrics, as Prometheus names them.
const (
	Counter   = "counter"   // a running total since the process started
	Gauge     = "gauge"     // a current value
	Histogram = "histogram" // a distribution since the process started
)

// Metric is a declaration and its current values.
type Metric struct {
	Name, Type, Help string
	Labels           []string
	Buckets          Buckets // only for histograms
	Series           []*Series
}

// Series is a metric's value for one combination of label values.
type Series struct {
	Labels  []string
	Value   float64       // of a counter or gauge
	Reading meter.Reading // of a histogram
}

// Buckets defines histogram bounds as the powers of two from 1<<From to 1<<To.
type Buckets struct {
	From, To int
	Scale    float64 // converts recorded values to the metric's unit
}

// Bucket ranges shared by several histograms.
var (
	Times  = Buckets{From: 4, To: 24, Scale: 1e-6} // 16 µs to 17 s
	Counts = Buckets{From: 0, To: 12, Scale: 1}    // 1 to 4,096
	Bytes  = Buckets{From: 8, To: 24, Scale: 1}    // 256 B to 16 MiB
)

// Registry collects the metrics of one scrape. The zero value is empty. It is not safe for
// concurrent use.
type Registry struct {
	byName         map[string]*Metric // shared with the views that With and DeclareOnly return
	labels, values []string
	declareOnly    bool
}

// Read returns a Registry with the metrics that a component's Metrics method adds.
func Read(add func(*Registry)) *Registry {
	r := new(Registry)
	add(r)
	return r
}

func (r *Registry) metrics() map[string]*Metric {
	if r.byName == nil {
		r.byName = map[string]*Metric{}
	}
	return r.byName
}

// With returns a view of r that adds a label to each metric.
func (r *Registry) With(label, value string) *Registry {
	return &Registry{r.metrics(), append(slices.Clip(r.labels), label),
		append(slices.Clip(r.values), value), r.declareOnly}
}

// DeclareOnly returns a view of r that declares metrics, but adds no series.
func (r *Registry) DeclareOnly() *Registry {
	return &Registry{r.metrics(), r.labels, r.values, true}
}

// Each yields r with each item. If there are no items, it yields r.DeclareOnly with a zero item, so
// that the metrics of such items are always declared.
func Each[T any](r *Registry, items []T) iter.Seq2[*Registry, T] {
	if len(items) == 0 {
		r, items = r.DeclareOnly(), make([]T, 1)
	}
	return func(yield func(*Registry, T) bool) {
		for _, item := range items {
			if !yield(r, item) {
				return
			}
		}
	}
}

// Counter adds a value to a counter. The value is an int, int64, uint64 or float64, or a
// time.Duration, which is exported in seconds.
func (r *Registry) Counter(name, help string, value any) {
	r.series(name, Counter, help, Buckets{}).Value += number(name, value)
}

// Gauge adds a value to a gauge. It accepts the same types as Counter, and a bool as 0 or 1.
func (r *Registry) Gauge(name, help string, value any) {
	r.series(name, Gauge, help, Buckets{}).Value += number(name, value)
}

// Histogram adds a reading to a histogram.
func (r *Registry) Histogram(name, help string, b Buckets, reading meter.Reading) {
	r.series(name, Histogram, help, b).Reading.Add(&reading)
}

// Seconds converts microseconds to seconds.
func Seconds[N int64 | uint64](micros N) float64 { return float64(micros) / 1e6 }

func number(name string, value any) float64 {
	switch v := value.(type) {
	case int:
		return float64(v)
	case int64:
		return float64(v)
	case uint64:
		return float64(v)
	case float64:
		return v
	case time.Duration:
		return v.Seconds()
	case bool:
		if v {
			return 1
		}
		return 0
	}
	panic(fmt.Sprintf("the metric %s has a value of the unsupported type %T", name, value))
}

// series declares a metric, and returns its series for the label values of r.
func (r *Registry) series(name, typ, help string, b Buckets) *Series {
	m := r.metrics()[name]
	if m == nil {
		m = &Metric{Name: name, Type: typ, Help: help, Labels: r.labels, Buckets: b}
		r.byName[name] = m
	}
	if m.Type != typ || m.Help != help || m.Buckets != b || !slices.Equal(m.Labels, r.labels) {
		panic("the metric " + name + " has two different declarations")
	}
	if r.declareOnly {
		return new(Series)
	}
	if s := r.Get(name, r.values...); s != nil {
		return s
	}
	m.Series = append(m.Series, &Series{Labels: r.values})
	return m.Series[len(m.Series)-1]
}

// Get returns a metric's series with the given label values, or nil if there is none.
func (r *Registry) Get(name string, labels ...string) *Series {
	if m := r.byName[name]; m != nil {
		for _, s := range m.Series {
			if slices.Equal(s.Labels, labels) {
				return s
			}
		}
	}
	return nil
}

// All returns the metrics, sorted by name.
func (r *Registry) All() []*Metric {
	return slices.SortedFunc(maps.Values(r.byName),
		func(a, b *Metric) int { return cmp.Compare(a.Name, b.Name) })
}
