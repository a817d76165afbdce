package metrics_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
)

func TestValuesAreSummed(t *testing.T) {
	var r metrics.Registry
	for _, value := range []any{1, int64(2), uint64(4), 0.25, 500 * time.Millisecond, true, false} {
		r.Gauge("g", "help", value)
	}
	if got := r.Get("g").Value; got != 8.75 {
		t.Errorf("the sum is %v", got)
	}
	var h meter.Histogram
	h.Record(5)
	r.Histogram("h", "help", metrics.Times, h.Read())
	r.Histogram("h", "help", metrics.Times, h.Read())
	if got := r.Get("h").Reading; got.Count() != 2 || got.Sum != 10 {
		t.Errorf("%d values with the sum %d", got.Count(), got.Sum)
	}
}

func TestLabels(t *testing.T) {
	var r metrics.Registry
	base := r.With("a", "1").With("b", "2").With("c", "3")
	x, y := base.With("d", "x"), base.With("d", "y")
	x.Counter("c", "help", 1)
	y.Counter("c", "help", 2)
	y.DeclareOnly().Counter("c", "help", 9)
	if r.Get("c", "1", "2", "3", "x").Value != 1 || r.Get("c", "1", "2", "3", "y").Value != 2 || r.Get("c") != nil {
		t.Errorf("the series are %v", r.All()[0].Series)
	}
}

func TestEachDeclaresWithoutItems(t *testing.T) {
	for _, items := range [][]string{nil, {"x", "y"}} {
		var all metrics.Registry
		for r, item := range metrics.Each(&all, items) {
			r.With("item", item).Gauge("g", "help", 1)
		}
		if m := all.All()[0]; len(m.Series) != len(items) || !slices.Equal(m.Labels, []string{"item"}) {
			t.Errorf("%q: %+v", items, m)
		}
	}
}

func TestMistakesPanic(t *testing.T) {
	for name, declare := range map[string]func(*metrics.Registry){
		"type":   func(r *metrics.Registry) { r.Counter("throng_g", "help", 1) },
		"help":   func(r *metrics.Registry) { r.Gauge("throng_g", "other", 1) },
		"labels": func(r *metrics.Registry) { r.With("a", "1").Gauge("throng_g", "help", 1) },
		"value":  func(r *metrics.Registry) { r.DeclareOnly().Gauge("throng_g", "help", "1") },
	} {
		t.Run(name, func(t *testing.T) {
			var r metrics.Registry
			r.Gauge("throng_g", "help", 1)
			defer func() {
				if p := fmt.Sprint(recover()); !strings.Contains(p, "throng_g") {
					t.Errorf("the panic is %s", p)
				}
			}()
			declare(&r)
		})
	}
}
