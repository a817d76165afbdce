package admin

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

func TestMetricsFormat(t *testing.T) {
	var h meter.Histogram
	h.Record(3)
	h.Record(100)
	handler, err := newMetrics(&Node{Metrics: func(r *metrics.Registry) {
		r.With("a", "x").Counter("throng_c_total", "A counter.", 2)
		r.Gauge("throng_g", "A gauge.", true)
		r.Histogram("throng_h", "A histogram.", metrics.Buckets{From: 1, To: 2, Scale: 0.5}, h.Read())
		r.DeclareOnly().Gauge("throng_none", "No series.", 0)
	}})
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	const want = `# HELP throng_c_total A counter.
# TYPE throng_c_total counter
throng_c_total{a="x"} 2
# HELP throng_g A gauge.
# TYPE throng_g gauge
throng_g 1
# HELP throng_h A histogram.
# TYPE throng_h histogram
throng_h_bucket{le="1"} 0
throng_h_bucket{le="2"} 1
throng_h_bucket{le="+Inf"} 2
throng_h_sum 51.5
throng_h_count 2
`
	if got := w.Body.String(); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant it to end with\n%s", got, want)
	}
}
