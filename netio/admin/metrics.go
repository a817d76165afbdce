package admin

import (
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// scrapesMax is how many requests for /metrics may be served at a time.
const scrapesMax = 4

// newMetrics returns the handler for /metrics. It exports Throng's built-in metrics, the node's
// custom metrics, and Go runtime and process metrics. It uses a private Prometheus registry.
func newMetrics(n *Node) (http.Handler, error) {
	registry := prometheus.NewRegistry()
	all := []prometheus.Collector{
		collector(n.Metrics),
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	}
	if n.CustomMetrics != nil {
		all = append(all, n.CustomMetrics)
	}
	for _, c := range all {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register: %w", err)
		}
	}
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: scrapesMax}), nil
}

// collector is a prometheus.Collector for Throng's built-in metrics.
type collector func(*metrics.Registry)

// Describe sends nothing, because the metrics are declared during each scrape.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect sends the value of every metric. Prometheus calls it for each scrape, possibly
// concurrently.
func (c collector) Collect(out chan<- prometheus.Metric) {
	for _, m := range metrics.Read(c).All() {
		desc := prometheus.NewDesc(m.Name, m.Help, m.Labels, nil)
		for _, s := range m.Series {
			out <- convert(desc, m, s)
		}
	}
}

func convert(desc *prometheus.Desc, m *metrics.Metric, s *metrics.Series) prometheus.Metric {
	switch m.Type {
	case metrics.Counter:
		return prometheus.MustNewConstMetric(desc, prometheus.CounterValue, s.Value, s.Labels...)
	case metrics.Gauge:
		return prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, s.Value, s.Labels...)
	}
	return prometheus.MustNewConstHistogram(desc, s.Reading.Count(),
		float64(s.Reading.Sum)*m.Buckets.Scale, below(m.Buckets, &s.Reading), s.Labels...)
}

// below converts a histogram reading to Prometheus buckets: the cumulative count for each upper
// bound.
func below(b metrics.Buckets, r *meter.Reading) map[float64]uint64 {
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
