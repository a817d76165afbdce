package admin

import (
	"fmt"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/thronggrid/throng/grid/core/meter"
)

// scrapesMax is how many requests for /metrics may be served at a time.
const scrapesMax = 4

// newMetrics returns the handler for /metrics. It exports Throng's built-in metrics, the node's
// custom metrics, and Go runtime and process metrics. It uses a private Prometheus registry.
func newMetrics(n *Node) (http.Handler, error) {
	registry := prometheus.NewRegistry()
	all := []prometheus.Collector{
		newCollector(n.Sample),
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	}
	if n.Metrics != nil {
		all = append(all, n.Metrics)
	}
	for _, c := range all {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register: %w", err)
		}
	}
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: scrapesMax}), nil
}

// collector is a prometheus.Collector for Throng's built-in metrics, which Table defines.
type collector struct {
	descs  []*prometheus.Desc // in the order of Table
	sample func(*Sample)

	mu struct {
		sync.Mutex
		sample Sample // reused across scrapes
	}
}

func newCollector(sample func(*Sample)) *collector {
	c := &collector{sample: sample}
	for _, m := range Table() {
		c.descs = append(c.descs, prometheus.NewDesc(m.Name, m.Help, m.Labels, nil))
	}
	return c
}

// Describe sends the descriptor of every metric. Prometheus calls it when the collector is
// registered.
func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range c.descs {
		out <- desc
	}
}

// Collect samples the node and sends the value of every metric. Prometheus calls it for each
// scrape, possibly concurrently.
func (c *collector) Collect(out chan<- prometheus.Metric) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.sample = Sample{}
	c.sample(&c.mu.sample)
	for i, m := range metricsOf(&c.mu.sample) {
		m.collect(c.descs[i], out)
	}
}

// collect sends the metric's values to out.
func (m *Metric) collect(desc *prometheus.Desc, out chan<- prometheus.Metric) {
	kind := prometheus.CounterValue
	if m.Type == Gauge {
		kind = prometheus.GaugeValue
	}
	m.emit(&emitter{
		value: func(v float64, labels []string) {
			out <- prometheus.MustNewConstMetric(desc, kind, v, labels...)
		},
		histogram: func(r *meter.Reading, labels []string) {
			below := m.Buckets.below(r)
			out <- prometheus.MustNewConstHistogram(desc, r.Count(),
				float64(r.Sum)*m.Buckets.Scale, below, labels...)
		},
	})
}

// below converts a histogram reading to Prometheus buckets: the cumulative count for each upper
// bound.
func (b *Buckets) below(r *meter.Reading) map[float64]uint64 {
	out := make(map[float64]uint64, b.To-b.From+1)
	n, bound := uint64(0), b.From
	for i := range meter.Bounds {
		n += r.Counts[i]
		if bound <= b.To && meter.Bound(i) == 1<<bound {
			out[float64(meter.Bound(i))*b.Scale] = n
			bound++
		}
	}
	return out
}
