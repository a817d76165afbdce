// Package series holds the custom counters, gauges and timers that scripts create, and exports them
// to Prometheus. A series is identified by its name and tags.
//
// One invalid series would make the whole scrape fail, so a Set rejects conflicting names and
// anything beyond SeriesMax, TagsMax and TextBytesMax. A Set is safe for concurrent use.
package series

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// SeriesMax is the maximum number of combinations of name and tags on a node.
	SeriesMax = 10_000
	// TagsMax is how many tags a series may have.
	TagsMax = 32
	// TextBytesMax is the maximum length of a metric name, tag name or tag value.
	TextBytesMax = 128
)

// Prefix is added to the Prometheus name of every custom metric.
const Prefix = "throng_custom_"

type kind string

const (
	counter kind = "counter"
	gauge   kind = "gauge"
	timer   kind = "timer"
)

// Set is a collection of custom metrics.
type Set struct {
	mu     sync.RWMutex
	kinds  map[string]kind // the type of each metric, by name
	series map[string]prometheus.Metric
}

// New returns an empty Set.
func New() *Set {
	return &Set{kinds: make(map[string]kind), series: make(map[string]prometheus.Metric)}
}

// Add increments a counter. delta must not be negative.
func (s *Set) Add(name string, tags map[string]string, delta int64) error {
	if delta < 0 {
		return errors.New("a counter cannot decrease: use a gauge")
	}
	m, err := s.find(counter, name, tags)
	if err == nil {
		m.(prometheus.Counter).Add(float64(delta))
	}
	return err
}

// Set sets a gauge.
func (s *Set) Set(name string, tags map[string]string, value float64) error {
	m, err := s.find(gauge, name, tags)
	if err == nil {
		m.(prometheus.Gauge).Set(value)
	}
	return err
}

// Record adds a duration to a histogram, in seconds.
func (s *Set) Record(name string, tags map[string]string, took time.Duration) error {
	m, err := s.find(timer, name, tags)
	if err == nil {
		m.(prometheus.Histogram).Observe(took.Seconds())
	}
	return err
}

// Describe implements prometheus.Collector. It sends nothing, because the metrics are dynamic.
func (s *Set) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (s *Set) Collect(out chan<- prometheus.Metric) {
	s.mu.Lock()
	all := slices.Collect(maps.Values(s.series))
	s.mu.Unlock()
	for _, m := range all {
		out <- m
	}
}

// find returns the metric with the given name and tags, creating it if necessary.
func (s *Set) find(k kind, name string, tags map[string]string) (prometheus.Metric, error) {
	if len(tags) > TagsMax {
		return nil, fmt.Errorf("%d tags: at most %d", len(tags), TagsMax)
	}
	name, err := plain(name)
	if err != nil {
		return nil, err
	}
	labels := make(prometheus.Labels, len(tags))
	for tag, value := range tags {
		label, err := labelOf(tag)
		if err != nil {
			return nil, err
		}
		if _, twice := labels[label]; twice {
			return nil, fmt.Errorf("two tags are called %s", label)
		}
		if len(value) > TextBytesMax {
			return nil, fmt.Errorf("the tag %s has %d bytes: at most %d", tag, len(value),
				TextBytesMax)
		}
		labels[label] = strings.ToValidUTF8(value, "\uFFFD")
	}
	key := keyOf(name, labels)
	if m := s.existing(k, name, key); m != nil {
		return m, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.check(k, name); err != nil {
		return nil, err
	}
	m := s.series[key]
	if m == nil {
		if len(s.series) == SeriesMax {
			return nil, fmt.Errorf("the limit of %d series is reached: use tags with few values",
				SeriesMax)
		}
		m = newMetric(k, name, labels)
		s.kinds[name] = k
		s.series[key] = m
	}
	return m, nil
}

// existing returns a series, or nil unless it exists with the given kind.
func (s *Set) existing(k kind, name, key string) prometheus.Metric {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.kinds[name] != k {
		return nil
	}
	return s.series[key]
}

// check rejects a name that another kind of metric uses. A timer also reserves its name with the
// suffixes _count, _sum and _bucket.
func (s *Set) check(k kind, name string) error {
	if is, found := s.kinds[name]; found {
		if is != k {
			return fmt.Errorf("%s is a %s, not a %s", name, is, k)
		}
		return nil
	}
	for _, end := range []string{"_count", "_sum", "_bucket"} {
		of, is := strings.CutSuffix(name, end)
		if is && s.kinds[of] == timer {
			return fmt.Errorf("%s belongs to the timer %s", name, of)
		}
		if k == timer && s.kinds[name+end] != "" {
			return fmt.Errorf("timer %s conflicts with the metric %[1]s%s", name, end)
		}
	}
	return nil
}

func newMetric(k kind, name string, labels prometheus.Labels) prometheus.Metric {
	o := prometheus.Opts{Name: Prefix + name, Help: "A " + string(k) + " defined by scripts.",
		ConstLabels: labels}
	switch k {
	case counter:
		return prometheus.NewCounter(prometheus.CounterOpts(o))
	case gauge:
		return prometheus.NewGauge(prometheus.GaugeOpts(o))
	}
	return prometheus.NewHistogram(prometheus.HistogramOpts{Name: o.Name, Help: o.Help,
		ConstLabels: labels, Buckets: prometheus.ExponentialBuckets(16e-6, 2, 21)}) // 16 µs to 17 s
}

// plain replaces every character except letters and digits with an underscore, as Nakama does.
func plain(name string) (string, error) {
	if name == "" || len(name) > TextBytesMax {
		return "", fmt.Errorf("a name of %d bytes: give 1 to %d", len(name), TextBytesMax)
	}
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, name), nil
}

// labelOf converts a tag name to a label name, and rejects names that Prometheus reserves.
func labelOf(tag string) (string, error) {
	label, err := plain(tag)
	switch {
	case err != nil:
		return "", fmt.Errorf("a tag: %w", err)
	case label == "le" || strings.HasPrefix(label, "__"):
		return "", fmt.Errorf("no tag may be called %s", label)
	case label[0] >= '0' && label[0] <= '9':
		label = "_" + label
	}
	return label, nil
}

func keyOf(name string, labels prometheus.Labels) string {
	parts := make([]string, 0, len(labels)+1)
	for label, value := range labels {
		parts = append(parts, fmt.Sprintf("%s=%q", label, value))
	}
	slices.Sort(parts)
	return name + "," + strings.Join(parts, ",")
}
