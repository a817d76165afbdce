package nk_test

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestMetrics(t *testing.T) {
	set := series.New()
	luatest.Run(t, refuse+`
		nk.metrics_counter_add("wins", {mode = "duel"}, 2)
		nk.metrics_counter_add("wins", {mode = "duel"}, 3)
		nk.metrics_gauge_set("load", nil, 0.5)
		nk.metrics_timer_record("match", {}, 1500000000)
		nk.metrics_gauge_set("wins", nil, 1) -- is a counter: the log says it
		refuse("string expected", nk.metrics_counter_add, {}, {}, 1)
		refuse("expects tags", nk.metrics_counter_add, "wins", {"duel"}, 1)
		refuse("number expected", nk.metrics_gauge_set, "load", {}, "much")
	`, func(o *script.Options) { o.Series = set })
	registry := prometheus.NewRegistry()
	registry.MustRegister(set)
	all, err := registry.Gather()
	if err != nil || len(all) != 3 {
		t.Fatalf("%v, %v", all, err)
	}
	load, match, wins := all[0].GetMetric()[0], all[1].GetMetric()[0], all[2].GetMetric()[0]
	if load.GetGauge().GetValue() != 0.5 || match.GetHistogram().GetSampleSum() != 1.5 ||
		wins.GetCounter().GetValue() != 5 || wins.GetLabel()[0].GetValue() != "duel" {
		t.Error(all)
	}
}
